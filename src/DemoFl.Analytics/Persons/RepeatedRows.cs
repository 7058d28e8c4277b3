using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>Counts a question's persons, and warns if its method takes the rows of one person as independent.</summary>
internal static class RepeatedRows
{
    /// <summary>Adds the persons to the counts of rows. It asks for nothing if no table has repeats, or a node cannot count them.</summary>
    public static async Task<CohortCounts> CountPersonsAsync(PooledSums sums, CohortCounts counts)
    {
        if (counts.PersonFindings != PersonFindings.Repeats)
        {
            return counts;
        }

        var round = new StudyRound.Counts(1, IsExact: true, rows => [rows.Persons?.Count ?? rows.Count]);
        double[] persons = await sums.AskAsync(round);
        return counts with { Persons = (long)persons[0] };
    }

    /// <summary>Warns if the method ignores the repeats. The study has the counts of <see cref="CountPersonsAsync"/>.</summary>
    public static async Task WarnAsync(Study study)
    {
        if (study.Counts.HasRepeats && study.Analysis.AdviceOnRepeats is { } advice && await AreIgnoredAsync(study))
        {
            string counts = study.Counts.Persons is { } persons
                ? $" ({study.Counts.Rows:N0} rows of {persons:N0} persons)"
                : " in a site's table";
            study.Diagnostics.Add(
                StudyCodes.PersonsRepeat.Of(
                    $"Some persons have several rows{counts}. These count as independent, so intervals and p-values can be much too small. "
                        + advice
                )
            );
        }
    }

    /// <summary>The result with the number of persons, if that is not the number of rows.</summary>
    public static TaskResult AddTo(TaskResult result, CohortCounts counts)
    {
        if (counts.CountsPersons)
        {
            result.Details["persons"] = counts.Persons;
        }

        return counts.PersonFindings.HasFlag(PersonFindings.EarlierNode) ? result.With([], PersonSignal.EarlierNodeNote) : result;
    }

    /// <summary>
    /// Groups allow for the repeats if each person lies within one. So do intervals of follow-up, if each person has one event at most.
    /// Fewer than m exceptions are not reported, because that would tell of them.
    /// </summary>
    private static async Task<bool> AreIgnoredAsync(Study study)
    {
        var unit = study.Analysis.AllowsForUnit ? study.Cohort.Unit : null;
        var intervals = study.Analysis.Survival is { Start: not null } outcome ? outcome : null;
        if (unit is null && intervals is null)
        {
            return true;
        }

        if (!study.Counts.CountsPersons)
        {
            return false;
        }

        var variable = unit ?? intervals!.Oriented(study).Event;
        var exceptions = new Tabulation([variable], ["persons with independent rows"], rows =>
        {
            double[] values = rows[variable];
            var persons = rows.Persons?.Groups ?? [];
            var firsts = persons.Where(group => IsException(group, values)).Select(group => group[0]).ToHashSet();
            return row => firsts.Contains(row) ? 0 : -1;
        }) { Redact = count => [study.SmallCells.IsEnough(count[0]) ? 1 : 0] };
        return await study.Cells.EstimateAsync(exceptions) is [[1]];

        bool IsException(ArraySegment<int> group, double[] values)
        {
            if (unit is null)
            {
                int events = group.Count(row => values[row] != 0);
                return events > 1;
            }

            return group.Any(row => values[row] != values[group[0]]);
        }
    }
}
