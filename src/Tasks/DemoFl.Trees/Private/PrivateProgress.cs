using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// The state of differentially private trees. The log holds only the job's settings and each round's noisy sum; the model is
/// post-processing. The rounds are a blank one, a few of histograms, and one per boosting round. Immutable.
/// </summary>
/// <param name="Task">The objective and schema.</param>
/// <param name="Settings">Hyperparameters.</param>
/// <param name="HistogramRounds">Rounds whose histograms are added up.</param>
/// <param name="Deviation">The standard deviation of all leaders' noise on a sum, in ring units.</param>
internal sealed record PrivateProgress(TableTask Task, TreeSettings Settings, int HistogramRounds, double Deviation)
{
    /// <summary>Magic prefix of the log.</summary>
    public static ReadOnlySpan<byte> Name => "{\"dpTrees\":1,"u8;

    /// <summary>The vector length of the blank round.</summary>
    public const int BlankLength = 2;

    public PrivateColumns Columns { get; } = new(Task);

    /// <summary>Finished boosting rounds: the split of each level, and a tree per output.</summary>
    public ImmutableList<(TreeSplit[] Splits, ImmutableArray<TreeNode>[] Trees)> Grown { get; private init; } = [];

    public bool IsBlank => Entries == 0;

    public bool IsGrowing => Entries > HistogramRounds;

    public int Outputs => TreeLoss.OutputsOf(Task.Objective);

    /// <summary>The next round's vector length.</summary>
    public int Length
    {
        get
        {
            if (IsBlank)
            {
                return BlankLength;
            }

            return IsGrowing ? (2 * Outputs) << Settings.Depth : Columns.Length;
        }
    }

    public float Base => (float)(Histograms.GetValueOrDefault(PrivateColumns.Target)?.Moments.Mean ?? 0.5);

    public NoisyLeaves Leaves => new(Task.Objective, Histograms.GetValueOrDefault(PrivateColumns.Target));

    public BoostedTrees Model => new BoostedTrees(Task, Base, [.. Grown.SelectMany(round => round.Trees)]).WithOrigins(Origins);

    /// <summary>The distribution of each numeric column, by feature index; empty before the blank round.</summary>
    public ImmutableSortedDictionary<int, NoisyHistogram> Histograms { get; init; } = ImmutableSortedDictionary<int, NoisyHistogram>.Empty;

    /// <summary>Per feature, the value that is subtracted before rounding to float32; empty before the blank round.</summary>
    public ImmutableArray<double> Origins { get; init; } = [];

    /// <summary>The number of committed rounds.</summary>
    public int Entries { get; init; }

    /// <summary>The sum of all rounds' noisy counts of missing values, by feature index.</summary>
    private ImmutableDictionary<int, double> Missing { get; init; } = ImmutableDictionary<int, double>.Empty;

    /// <exception cref="InvalidDataException">The log is malformed.</exception>
    public static PrivateProgress Read(ReadOnlyMemory<byte> log) =>
        JsonLog.Guard(() =>
        {
            var header = JsonLog.HeaderOf(log);
            var first = log.Span.StartsWith(Name) ? JsonNode.Parse(header.Span)! : throw new FormatException("Unknown format version.");
            var settings = first["settings"].Deserialize(TreeSettingsJson.Default.TreeSettings)!.Validated();
            var task = TableTask.Parse((string)first["task"]!);
            return new PrivateProgress(task, settings, (int)first["histogramRounds"]!, (double)first["deviation"]!).And(
                log[header.Length..]
            );
        });

    public static byte[] LineOf(long[] sum) => JsonLog.Line(new JsonObject { ["sum"] = JsonLog.ToArray(sum) });

    public byte[] Header() =>
        JsonLog.Line(
            new JsonObject
            {
                ["dpTrees"] = 1,
                ["task"] = Task.Text,
                ["settings"] = JsonSerializer.SerializeToNode(Settings, TreeSettingsJson.Default.TreeSettings),
                ["histogramRounds"] = HistogramRounds,
                ["deviation"] = Deviation,
            }
        );

    public TreeSplit[] NextSplits() => RandomSplits.Of(this);

    /// <summary>Whether a numeric feature has significantly more missing values than noise.</summary>
    public bool HasMissing(int feature) =>
        Missing.GetValueOrDefault(feature) > NoisyHistogram.Significance * Deviation * Math.Sqrt(HistogramRounds);

    /// <summary>Applies newly appended lines.</summary>
    /// <exception cref="InvalidDataException">The lines do not continue this log.</exception>
    public PrivateProgress And(ReadOnlyMemory<byte> lines) =>
        JsonLog.Apply(this, lines, (before, line) => before.With(JsonLog.Integers(line["sum"]!)));

    private PrivateProgress WithHistograms(ImmutableSortedDictionary<int, NoisyHistogram> histograms)
    {
        var origins = Columns.Inputs.Features.Select((_, feature) => histograms.GetValueOrDefault(feature)?.Origin ?? 0);
        return this with { Histograms = histograms, Origins = [.. origins] };
    }

    private PrivateProgress With(long[] sum)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(sum.Length, Length);
        var next = this with { Entries = Entries + 1 };
        if (IsBlank)
        {
            return next.WithHistograms(Columns.Histograms.ToImmutableSortedDictionary());
        }

        if (!IsGrowing)
        {
            var histograms = Histograms.ToBuilder();
            var missing = Missing.ToBuilder();
            foreach (var ((feature, _), counts) in Columns.Histograms.Zip(sum.Chunk(PrivateColumns.Cells)))
            {
                histograms[feature] = Histograms[feature].With(counts, Deviation, next.IsGrowing);
                missing[feature] = Missing.GetValueOrDefault(feature) + counts[NoisyHistogram.Cells];
            }

            return next.WithHistograms(histograms.ToImmutable()) with
            {
                Missing = missing.ToImmutable(),
            };
        }

        var splits = NextSplits();
        var leaves = Leaves;
        var trees = Enumerable.Range(0, Outputs).Select(output => leaves.Tree(splits, sum, output, Settings, Deviation));
        return next with { Grown = Grown.Add((splits, trees.ToArray())) };
    }
}
