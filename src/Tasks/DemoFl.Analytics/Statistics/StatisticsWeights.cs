using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics;

/// <summary>The weight vectors of summary statistics, for the linear test.</summary>
internal static class StatisticsWeights
{
    /// <summary>Each column's sum over the rows that have it, and the cross tables.</summary>
    public static QuestionWeights OfTotals(StatisticsPlan plan, string name)
    {
        var totals = plan.Fields.Select(field => new WeightSet([NameOf(plan, field)], [], [field]));
        var tables = plan.State.Crossed.Select(pair => SetOf(plan, pair, pair));
        return new QuestionWeights(name, plan.State.Schema, [.. totals, .. tables]);
    }

    /// <summary>
    /// The cross products behind correlations. No pooled test precedes them, so each column is a set of its own, and the site tests their
    /// combinations. A site with few rows cannot: any columns would isolate them.
    /// </summary>
    public static QuestionWeights OfCorrelations(StatisticsPlan plan, string name, OwnerTable table, int[] rows)
    {
        int[] fields = [.. plan.Open!.Compared];
        int[] dropped = [.. NoisedAnswer.CompleteRows(table, plan.Open.Compared).Except(rows)];
        var parts = fields.Chunk(rows.Length >= DesignMatrix.RowsPerCoefficient * fields.Length ? 1 : fields.Length);
        return new QuestionWeights(
            name,
            plan.State.Schema,
            [.. parts.Select(part => SetOf(plan, part, fields) with { Dropped = dropped, IsSample = dropped is not [] })]
        );
    }

    private static WeightSet SetOf(StatisticsPlan plan, int[] weights, int[] values) =>
        new(
            Array.ConvertAll(values, field => NameOf(plan, field)),
            Array.ConvertAll(weights, field => new[] { new WeightVariable(NameOf(plan, field)) }),
            values
        );

    private static string NameOf(StatisticsPlan plan, int field) => plan.Schema.Fields[field].Name;
}
