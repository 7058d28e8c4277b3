using System.Text;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Appends records to a tree run's log.</summary>
internal sealed class TreeLogWriter : IDisposable
{
    /// <summary>Magic prefix of the log.</summary>
    public const string Name = "demofl trees 1\n";

    public const byte SpreadFormat = 1;

    private readonly MemoryStream _bytes = new();
    private readonly BinaryWriter _log;

    public TreeLogWriter() => _log = new BinaryWriter(_bytes);

    public byte[] ToArray() => _bytes.ToArray();

    public void Dispose() => _log.Dispose();

    public void Begin(string settings, string task)
    {
        _log.Write(Encoding.ASCII.GetBytes(Name));
        _log.Write(settings);
        _log.Write(task);
    }

    public void Add(SpreadRecord spread)
    {
        _log.Write((byte)TreeLogRecord.Spread);
        _log.Write(SpreadFormat);
        _log.Write(spread.Parties.Length);
        foreach (var party in spread.Parties)
        {
            _log.Write(party.Value.ToArray());
        }

        _log.Write((byte)spread.CountBits);
        _log.Write(spread.TargetUnit);
        foreach (byte[]? bits in spread.Bits)
        {
            _log.Write(bits ?? []);
        }
    }

    public void AddCensus(ValueList<int> persons)
    {
        _log.Write((byte)TreeLogRecord.Census);
        foreach (int count in persons)
        {
            _log.Write7BitEncodedInt(count);
        }
    }

    /// <summary>Writes the base score, and the result for each feature that had a grid in the round.</summary>
    public void AddBins(float start, IEnumerable<FeatureBins> features)
    {
        _log.Write((byte)TreeLogRecord.Bins);
        _log.Write(start);
        foreach (var feature in features)
        {
            _log.Write7BitEncodedInt(feature.Grid?.Segments.Length ?? 0);
            foreach (var (key, shift, bits) in feature.Grid?.Segments ?? [])
            {
                _log.Write(key);
                _log.Write([shift, bits]);
            }

            if (feature.Grid is null)
            {
                Write(feature.Edges);
                _log.Write(feature.Origin);
            }
        }
    }

    /// <summary>Writes, per tree, the root (at depth 0 only) and the decision for each open node.</summary>
    public void AddLevel(IEnumerable<(TreeNode? Root, SplitDecision?[] Decisions)> trees)
    {
        _log.Write((byte)TreeLogRecord.Level);
        foreach (var (root, decisions) in trees)
        {
            if (root is not null)
            {
                Write(root);
            }

            foreach (var decision in decisions)
            {
                _log.Write((byte)FlagsOf(decision));
                if (decision is not null)
                {
                    Write(decision.Split);
                    Write(decision.Left);
                    Write(decision.Right);
                }
            }
        }
    }

    public void Add(TreeQuality quality)
    {
        _log.Write((byte)TreeLogRecord.Quality);
        _log.Write(quality.Rounds);
        _log.Write(quality.Loss);
        _log.Write(quality.Accuracy);
        _log.Write(quality.Score);
    }

    public void Add(ScoreRanking ranking)
    {
        _log.Write((byte)TreeLogRecord.Ranking);
        ranking.Write(_log);
    }

    private static DecisionFlags FlagsOf(SplitDecision? decision)
    {
        if (decision is null)
        {
            return DecisionFlags.Leaf;
        }

        var flags = DecisionFlags.Split;
        flags |= decision.Split.IsMissingLeft ? DecisionFlags.MissingLeft : 0;
        flags |= decision.MeasuresLeft ? DecisionFlags.MeasuresLeft : 0;
        flags |= decision.Split.Right.IsEmpty ? 0 : DecisionFlags.Categorical;
        return flags;
    }

    private void Write(float[] edges)
    {
        _log.Write(edges.Length);
        Array.ForEach(edges, _log.Write);
    }

    private void Write(TreeSplit split)
    {
        _log.Write7BitEncodedInt(split.Feature);
        _log.Write(split.Gain);
        if (split.Right.IsEmpty)
        {
            _log.Write7BitEncodedInt(split.Bin);
            _log.Write(split.Threshold);
            return;
        }

        _log.Write7BitEncodedInt(split.Right.Length);
        foreach (int level in split.Right)
        {
            _log.Write7BitEncodedInt(level);
        }
    }

    private void Write(TreeNode node)
    {
        _log.Write(node.Value);
        _log.Write(node.Cover);
    }
}
