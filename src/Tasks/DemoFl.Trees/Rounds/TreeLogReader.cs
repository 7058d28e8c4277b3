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
            : throw new InvalidDataException("This is not the log of a tree run, or it needs a newer DemoFl.");

    /// <summary>The next record, or null at the end.</summary>
    public TreeLogRecord? Next() => _log.BaseStream.Position == _log.BaseStream.Length ? null : (TreeLogRecord)_log.ReadByte();

    public SpreadRecord Spread(ImmutableArray<TreeFeature> features)
    {
        if (_log.ReadByte() != TreeLogWriter.SpreadFormat)
        {
            throw new FormatException("The first binning round has an unknown format.");
        }

        int count = Bounded(_log.ReadInt32(), RoundSpec.MaxParticipants);
        ImmutableArray<NodeId> parties = [.. Enumerable.Range(0, count).Select(_ => Party())];
        int countBits = _log.ReadByte();
        double targetUnit = _log.ReadDouble();
        byte[]?[] grids = [.. features.Select(feature => feature.HasLevels ? null : _log.ReadBytes(FloatOrder.Powers))];

        bool isScaleValid = targetUnit > 0 && double.IsFinite(targetUnit);
        bool areGridsValid = grids.All(grid => grid is null || grid.All(bits => bits <= QuantileGrid.MostBits));
        if (!isScaleValid || !areGridsValid)
        {
            throw new ArgumentException("The target scale or histogram grid is invalid.");
        }

        return new SpreadRecord(parties, countBits, targetUnit, grids);
    }

    public ValueList<int> Census(int classes)
    {
        int[] persons = [.. Enumerable.Range(0, classes).Select(_ => _log.Read7BitEncodedInt())];
        return new(persons);
    }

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
        if (count > 0)
        {
            var segments = Enumerable.Range(0, count).Select(_ => Segment());
            return new FeatureBins([]) { Grid = new RefinedGrid([.. segments]) };
        }

        var feature = new FeatureBins(Edges(), _log.ReadDouble());
        return double.IsFinite(feature.Origin) ? feature : throw new ArgumentException("A feature's origin is invalid.");
    }

    private NodeId Party() => new(new Hash256(_log.ReadBytes(Hash256.Size)));

    private GridSegment Segment() => new(_log.ReadUInt64(), _log.ReadByte(), _log.ReadByte());

    private float[] Edges()
    {
        int count = Bounded(_log.ReadInt32(), TreeSettings.MaxBins);
        return [.. Enumerable.Range(0, count).Select(_ => _log.ReadSingle())];
    }

    private SplitDecision? Decision(TreeProgress progress)
    {
        var flags = (DecisionFlags)_log.ReadByte();
        if (flags == DecisionFlags.Leaf)
        {
            return null;
        }

        int feature = Bounded(_log.Read7BitEncodedInt(), progress.Features.Length - 1);
        var split = new TreeSplit(feature, flags.HasFlag(DecisionFlags.MissingLeft), _log.ReadSingle());
        if (flags.HasFlag(DecisionFlags.Categorical))
        {
            int levels = progress.Features[feature].Levels;
            int count = Bounded(_log.Read7BitEncodedInt(), levels);
            var right = Enumerable.Range(0, count).Select(_ => Bounded(_log.Read7BitEncodedInt(), levels - 1));
            split = split with { Right = [.. right] };
        }
        else
        {
            int bin = Bounded(_log.Read7BitEncodedInt(), progress.Cuts[feature].Length);
            split = split with { Bin = bin, Threshold = _log.ReadSingle() };
        }

        return new SplitDecision(split, Node(), Node(), flags.HasFlag(DecisionFlags.MeasuresLeft));
    }

    private static int Bounded(int value, int most) =>
        value >= 0 && value <= most ? value : throw new ArgumentException($"{value} is more than {most}.");

    private TreeNode Node() => new(_log.ReadSingle(), _log.ReadSingle());
}
