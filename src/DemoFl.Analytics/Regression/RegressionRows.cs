using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Selects a party's rows for a <see cref="RegressionPlan"/>.</summary>
internal static class RegressionRows
{
    /// <summary>Chooses the rows while they are being counted, and keeps those of the previous round after that.</summary>
    /// <exception cref="NoAnswerException">A Poisson target is negative.</exception>
    public static RowSelection Select(RegressionPlan plan, OwnerTable table, QueryLog log, RoundOrder order, RowSelection? previous)
    {
        var rows = plan.IsCounted && previous is not null ? previous.Rows : Choose(plan, table, log, ExactGroup.Of(order));
        GlmRows.RequireValid(plan.Family, plan.Target.Name, rows.ValuesOf(plan.Target.Field));
        string inputs = string.Join(", ", plan.Fields.SkipLast(1).Select(field => plan.Schema.Fields[field].Name));
        var level = plan.Least.IsExact ? Protection.Audited : Protection.Strict;
        var query = new TableQuery(level, $"regression of {plan.Target.Name} on {inputs}", plan.MinRows, table, plan.Fields, rows.Used)
        {
            Sketches = plan.Least.IsExact ? null : table.VersionOfRows(plan.Fields, rows.Used, plan.Screening.AreNearlyAllUsed),
        };
        return new RowSelection(rows, query, plan.Fields.Aggregate(Mixing.Of(rows.Digest), (sum, field) => sum + table.DigestOf(field)));
    }

    /// <summary>The complete rows without an excluded category, minus those that <see cref="RowSuppression"/> removes.</summary>
    private static StudyRows Choose(RegressionPlan plan, OwnerTable table, QueryLog log, string group)
    {
        var complete = NoisedAnswer.CompleteRows(table, plan.Fields);
        int[] usable = [.. complete.Where(row => !plan.IsBarred(table, row))];
        int[] used = plan.Least.IsExact ? usable : RowSuppression.Choose(table, usable, plan.MinRows, log.Book, EntryOf);
        return new StudyRows(table, used, table.Rows - complete.Count, log.Noise) { Dropped = usable.Length - used.Length };

        ExactAnswers EntryOf(int[] rows) =>
            new(group, plan.MinRows, table.VersionOfRows(plan.Fields, rows, plan.Screening.AreNearlyAllUsed));
    }
}
