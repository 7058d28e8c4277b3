using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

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
        query = plan.IsCounted
            ? query with
            {
                Weights = previous?.Query.Weights ?? WeightsOf(plan, query, isSample: rows.Dropped > 0),
            }
            : query;
        ulong digest = plan.Fields.Aggregate(Mixing.Of(rows.Digest), (sum, field) => sum + table.DigestOf(field));
        return new RowSelection(rows, query, digest);
    }

    private static QuestionWeights WeightsOf(RegressionPlan plan, TableQuery query, bool isSample)
    {
        var inputs = plan.Columns.GroupBy(column => column.Term, VariableOf);
        var variables = inputs.Append(new WeightVariable(plan.Target.Name));
        string[] names = [.. plan.Fields.Select(NameOf)];
        var set = new WeightSet(names, [.. variables.Chunk(1)], [.. plan.Fields])
        {
            Dropped = [.. NoisedAnswer.CompleteRows(query.Table, plan.Fields).Except(query.Rows)],
            IsSample = isSample,
        };
        return new QuestionWeights(query.Text, plan.Question.Schema, [set]);

        string NameOf(int field) => plan.Schema.Fields[field].Name;

        WeightVariable VariableOf(RegressionTerm term, IEnumerable<RegressionColumn> columns)
        {
            // The categories of one column share a code. Those without a column keep 0.
            int[] codes = new int[term.Levels.Length];
            foreach (var (index, column) in columns.Index())
            {
                foreach (int level in column.Levels)
                {
                    codes[level] = index + 1;
                }
            }

            return new WeightVariable(NameOf(term.Field), term.HasLevels ? codes : null, term.HasLevels ? term.Part : null);
        }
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
