using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The steps of every question, in the order of their rounds. Each may end it with a <see cref="StudyRefusal"/>.</summary>
internal static class StudyProcedure
{
    /// <summary>The first part: lets every owner refuse, and counts the cohort once it is known to be large enough.</summary>
    public static async Task<CohortCounts> BeginAsync(Study study)
    {
        await study.Sums.AskAsync(StudyRound.DryRun);
        study.Diagnostics.AddRange(NotationWarnings.OfArguments(study.State.Question.Expressions));
        if (study.Analysis.CountsOwnRows)
        {
            return study.Counts;
        }

        if (await study.Cells.HaveEnoughAsync(Tabulation.Of()) is [false])
        {
            throw new StudyRefusal(
                $"too few rows pass the filter and are complete ({study.SmallCells.Minimum}); "
                    + $"widen the filter or use fewer columns{study.Cohort.OneArmRemark}"
            );
        }

        return await RowCountRound.AskAsync(study);
    }

    /// <summary>The second part: prepares the counted cohort, runs the analysis, and completes its result.</summary>
    public static async Task<StudyFindings> AnalyseAsync(Study counted)
    {
        var analysis = counted.Analysis;
        var prepared = analysis.CountsOwnRows ? counted : await PrepareAsync(counted);
        await analysis.BeginAsync(prepared);
        var findings = await (
            analysis.Imputation is { } imputation ? ImputedAnalysis.RunAsync(prepared, imputation, RunAsync) : RunAsync(prepared)
        );

        var study = findings.Study;
        var result = RepeatedRows.AddTo(findings.Result, study.Counts);
        if (!analysis.CountsOwnRows)
        {
            result = study.InformingSites.AddTo(result);
            result = await CohortFlow.AddAsync(study, result);
            result = WithProvenance(result, study);
        }

        return findings with
        {
            Result = StudyMethods.AddTo(result, study),
        };
    }

    /// <summary>Checks the cohort, and the rows that it leaves out. Returns the study with its persons.</summary>
    private static async Task<Study> PrepareAsync(Study study)
    {
        var counts = study.Counts;
        if (counts.Sites < Math.Min(2, study.State.Parties.Length))
        {
            throw new StudyRefusal(
                $"all rows are at one site, whose own numbers the answer would show; widen the filter{study.Cohort.OneArmRemark}"
            );
        }

        SitesWithRows.Check(study, counts.Sites);
        study.Diagnostics.AddRange(OpenQuestions.WarningsFor(study.Analysis.Schema, study.Cohort.Fields));
        EmptyFollowUp.Warn(study, counts.WithoutFollowUp);

        study = study.With(await RepeatedRows.CountPersonsAsync(study.Sums, counts));
        study = await RepeatedRows.CheckAsync(study);
        await UndefinedRows.WarnAsync(study);
        await MissingRows.CheckAsync(study, counts.Missing.Rows);
        return study;
    }

    /// <summary>Fits any propensity weights, and runs the method.</summary>
    private static async Task<StudyFindings> RunAsync(Study study)
    {
        var weighted = study.Analysis.Propensity is { } propensity ? study.With(await PropensityFit.RunAsync(study, propensity)) : study;
        return await study.Analysis.RunAsync(weighted);
    }

    /// <summary>Adds the rows, sites, level and weights behind a result to its details, tables and notes.</summary>
    private static TaskResult WithProvenance(TaskResult result, Study study)
    {
        var question = study.State.Question;
        var details = result.Details;
        details[SitesWithRows.Field] = study.Counts.Sites;
        details["rows"] = study.Counts.Rows;
        details["missing"] = study.Counts.Missing.Rows;
        details["missingIsExact"] = study.Counts.Missing.IsExact;
        details["sites"] = study.State.Parties.Length;
        details["level"] = question.Level;
        details["where"] = question.Where;
        details["merged"] = study.Labels.MergedToJson();
        if (study.Analysis.Propensity is { } propensity)
        {
            details["estimand"] = question.Estimand ?? Propensity.Ate;
            details["treated"] = propensity.Treated;
        }

        string[] ofCensoring = question.Censoring is { } censoring ? [$"Rows with {censoring} were taken as censored"] : [];
        var sentences = ofCensoring.Select(text => $"{text}.");
        return result with
        {
            Methods = [.. result.Methods, .. ofCensoring],
            Tables = [.. result.Tables.Select(table => WithProvenance(table, study))],
            Diagnostics = [.. study.Diagnostics.WithoutRepeats()],
            Notes = [.. study.Weighting?.Notes ?? [], .. result.Notes, .. sentences, NoteOnRows(study)],
        };
    }

    /// <summary>A CSV file or DataFrame travels without the notes, so it gets further columns. A matrix stays square.</summary>
    private static ResultTable WithProvenance(ResultTable table, Study study)
    {
        if (table.Name == FittedModel.CovarianceTable)
        {
            return table;
        }

        object?[] cells = [study.Counts.Rows, study.Counts.Missing.Rows, study.State.Parties.Length, study.State.Question.Level];
        return table with
        {
            Columns = [.. table.Columns, "rows used", "rows missing", "sites", "level"],
            Rows = [.. table.Rows.Select(row => (object?[])[.. row, .. cells])],
        };
    }

    private static string NoteOnRows(Study study)
    {
        var question = study.State.Question;
        var counts = study.Counts;
        string ofPersons = counts.CountsPersons ? $" of {counts.Persons:N0} persons" : "";
        string filter = question.Where is { } where ? $" where {where}" : "";
        string leftOut = counts.Missing.IsExact || study.SmallCells.IsSome(counts.Missing.Rows) ? $"{counts.Missing}" : "few or none";
        return $"{counts.Rows:N0} rows{ofPersons} used{filter}; {leftOut} left out for missing values; "
            + $"{study.State.Parties.Length} sites; protection level {question.Level}.";
    }
}
