using DemoFl.Privacy;

namespace DemoFl.Analytics;

/// <summary>
/// Cell suppression at level audited, at exactly m rows. Parties send exact counts, and the server reduces each to a verdict, 1 for
/// "reveal", before it stores or broadcasts anything.
/// </summary>
internal static class ExactScreening
{
    public static void AddParts(StatisticsPlan plan, AnswerParts parts)
    {
        parts.Add(AnswerPart.ScreenedRows, 0, 2);
        foreach (int field in plan.Fields)
        {
            var of = plan.Schema.Fields[field];
            parts.Add(AnswerPart.ScreenedField, field, 1 + (of.HasLevels ? of.Levels.Length : 1));
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            parts.Add(AnswerPart.ScreenedCrossed, index, StatisticsPlan.CellsOf(plan.Schema, pair));
        }
    }

    /// <summary>Adds a party's counts to its answer.</summary>
    public static void Count(StatisticsPlan plan, OwnerTable table, Span<long> answer)
    {
        if (table.ByPerson is { } persons)
        {
            CountPersons(plan, table, persons, answer);
            return;
        }

        var rows = answer[plan.Parts[AnswerPart.ScreenedRows]];
        rows[0] = table.Rows;
        rows[1] = NoisedAnswer.CompleteRows(table, plan.Compared).Count;
        foreach (int field in plan.Fields)
        {
            var counts = answer[plan.Parts[AnswerPart.ScreenedField, field]];
            var values = table[field].Where(value => !double.IsNaN(value)).CountBy(value => value).ToList();
            counts[0] = values.Sum(value => value.Value);
            if (!plan.Schema.Fields[field].HasLevels)
            {
                counts[1] = counts[0] - values.Select(value => value.Value).DefaultIfEmpty().Max();
                continue;
            }

            foreach (var (category, count) in values)
            {
                counts[1 + (int)category] = count;
            }
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            ExactNumbers.CountCrossed(answer[plan.Parts[AnswerPart.ScreenedCrossed, index]], table, plan.Schema, pair);
        }
    }

    private static void CountPersons(StatisticsPlan plan, OwnerTable table, PersonRows persons, Span<long> answer)
    {
        var totals = answer[plan.Parts[AnswerPart.ScreenedRows]];
        totals[0] = persons.Count;
        totals[1] = table.Persons!.CountIn(NoisedAnswer.CompleteRows(table, plan.Compared));
        foreach (int field in plan.Fields)
        {
            var counts = answer[plan.Parts[AnswerPart.ScreenedField, field]];
            double[] values = table[field];
            counts[0] = persons.Having(row => !double.IsNaN(values[row])).Count;
            if (!plan.Schema.Fields[field].HasLevels)
            {
                counts[1] = persons.Varying(values).Count;
                continue;
            }

            // A count of 0 would declare the category empty, and open it.
            var categories = persons.Mergeable(
                counts.Length - 1,
                row => double.IsNaN(values[row]) ? -1 : (int)values[row],
                plan.State.Least
            );
            foreach (double category in values.Where(value => !double.IsNaN(value)))
            {
                counts[1 + (int)category] = Math.Max(1, categories[(int)category].Count);
            }
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            var counts = answer[plan.Parts[AnswerPart.ScreenedCrossed, index]];
            var cells = persons.Distinct(counts.Length, ExactNumbers.CrossedCells(table, plan.Schema, pair));
            Array.ConvertAll(cells, cell => cell.Count).CopyTo(counts);
        }
    }

    /// <summary>Replaces the aggregated counts by verdicts.</summary>
    public static void Decide(StatisticsPlan plan, long[] sum)
    {
        var least = new SmallestCount(plan.State.Least, plan.Least.Parties) { IsExact = true };
        Replace(AnswerPart.ScreenedRows, 0, counts => counts.Select(IsEnough));
        foreach (int field in plan.Fields)
        {
            Replace(AnswerPart.ScreenedField, field, counts =>
            {
                if (!IsEnough(counts[0]))
                {
                    return new bool[counts.Length];
                }

                if (plan.Schema.Fields[field].HasLevels)
                {
                    return CellSuppression.OpenLevels(counts.AsSpan(1), counts.AsSpan(1), least).Prepend(true);
                }

                return counts.Select(IsEnough);
            });
        }

        for (int pair = 0; pair < plan.State.Crossed.Length; pair++)
        {
            Replace(AnswerPart.ScreenedCrossed, pair, counts =>
            {
                bool isOpen = counts.All(rows => rows == 0 || IsEnough(rows));
                return Enumerable.Repeat(isOpen, counts.Length);
            });
        }

        bool IsEnough(long rows) => least.IsReachedBy(rows);

        void Replace(AnswerPart part, int index, Func<long[], IEnumerable<bool>> verdicts)
        {
            var range = plan.Parts[part, index];
            long[] words = [.. verdicts(sum[range]).Select(isOpen => isOpen ? 1L : 0)];
            words.CopyTo(sum.AsSpan(range));
        }
    }
}
