using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Reads the log format of <see cref="TreeLogWriter"/>.</summary>
internal sealed class TreeLogReader(ReadOnlyMemory<byte> content) : IDisposable
{
    private readonly BinaryReader _log = new(new MemoryStream(content.ToArray(), writable: false));

    /// <summary>Turns parse failures into InvalidDataException.</summary>
    public static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e)
            when (e
                    is EndOfStreamException
                        or JsonException
                        or FormatException
                        or ArgumentException
                        or IndexOutOfRangeException
                        or OverflowException
            )
        {
            throw new InvalidDataException("The log of the tree run is malformed or truncated.", e);
        }
    }

    public void Dispose() => _log.Dispose();

    public (string Settings, string Task) Begin() =>
        Encoding.ASCII.GetString(_log.ReadBytes(TreeLogWriter.Name.Length)) == TreeLogWriter.Name
            ? (_log.ReadString(), _log.ReadString())
            : throw new InvalidDataException("This is not the log of a tree run, or it is from a later release.");

    /// <summary>The next record, or null at the end.</summary>
    public TreeLogRecord? Next() => _log.BaseStream.Position == _log.BaseStream.Length ? null : (TreeLogRecord)_log.ReadByte();

    public SpreadRecord Spread(ImmutableArray<TreeFeature> features)
    {
        int parties = Bounded(_log.ReadInt32(), RoundSpec.MaxParticipants);
        var spread = new SpreadRecord(
            [.. Enumerable.Range(0, parties).Select(_ => new NodeId(new Hash256(_log.ReadBytes(Hash256.Size))))],
            _log.ReadByte(),
            _log.ReadDouble(),
            [.. features.Select(f => f.HasLevels ? null : _log.ReadBytes(FloatOrder.Powers))]
        );
        return
            spread.TargetUnit > 0
            && double.IsFinite(spread.TargetUnit)
            && spread.Bits.All(bits => bits is null || Array.TrueForAll(bits, b => b <= QuantileGrid.MostBits))
            ? spread
            : throw new ArgumentException("The target scale or histogram grid is invalid.");
    }

    public (float Base, FeatureBins?[] Features) Cuts(int features) =>
        (_log.ReadSingle(), [.. Enumerable.Range(0, features).Select(_ => new FeatureBins(Edges()))]);

    /// <summary>The base score, and a result for each feature that has a grid.</summary>
    public (float Base, FeatureBins?[] Features) Bins(ImmutableArray<ICellGrid?> grids) =>
        (_log.ReadSingle(), [.. grids.Select(grid => grid is null ? null : Feature())]);

    public ImmutableArray<GrowingTree> Level(TreeProgress progress) =>
        [
            .. progress.Growing.Select(tree =>
            {
                var root = tree.Depth == 0 ? Node() : null;
                return tree.After(root, [.. tree.Open.Select(_ => Decision(progress))], progress.Settings.Depth);
            }),
        ];

    public TreeQuality Quality() => new(_log.ReadInt32(), _log.ReadDouble(), _log.ReadDouble(), _log.ReadDouble());

    public ScoreRanking Ranking(TreeProgress progress) => ScoreRanking.Read(_log, progress);

    private FeatureBins Feature()
    {
        int count = Bounded(_log.Read7BitEncodedInt(), QuantileGrid.Most);
        var segments = Enumerable.Repeat(_log, count).Select(log => new GridSegment(log.ReadUInt64(), log.ReadByte(), log.ReadByte()));
        var feature = count == 0 ? new FeatureBins(Edges(), _log.ReadDouble()) : new FeatureBins([]) { Grid = new([.. segments]) };
        return double.IsFinite(feature.Origin) ? feature : throw new ArgumentException("A feature's origin is invalid.");
    }

    private float[] Edges() => [.. Enumerable.Range(0, Bounded(_log.ReadInt32(), TreeSettings.MaxBins)).Select(_ => _log.ReadSingle())];

    private SplitDecision? Decision(TreeProgress progress)
    {
        byte flags = _log.ReadByte();
        if (flags == 0)
        {
            return null;
        }

        var split = new TreeSplit(Bounded(_log.Read7BitEncodedInt(), progress.Features.Length - 1), (flags & 2) != 0, _log.ReadSingle());
        int levels = progress.Features[split.Feature].Levels;
        split =
            (flags & 8) != 0
                ? split with
                {
                    Right =
                    [
                        .. Enumerable
                            .Range(0, Bounded(_log.Read7BitEncodedInt(), levels))
                            .Select(_ => Bounded(_log.Read7BitEncodedInt(), levels - 1)),
                    ],
                }
                : split with
                {
                    Bin = Bounded(_log.Read7BitEncodedInt(), progress.Cuts[split.Feature].Length),
                    Threshold = _log.ReadSingle(),
                };
        return new SplitDecision(split, Node(), Node(), (flags & 4) != 0);
    }

    private static int Bounded(int value, int most) =>
        value >= 0 && value <= most ? value : throw new ArgumentException($"{value} is more than {most}.");

    private TreeNode Node() => new(_log.ReadSingle(), _log.ReadSingle());
}
