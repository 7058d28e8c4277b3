using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>The rows of a party's dataset that a regression uses.</summary>
/// <param name="Table">The dataset.</param>
/// <param name="Used">The indices of the used rows, ascending.</param>
/// <param name="Complete">The number of complete rows.</param>
/// <param name="Spared">The number of complete rows excluded at random.</param>
internal sealed record RegressionRows(OwnerTable Table, int[] Used, int Complete, int Spared)
{
    /// <summary>Selects the complete rows without an excluded category, minus those that <see cref="RowSuppression"/> removes.</summary>
    /// <param name="table">The dataset.</param>
    /// <param name="plan">The query.</param>
    /// <param name="book">The owner's disclosure log.</param>
    /// <param name="group">The identifier of the set of parties.</param>
    public static RegressionRows Choose(OwnerTable table, RegressionPlan plan, OwnerBook book, string group)
    {
        var complete = NoisedAnswer.CompleteRows(table, plan.Fields);
        int[] usable = [.. complete.Where(row => !plan.IsBarred(table, row))];
        int[] used = plan.Least.IsExact
            ? usable
            : RowSuppression.Choose(table, usable, plan.State.Least, book, rows => Answers(table, rows, plan, group));
        return new RegressionRows(table, used, complete.Count, usable.Length - used.Length);
    }

    /// <summary>The disclosure-log entry for exact sums over these rows.</summary>
    public TableQuery QueryOf(RegressionPlan plan)
    {
        string text = $"regression of {plan.Target.Name} on {string.Join(", ", plan.State.Inputs.Select(f => plan.Schema.Fields[f].Name))}";
        return new TableQuery(plan.State.Level, text, plan.State.Least, Table, plan.Fields, Used)
        {
            Sketches = plan.Least.IsExact ? null : Table.VersionOfRows(plan.Fields, Used, plan.State.AreNearlyAllUsed),
        };
    }

    /// <summary>A digest of the row set and these columns' contents. The counts' noise changes whenever it does.</summary>
    public ulong DigestOf(IEnumerable<int> fields) =>
        fields.Aggregate(Mixing.Of(Table.RowHashesOf(Used)), (digest, field) => digest + Table.DigestOf(field));

    private static ExactAnswers Answers(OwnerTable table, int[] rows, RegressionPlan plan, string group) =>
        new(group, plan.State.Least, table.VersionOfRows(plan.Fields, rows, plan.State.AreNearlyAllUsed));
}
