using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// The pooled AUC of a run's final model, without counts by class. Parties first count their held-out rows by predicted probability, in
/// cells that are refined until none is crowded. The coordinator merges the cells into bins of at least min-rows rows. Each party then
/// sends, for each class, its number of rows and the sum of their bins' mid-ranks (Mann-Whitney). With row weights, which only
/// local runs have, it sends the weights of the negative and the positive rows in each bin instead. Immutable.
/// </summary>
/// <param name="Rounds">The boosting rounds of the model.</param>
/// <param name="Cells">The cells of each scored class, until there are bins.</param>
internal sealed record ScoreRanking(int Rounds, ImmutableArray<ScoreCells> Cells)
{
    public const string Inconsistent = "the parties' validation counts are inconsistent";

    /// <summary>The most protocol rounds: one for each refinement, and one for the ranks.</summary>
    public const int MostRounds = ScoreCells.Levels + 1;

    /// <summary>The bins of each scored class, until the ranks are summed.</summary>
    public ImmutableArray<ScoreBins> Bins { get; init; } = [];

    /// <summary>The AUC, one-vs-rest with more than two classes; NaN while it is unknown, or if there are too few rows.</summary>
    public double Auc { get; init; } = double.NaN;

    /// <summary>A bound on the error of <see cref="Auc"/>, which counts rows in one bin as ties.</summary>
    public double Error { get; init; } = double.NaN;

    /// <summary>The factor that converts a row's weight to fixed point; null in a run without row weights.</summary>
    public double? ToWeight { get; init; }

    public bool IsDone => Cells.IsEmpty && Bins.IsEmpty;

    /// <summary>The vector length. It is odd, which tells it from that of a level round without validation.</summary>
    public int Length => (Cells.Sum(cells => cells.Starts.Length) + Bins.Sum(LengthOf)) | 1;

    /// <summary>The ranking that a run needs if it ends now; null if it needs none, or has it.</summary>
    public static ScoreRanking? Pending(TreeProgress progress)
    {
        if (progress.Qualities.IsEmpty || progress.Task.Objective.IsRegression)
        {
            return null;
        }

        var ranking =
            progress.Ranking is { } begun && begun.Rounds == progress.ModelRounds
                ? begun
                : new ScoreRanking(progress.ModelRounds, [.. Enumerable.Repeat(ScoreCells.Coarsest, progress.Outputs)]);
        if (ranking.IsDone || progress.LacksQuality || progress.Growing[0].Depth > 0)
        {
            return null;
        }

        return progress.Settings.HasRowWeights ? ranking with { ToWeight = progress.Units!.ToWeight } : ranking;
    }

    /// <summary>Reads the output of <see cref="Write"/>.</summary>
    /// <exception cref="ArgumentException">The record does not suit the run.</exception>
    public static ScoreRanking Read(BinaryReader log, TreeProgress progress)
    {
        var ranking = new ScoreRanking(log.ReadInt32(), ReadList(log, progress.Outputs, ScoreCells.Read))
        {
            Bins = ReadList(log, progress.Outputs, _ => ScoreBins.Read(log, progress.Settings.MinRows)),
            Auc = log.ReadDouble(),
            Error = log.ReadDouble(),
        };
        return
            ranking.IsDone
            || (ranking.Cells.Length + ranking.Bins.Length == progress.Outputs && (ranking.Cells.IsEmpty || ranking.Bins.IsEmpty))
            ? ranking
            : throw new ArgumentException("The ranking does not have the run's classes.");
    }

    public static ImmutableArray<T> ReadList<T>(BinaryReader log, int most, Func<BinaryReader, T> read) =>
        log.ReadInt32() is >= 0 and var count && count <= most
            ? [.. Enumerable.Range(0, count).Select(_ => read(log))]
            : throw new ArgumentException($"A list has more than {most} items.");

    public static void WriteList<T>(BinaryWriter log, ImmutableArray<T> items, Action<T> write)
    {
        log.Write(items.Length);
        foreach (var item in items)
        {
            write(item);
        }
    }

    public void Write(BinaryWriter log)
    {
        log.Write(Rounds);
        WriteList(log, Cells, cells => cells.Write(log));
        WriteList(log, Bins, bins => bins.Write(log));
        log.Write(Auc);
        log.Write(Error);
    }

    /// <summary>One party's answer.</summary>
    public long[] Measure(Objective objective, IEnumerable<HeldOutRow> rows)
    {
        long[] answer = new long[Length];
        int[] scored = [.. ClassMetrics.ScoredClasses(objective.Outputs)];
        foreach (var (margins, target, weight) in rows)
        {
            float[] probabilities = TreeLoss.Predict(objective, margins);
            for (int i = 0, offset = 0; i < Cells.Length; offset += Cells[i++].Starts.Length)
            {
                answer[offset + ScoreCells.IndexOf(Cells[i].Starts, probabilities[scored[i]])]++;
            }

            if (ToWeight is { } toWeight)
            {
                for (int i = 0, offset = 0; i < Bins.Length; offset += LengthOf(Bins[i++]))
                {
                    int bin = Bins[i].IndexOf(probabilities[scored[i]]);
                    int positive = scored[i] == (int)target ? 1 : 0;
                    answer[offset + (2 * bin) + positive] += (long)Math.Round(weight * toWeight);
                }
            }
            else if (!Bins.IsEmpty && Array.IndexOf(scored, (int)target) is >= 0 and var own)
            {
                answer[2 * own]++;
                answer[(2 * own) + 1] += Bins[own].DoubledRankOf(probabilities[scored[own]]);
            }
        }

        return answer;
    }

    /// <summary>The ranking after a round.</summary>
    /// <exception cref="UnusableSumException">The sums are inconsistent.</exception>
    public ScoreRanking After(long[] sum, int minRows)
    {
        if (Array.Exists(sum, count => count < 0))
        {
            throw new UnusableSumException(Inconsistent);
        }

        if (Cells.IsEmpty)
        {
            var areas = AreasOf(sum).Where(area => !double.IsNaN(area.Auc)).ToArray();
            return areas.Length == 0
                ? new(Rounds, [])
                : new(Rounds, []) { Auc = areas.Average(area => area.Auc), Error = areas.Average(area => area.Error) };
        }

        long[][] counts = new long[Cells.Length][];
        int end = 0;
        for (int i = 0; i < counts.Length; i++)
        {
            int start = end;
            end += Cells[i].Starts.Length;
            counts[i] = sum[start..end];
        }

        long rows = counts[0].Sum();
        if (Array.Exists(counts, other => other.Sum() != rows))
        {
            throw new UnusableSumException(Inconsistent);
        }

        if (rows < 2L * minRows)
        {
            return new(Rounds, []);
        }

        ImmutableArray<ScoreCells> refined = [.. Cells.Select((cells, i) => cells.Refined(counts[i], minRows))];
        if (!refined.SequenceEqual(Cells))
        {
            return new(Rounds, refined);
        }

        var merged = Cells.Select((cells, i) => ScoreBins.Of(cells, counts[i], minRows));
        return new(Rounds, []) { Bins = [.. merged] };
    }

    /// <summary>The number of a class's values in the round of the ranks.</summary>
    private int LengthOf(ScoreBins bins) => ToWeight is null ? 2 : 2 * bins.Count;

    private IEnumerable<(double Auc, double Error)> AreasOf(long[] sum)
    {
        int offset = 0;
        foreach (var bins in Bins)
        {
            yield return ToWeight is null ? bins.AucOf(sum[offset], sum[offset + 1]) : bins.WeightedAucOf(sum.AsSpan(offset));
            offset += LengthOf(bins);
        }
    }
}
