namespace DemoFl.Analytics.Studies;

/// <summary>Counts a question's persons, and keeps its method from taking the rows of one person as independent.</summary>
internal static class RepeatedRows
{
    /// <summary>Adds the persons to the counts of rows. It asks for nothing if no table has repeats.</summary>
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

    /// <summary>
    /// The study, with <see cref="CohortCounts.HasDependentRows"/> if its tests and intervals would ignore the repeats. It must have the
    /// counts of <see cref="CountPersonsAsync"/>.
    /// </summary>
    /// <exception cref="StudyRefusal">The method has no result without those tests and intervals.</exception>
    public static async Task<Study> CheckAsync(Study study)
    {
        if (!study.Counts.HasRepeats || study.Analysis.AdviceOnRepeats is not { } advice || !await AreIgnoredAsync(study))
        {
            return study;
        }

        string finding = $"persons have several rows ({study.Counts.Rows:N0} rows of {study.Counts.Persons:N0} persons)";
        if (study.State.Question.IndependentRows)
        {
            study.Diagnostics.Add(StudyCodes.PersonsRepeat.Of($"Some {finding}. These count as independent, as the job says."));
            return study;
        }

        string remedy = $"{advice} If a person's rows are independent, set independent-rows";
        if (study.Analysis is not (TableOne or ValidationAnalysis))
        {
            throw new StudyRefusal($"some {finding}, so the intervals and p-values would be too small. {remedy}");
        }

        study.Diagnostics.Add(StudyCodes.PersonsRepeat.Of($"Some {finding}, so tests and intervals are left out. {remedy}."));
        return study.With(study.Counts with { HasDependentRows = true });
    }

    /// <summary>The result with the number of persons, if that is not the number of rows.</summary>
    public static TaskResult AddTo(TaskResult result, CohortCounts counts)
    {
        if (counts.CountsPersons)
        {
            result.Details["persons"] = counts.Persons;
        }

        return result;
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
