using System.Collections.Immutable;
using System.Text;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The rows that a question covers: those that pass the filter, have a weight other than 0, and have every required value. At level
/// strict, the cohort also fixes the expressions that a question may use.
/// </summary>
internal sealed class Cohort
{
    /// <exception cref="ExpressionException">At level strict, the question uses a variable that the cohort does not list.</exception>
    public Cohort(Analysis analysis)
    {
        var question = analysis.Question;
        var listed = question.Complete is { } list ? analysis.ListOf(list) : [];
        Filter = question.Where is { } where ? analysis.Scope.Bind(where).RequireCondition() : null;
        NonZero = [.. analysis.RowFactors];
        SortedBy = analysis.Survival?.Time;
        Required = question.IsStrict ? [.. listed, .. analysis.Scope.Derived, .. analysis.Variables] : [.. listed, .. analysis.Required];
        var ofPropensity = analysis.Imputation is null ? analysis.Propensity?.Model.Variables : analysis.Propensity?.Model.Events;
        Required = [.. Required, .. ofPropensity ?? []];
        Selecting = analysis.Survival?.FollowUp is { } followUp ? [.. Required, followUp] : Required;
        Unit = analysis.Unit;
        if (analysis is { Strata: null, Propensity: { NamesSites: true } bySite })
        {
            WeightedStrata = bySite.StrataWithBothArms;
            OneArmRemark = ". A site with only one arm is left out too, because the propensity model has strata(site)";
        }
        else if (analysis is { Strata: { } strata, Propensity: { IsOfTreated: true } ofTreated })
        {
            WeightedStrata = rows => ofTreated.StrataWithTreated(rows, strata);
            OneArmRemark =
                ". A site without treated rows is left out too, because the model compares within sites; with external controls, "
                + "use the task survival with hazard-ratio, or a regression without strata";
        }

        var ofVariables = Required
            .Concat(analysis.Variables)
            .Concat(analysis.Imputation?.Predictors ?? [])
            .SelectMany(variable => variable.Fields);
        Fields = [.. ofVariables.Union(Filter?.Fields ?? []).Order()];
        if (question.IsStrict)
        {
            RequireListed(analysis, listed);
        }
    }

    public RowExpression? Filter { get; }

    /// <summary>The weights whose zeros leave a row out, like the filter. Such rows would pad the counts of a tiny subgroup.</summary>
    public RowExpression[] NonZero { get; }

    /// <summary>A site sorts its rows by this variable, descending; null to keep their order.</summary>
    public RowExpression? SortedBy { get; }

    /// <inheritdoc cref="Analysis.Unit"/>
    public RowExpression? Unit { get; }

    /// <summary>A site's groups of rows that are kept, if propensity weights cannot balance some with one arm; otherwise null.</summary>
    public Func<StudyRows, IEnumerable<int[]>>? WeightedStrata { get; }

    /// <summary>A further sentence for a message about too few rows, or empty.</summary>
    public string OneArmRemark { get; } = "";

    public RowExpression[] Required { get; }

    /// <summary>The variables without which a row is left out: the required ones, and with delayed entry the follow-up.</summary>
    public RowExpression[] Selecting { get; }

    /// <summary>The schema fields to read.</summary>
    public ImmutableArray<int> Fields { get; }

    private static void RequireListed(Analysis analysis, RowExpression[] listed)
    {
        var derived = analysis.Scope.Derived.Select(column => column.Key).ToHashSet();
        if (analysis is GlmAnalysis { TrialCounts: [var events, var others] } && !derived.IsSupersetOf([events.Key, others.Key]))
        {
            throw new ExpressionException(
                $"cbind({events.Name}, {others.Name})",
                "at level strict, these counts weight the rows, so the cohort must list both; "
                    + $"set derive to \"hits = {events.Name}; misses = {others.Name}\" and write cbind(hits, misses), or ask in a plan"
            );
        }

        var computed = analysis.Variables.Concat(listed).Where(variable => variable.Column is null).Concat(analysis.Multipliers);
        if (computed.FirstOrDefault(variable => !derived.Contains(variable.Key)) is { } unlisted)
        {
            throw new ExpressionException(
                unlisted.Name,
                "at level strict, a derived column, weight or offset must be listed in the cohort; "
                    + "add it to derive, or ask at level audited"
            );
        }

        var known = derived.Concat(listed.Select(column => column.Key)).ToHashSet();
        if (
            listed.Length > 0
            && analysis.Variables.FirstOrDefault(variable => !known.Contains(variable.Key) && variable != analysis.Unit) is { } column
        )
        {
            throw new ExpressionException(column.Name, "the cohort does not list this column; add it to complete");
        }
    }

    /// <summary>
    /// The text that owners approve at level strict; null if the question has only plain columns. The schema is part of it, because its
    /// categories and missing-value markers also select rows.
    /// </summary>
    public static string? TermsOf(StudyQuestion question)
    {
        (string Key, string? Value)[] terms =
        [
            ("where", question.Where),
            ("derive", question.Derive),
            ("complete", question.Complete),
            ("step", question.Step),
            ("times", question.Times),
            ("competing", question.Competing),
            ("censoring", question.Censoring),
            ("schema", Hash256.Of(Encoding.UTF8.GetBytes(question.Schema)).ToString()),
        ];
        if (question is { Where: null, Derive: null, Step: null, Times: null, Competing: null, Censoring: null })
        {
            return null;
        }

        var stated = terms.Where(term => term.Value is not null);
        return string.Concat(stated.Select(term => $"{term.Key}: {TextTable.Printable(term.Value!)}\n"));
    }
}
