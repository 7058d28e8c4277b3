using System.Collections.Immutable;
using System.Text.Json.Nodes;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// The states of tree runs that began with the fixed bins of releases 2 and 3. Their trees are converted in memory, so that such a
/// checkpoint or backup is still a model.
/// </summary>
internal static class EarlierTrees
{
    /// <summary>Releases 4 to 8 wrote this before the task of a model with origins.</summary>
    private const string OriginsGuard = "needs DemoFl release 4 or later: ";

    /// <summary>The first record of such exact trees. Today's logs have <see cref="TreeLogRecord.Spread"/> before it.</summary>
    private const byte SpreadRecord = 1;

    /// <summary>The task in a model file's <see cref="XgboostFile.TableAttribute"/>.</summary>
    public static string TaskTextIn(string attribute) =>
        attribute.StartsWith(OriginsGuard, StringComparison.Ordinal) ? attribute[OriginsGuard.Length..] : attribute;

    /// <summary>Whether the state's first round has chosen the fixed bins.</summary>
    /// <exception cref="InvalidDataException">The state is malformed.</exception>
    public static bool AreIn(ReadOnlyMemory<byte> state)
    {
        if (TreesFile.IsExact(state.Span))
        {
            return TreeLogReader.Guard(() => HasEarlierSpread(state));
        }

        if (!TreesFile.IsJoint(state.Span) && !state.Span.StartsWith(PrivateProgress.Name))
        {
            return false;
        }

        var firstRound = JsonLog.HeaderOf(state[JsonLog.HeaderOf(state).Length..]);
        return JsonLog.Apply(false, firstRound, (_, line) => IsEarlierFirstRound(line));
    }

    /// <summary>The model in a state for which <see cref="AreIn"/> holds; null if there is none yet, or it is sealed.</summary>
    /// <exception cref="InvalidDataException">The state is malformed.</exception>
    public static BoostedTrees? ModelIn(ReadOnlyMemory<byte> state)
    {
        if (TreesFile.IsExact(state.Span))
        {
            return TreeLogReader.Guard(() => ExactModel(state));
        }

        var header = JsonLog.HeaderOf(state);
        var rounds = state[header.Length..];
        if (!TreesFile.IsJoint(state.Span))
        {
            return JsonLog.Guard(() => PrivateModel(PrivateProgress.Read(header), rounds));
        }

        var begin = JointProgress.Read(header);
        var withoutOrigins = begin with { Binning = begin.Binning with { Origins = [] } };
        return begin.IsSealed ? null : JsonLog.Apply(withoutOrigins, rounds, WithJointRound).Model;
    }

    /// <summary>Unsigned bin edges, a roll call without a value, or the blank round of private trees with one value.</summary>
    private static bool IsEarlierFirstRound(JsonNode line) =>
        line["cuts"] is not null || line["values"] is JsonArray { Count: 0 } || line["sum"] is JsonArray { Count: 1 };

    private static bool HasEarlierSpread(ReadOnlyMemory<byte> state)
    {
        using var log = ReaderAfterHeader(state);
        return log.BaseStream.ReadByte() == SpreadRecord;
    }

    private static BinaryReader ReaderAfterHeader(ReadOnlyMemory<byte> state)
    {
        var log = new BinaryReader(new MemoryStream(state[TreeLogWriter.Name.Length..].ToArray()));
        log.ReadString();
        log.ReadString();
        return log;
    }

    /// <summary>The two binning records differ from today's. Levels and metrics follow in today's format.</summary>
    private static BoostedTrees? ExactModel(ReadOnlyMemory<byte> state)
    {
        using var log = ReaderAfterHeader(state);
        var begin = TreeProgress.Read(state[..Position()]);
        log.ReadByte();
        long parties = log.ReadInt32();
        log.BaseStream.Position += parties * Hash256.Size;
        var units = new GradientUnits(begin.Task.Objective, log.ReadByte(), log.ReadDouble());
        log.BaseStream.Position += FloatOrder.Powers * begin.Features.Count(feature => !feature.HasLevels);
        if (log.BaseStream.ReadByte() < 0)
        {
            return null;
        }

        float start = log.ReadSingle();
        float[][] edges = [.. begin.Features.Select(_ => Edges())];
        var progress = TreeProgress.Cut(begin.Task, begin.Settings, units, edges, start).And(state[Position()..]);
        return progress.ToModel(progress.Settings.Patience > 0 ? progress.BestRound : null);

        int Position() => TreeLogWriter.Name.Length + (int)log.BaseStream.Position;

        float[] Edges()
        {
            int count = Math.Min(log.ReadInt32(), TreeSettings.MaxBins);
            return [.. Enumerable.Range(0, count).Select(_ => log.ReadSingle())];
        }
    }

