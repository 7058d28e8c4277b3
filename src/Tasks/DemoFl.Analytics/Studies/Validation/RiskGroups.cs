using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Tenths of the rows by score, merged until no cell is small. They are the only groups whose outcomes are revealed, and give the
/// calibration table and the points of the ROC curve.
/// </summary>
/// <param name="Scored">The score.</param>
/// <param name="OfBin">The group of each bin.</param>
/// <param name="Totals">Each group's rows, and its sums of outcomes and of predictions; of scores if they only rank rows.</param>
internal sealed record RiskGroups(ScoredRows Scored, int[] OfBin, (double Rows, double Observed, double Predicted)[] Totals)
{
    private const int Tenths = 10;

    /// <summary>The titles of a calibration plot's axes.</summary>
    public (string X, string Y) Axes =>
        Scored.Outcome switch
        {
            { Times: not null } => ("Expected events per row", "Observed events per row"),
            { IsBinary: true } => ("Predicted probability", "Observed share"),
            _ => ("Mean prediction", "Mean outcome"),
        };

    public static async Task<RiskGroups> OfAsync(Study study, ScoredRows scored, ScoreBins bins)
    {
        int[] tenthOf = Array.ConvertAll(bins.MidRanks, rank =>
            Math.Clamp((int)(Tenths * (rank - 0.5) / study.Counts.Rows), 0, Tenths - 1)
        );
        var tenth = Variable("tenth", tenthOf) with { Levels = [.. Enumerable.Range(1, Tenths).Select(i => $"{i}")] };
        var cells = Array.ConvertAll(scored.Outcome.CellsOf(Tabulation.Of(tenth)), table => table with { IsScreen = true });
        var round = new StudyRound.Counts(2 * Tenths, IsExact: true, rows =>
            cells.SelectMany(table => rows.Tabulate(table, withNoise: false))
        )
        {
            Redact = counts => Merge(study.SmallCells, counts),
        };
        double[] fates = await study.Sums.AskAsync(round);
        int[] groupOf = Array.ConvertAll(tenthOf, i => (int)Math.Clamp(fates[i], 0, Tenths - 1));
        var group = Variable("risk group", groupOf);
        int count = groupOf.Max() + 1;
        double[] sums = await Summation.Pooled(study).SumAsync(3 * count, rows => SumsOf(rows, scored, rows[group], count));
        var totals = sums.Chunk(3).Select(sum => (sum[0], sum[1], sum[2]));
        return new RiskGroups(scored, groupOf, [.. totals]);

        RowExpression Variable(string name, int[] ofBin) => study.SiteVariables.Define(name, rows =>
            {
                int[] binOf = bins.Of(rows[scored.Score]);
                return Array.ConvertAll(binOf, bin => (double)ofBin[bin]);
            });
    }

    public ResultTable Table()
    {
        bool hasEvents = Scored.Outcome.HasEvents;
        string[] events = hasEvents ? ["events"] : [];
        List<object?[]> rows = [];
        foreach (var (index, (size, observed, predicted)) in Totals.Index())
        {
            object?[] eventCount = hasEvents ? [(long)observed] : [];
            rows.Add([index + 1, (long)size, .. eventCount, predicted / size, observed / size]);
        }

        string[] columns = ["group", "n", .. events, Scored.IsCalibrated ? "predicted" : "mean score", "observed"];
        return new ResultTable("calibration", "Groups by score", columns, rows);
    }

    /// <summary>The plots; none for a single group, whose ROC curve would be the diagonal.</summary>
    public string Figure() => Totals is [_] ? "" : ValidationPlot.Of([Series("")], Axes);

    public ValidationPlot.Series Series(string label) =>
        new(label, Scored.Outcome.IsBinary ? RocPoints() : [], Scored.IsCalibrated ? Points() : []);

    /// <summary>
    /// The least and the greatest average precision of any order within the groups. A group's events come last, one by one, or else first
    /// and tied, so that each has the precision of the last.
    /// </summary>
    public (double Low, double High) PrecisionBounds()
    {
        double low = 0;
        double high = 0;
        double events = 0;
        double rows = 0;
        foreach (var (size, observed, _) in Enumerable.Reverse(Totals))
        {
            for (int found = 1; found <= observed; found++)
            {
                low += (events + found) / (rows + size - observed + found);
                high += (events + observed) / (rows + observed);
            }

            events += observed;
            rows += size;
        }

        return (low / events, high / events);
    }

    /// <summary>Each group's mean prediction and outcome.</summary>
    private (double X, double Y)[] Points()
    {
        var means = Totals.Select(group => (group.Predicted / group.Rows, group.Observed / group.Rows));
        return [.. means];
    }

    /// <summary>The false and true positive rates at the groups' edges, from the highest threshold down.</summary>
    private (double X, double Y)[] RocPoints()
    {
        double events = Totals.Sum(g => g.Observed);
        double others = Totals.Sum(g => g.Rows - g.Observed);
        var points = new (double X, double Y)[Totals.Length + 1];
        for (int count = 0; count < points.Length; count++)
        {
            var above = Totals[^count..];
            double falsePositives = above.Sum(g => g.Rows - g.Observed);
            double truePositives = above.Sum(g => g.Observed);
            points[count] = (falsePositives / others, truePositives / events);
        }

        return points;
    }

    public ResultTable Roc()
    {
        List<object?[]> rows = [];
        foreach (var (i, point) in RocPoints().Index())
        {
            int? fromGroup = i == 0 ? null : Totals.Length + 1 - i;
            rows.Add([fromGroup, point.X, point.Y]);
        }

        return new ResultTable("roc", "ROC curve", ["from group", "false positive rate", "true positive rate"], rows);
    }

    /// <summary>Replaces the counts by the group of each tenth.</summary>
    private static long[] Merge(SmallCellRules rules, long[] counts)
    {
        long[] fates = new long[counts.Length];
        var byTenth = Enumerable.Range(0, Tenths).Select(i => new[] { counts[i], counts[Tenths + i] });
        var tenths = new CategoryCounts(rules, [.. byTenth]);
        foreach (var (index, group) in tenths.JoinNeighbours().Index())
        {
            group.ForEach(tenth => fates[tenth] = index);
        }

        return fates;
    }

    private static double[] SumsOf(StudyRows rows, ScoredRows scored, double[] groups, int count)
    {
        bool isExpected = scored is { IsCalibrated: true, Outcome.Times: not null };
        double[] outcomes = scored.Outcome.ValuesOf(rows);
        var sums = new double[3 * count];

        // Expected events start as the observed ones, and are corrected below.
        double[] predictions = outcomes;
        if (!isExpected)
        {
            predictions = scored.IsCalibrated ? scored.PredictionsAt(rows) : rows[scored.Score];
        }

        for (int row = 0; row < rows.Count; row++)
        {
            LikelihoodSums.AddTo(sums.AsSpan(3 * (int)groups[row]), 1, [1, outcomes[row], predictions[row]]);
        }

        if (isExpected)
        {
            // The score of a group's indicator is its observed less its expected events, under each stratum's own baseline hazard.
            double[][] indicators = [.. Enumerable.Range(0, count).Select(IndicatorOf)];
            var likelihood = ScoreMeasures.CoxSums(rows, scored.Outcome, [.. rows[scored.Score]], indicators);
            for (int g = 0; g < count; g++)
            {
                sums[(3 * g) + 2] -= likelihood.Score[g];
            }
        }

        return sums;

        double[] IndicatorOf(int group) => Array.ConvertAll(groups, own => own == group ? 1.0 : 0);
    }
}
