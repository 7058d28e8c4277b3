using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Output;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Storage;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A generalised linear model of the schema's target, for a job without a formula or cohort. Its counts decide the rows as well as the
/// columns: it excludes rare categories, and drops rows at random where a cohort would be refused.
/// </summary>
internal sealed class TargetRegression(StudyQuestion question) : Analysis(question)
{
    public const string Name = "regression";

    /// <summary>The typical number of rounds: two dry runs, counts, moments and six iterations.</summary>
    public const int Rounds = 10;

    /// <summary>The plan at the point that the replay has reached, by which a site selects its rows for the next round.</summary>
    private RegressionPlan _plan = new(question, new Screening(question.IsStrict ? Protection.Strict : Protection.Audited, Sites: 1));

    public override IEnumerable<RowExpression> Variables => _plan.Fields.Select(index => Scope.Bind(Schema.Fields[index].Name));

    public override IEnumerable<RowExpression> Compared => Variables.Where(variable => variable.HasLevels);

    public override long MaxValues => LikelihoodSums.LengthOf(RegressionPlan.MaxCoefficients);

    public override string AdviceOnRepeats =>
        "Use a formula with cluster(ID) or (1 | ID), where ID is the column that identifies a person.";

    public override bool CountsOwnRows => true;

    public override bool HidesCrossProducts => true;

    /// <summary>The question at level strict.</summary>
    /// <exception cref="ArgumentException">The schema, columns and family are incompatible.</exception>
    public static StudyQuestion QuestionOf(TableSchema schema, IReadOnlyList<string>? columns, RegressionFamily? family, int minRows)
    {
        var target = schema.Target is { } index
            ? schema.Fields[index]
            : throw new ArgumentException("The schema has no target; name the column that is to be explained by \"target\".").DueToInput();
        int[] usable = [.. schema.Inputs.Where(field => RegressionTerm.Of(schema, field).Any())];
        string[] names = Array.ConvertAll(usable, field => schema.Fields[field].Name);
        if (columns?.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException(
                $"'{unknown}' is no input that a regression can use; the schema has {string.Join(", ", names)}."
            ).DueToInput();
        }

        string inputs = string.Join(',', usable.Where(field => columns?.Contains(schema.Fields[field].Name) ?? true));
        family ??= target.HasLevels ? RegressionFamily.Binomial : RegressionFamily.Gaussian;
        string name = $"{family}".ToLowerInvariant();
        bool isBinomial = family == RegressionFamily.Binomial;
        if (inputs.Length == 0)
        {
            throw new ArgumentException(
                "The schema has no input for a regression: numbers, categories, yes or no, parts of dates."
            ).DueToInput();
        }

        bool suitsTarget = isBinomial ? target is { HasLevels: true, Levels.Length: 2 } : !target.HasLevels;
        if (!suitsTarget)
        {
            throw new ArgumentException(
                $"The family {name} is for {(isBinomial ? "two categories" : "numbers")}, and the target '{target.Name}' has "
                    + $"{(target.HasLevels ? $"{target.Levels.Length} categories" : "numbers")}."
            ).DueToInput();
        }

        return new StudyQuestion(Name, schema.ToJson(), IsStrict: true, minRows) { Inputs = inputs, Family = name };
    }

    /// <summary>The longest answer of any round, in 64-bit words.</summary>
    public static int LongestAnswer(StudyQuestion question)
    {
        var plan = new RegressionPlan(question, new Screening(Protection.Strict, Sites: 1));
        int width = Math.Min(RegressionPlan.MaxCoefficients, 1 + plan.Terms.Sum(term => Math.Max(1, term.Levels.Length)));
        return Math.Max(new RegressionCounts(plan).Words, ExactSum.Words * (3 + width) * (1 + width));
    }

    public override RowSelection Select(Study study, OwnerTable table, QueryLog log, RoundOrder order, RowSelection? previous) =>
        previous is not null && study.Sums.Next is StudyRound.Reals ? previous : RegressionRows.Select(_plan, table, log, order, previous);

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        _plan = new RegressionPlan(Question, _plan.Screening with { Sites = study.State.Parties.Length });
        while (!_plan.IsCounted)
        {
            _plan = _plan.After(await study.Sums.AskAsync(new RegressionCounts(_plan)));
        }

        if ((_plan.Refusal ?? _plan.RefusalByCounts) is { } refusal)
        {
            throw new StudyRefusal(study.Counts.HasRepeats ? $"counting the rows of a person once, {refusal}" : refusal);
        }

        if (study.IsStrict)
        {
            // The rows are chosen only now, so owners get another chance to refuse before the first exact sum.
            await study.Sums.AskAsync(StudyRound.DryRun);
        }

        var target = Scope.Bind(_plan.Target.Name);
        RowExpression[] design = [.. RegressionScales.Unscaled(_plan), .. target.HasLevels ? [target] : (RowExpression[])[]];
        await IsolationTest.RequireAsync(study, design, Variables.Where(variable => !variable.HasLevels));
        await study.LoggedWeights.DeclareAsync();
        var moments = new RegressionScales.Moments(_plan) { MinSites = SitesWithRows.NeededBy(study) };
        var scales = new RegressionScales(_plan, await study.Sums.AskAsync(moments));
        Refuse(scales.Refusal);
        long sitesWithRows = _plan.Screening.Sites - scales.EmptySites;
        SitesWithRows.Check(study, sitesWithRows);
        await MissingRows.CheckAsync(study, _plan.IncompleteCount);
        var fit = scales.Begin();
        await NewtonRounds.IterateAsync(study, [fit], scales.SumsOf);
        var regression = Regression.Of(scales, fit);
        study = study.With(await RepeatedRows.CountPersonsAsync(study.Sums, study.Counts with { Rows = scales.Rows }));
        study = await RepeatedRows.CheckAsync(study);
        var result = RegressionResult.Of(regression, _plan, _plan.Screening.Level, _plan.Screening.Sites, study.Diagnostics);
        result.Details[SitesWithRows.Field] = sitesWithRows;
        if (study.Counts.HasRepeats && study.IsStrict)
        {
            result = result.With([], "Approximate counts are of persons, and exact ones of rows.");
        }

        return new RegressionFindings(study, result, regression);
    }

    private static void Refuse(string? reason)
    {
        if (reason is not null)
        {
            throw new StudyRefusal(reason);
        }
    }
}

/// <summary>The findings of a <see cref="TargetRegression"/>, with the model in its public form.</summary>
internal sealed record RegressionFindings(Study Study, TaskResult Result, Regression Model) : StudyFindings(Study, Result);