    /// <summary>An unsigned line of release 2 has <c>cuts</c> or <c>level</c>. A signed one has the leaders' values.</summary>
    private static JointProgress WithJointRound(JointProgress progress, JsonNode line)
    {
        if (line["cuts"] is JsonArray cuts)
        {
            var edges = cuts.Select(feature => feature!.AsArray().Select(edge => (float)edge!).ToArray());
            return progress.WithEdges((int)line["rowBits"]!, [.. edges]);
        }

        long[] values = JsonLog.Integers(line["level"] ?? line["values"]!);
        if (values.Length == 0)
        {
            return progress;
        }

        return progress.Trees is null ? WithJointEdges(progress, values) : WithJointLevel(progress, values);
    }

    /// <summary>The values are the bit length of the row count, then the top 16 bits of each numeric feature's edges.</summary>
    private static JointProgress WithJointEdges(JointProgress progress, long[] values)
    {
        float[][] edges = [.. progress.Binning.Edges];
        foreach (var (grid, cells) in progress.Binning.Grids.Zip(values[1..].Chunk(progress.Settings.Bins - 1)))
        {
            var starts = cells.Distinct().Select(cell => FloatOrder.At((uint)(cell * JointGrid.CellWidth)));
            edges[grid.Feature] = [.. starts.Where(float.IsFinite)];
        }

        return progress.WithEdges((int)values[0], edges);
    }

    /// <summary>Renumbers the chosen candidates: none separated a categorical feature's missing values from all categories.</summary>
    private static JointProgress WithJointLevel(JointProgress progress, long[] decisions)
    {
        var (layout, candidates, _) = progress.Level();
        var features = Array.ConvertAll(layout.Columns, column => progress.Trees!.Features[column]);
        JointSplit[] earlier = [.. candidates.All.Where(IsEarlier)];
        for (int at = 0; at < decisions.Length; at += JointLevel.Width)
        {
            if (decisions[at] > 0)
            {
                decisions[at] = candidates.NumberOf(earlier[decisions[at] - 1]) + 1;
            }
        }

        return progress.With(decisions);

        bool IsEarlier(JointSplit split) => !features[split.Column].HasLevels || split.Part < features[split.Column].Levels;
    }

    /// <summary>The histograms had no cell for missing values, were never refined, and kept only significant counts.</summary>
    private static BoostedTrees? PrivateModel(PrivateProgress begin, ReadOnlyMemory<byte> rounds)
    {
        ImmutableList<long[]> none = [];
        var all = JsonLog.Apply(none, rounds, (sums, line) => sums.Add(JsonLog.Integers(line["sum"]!)));
        int beforeTrees = 1 + begin.HistogramRounds;
        if (all.Count < beforeTrees)
        {
            return null;
        }

        double least = NoisyHistogram.Significance * (begin.Deviation * Math.Sqrt(begin.HistogramRounds));
        var histograms = ImmutableSortedDictionary.CreateBuilder<int, NoisyHistogram>();
        foreach (var (index, (feature, empty)) in begin.Columns.Histograms.Index())
        {
            var cells = Enumerable.Range(index * NoisyHistogram.Cells, NoisyHistogram.Cells);
            double[] kept = [.. cells.Select(cell => Math.Max(0, CountIn(cell) - least))];
            double rows = kept.Sum();
            histograms[feature] = rows > 0 ? empty with { Shares = Array.ConvertAll(kept, count => count / rows) } : empty;
        }

        var noOrigins = ImmutableArray.Create(new double[begin.Columns.Inputs.Features.Length]);
        var growing = begin with { Entries = beforeTrees, Histograms = histograms.ToImmutable(), Origins = noOrigins };
        byte[] trees = [.. all.Skip(beforeTrees).SelectMany(PrivateProgress.LineOf)];
        return growing.And(trees).Model;

        double CountIn(int cell) => all.Take(beforeTrees).Skip(1).Sum(sum => (double)sum[cell]);
    }
}
