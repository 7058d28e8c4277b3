using DemoFl.Analytics.Disclosure;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Describes a question's sums for a site's disclosure log. Each sum multiplies a column with a weight vector, such as the indicator of a
/// group. The linear test checks whether the vectors of all logged questions together single out a row. These are not case weights.
/// </summary>
/// <param name="analysis">The method.</param>
/// <param name="cohort">Its rows.</param>
/// <param name="sums">Its rounds.</param>
/// <param name="hasDryRun">Whether sites get a round in which they test the declared vectors against their earlier answers.</param>
internal sealed class LoggedWeights(Analysis analysis, Cohort cohort, PooledSums sums, bool hasDryRun)
{
    /// <summary>The <see cref="RowExpression.Codes"/> of each factor after its latest merging, by its source text.</summary>
    private readonly Dictionary<string, int[]> _codes = [];

    /// <summary>Whether the replay has reached <see cref="DeclareAsync"/>. It never becomes false again.</summary>
    public bool AreDeclared { get; private set; }

    /// <summary>Notes the categories that a factor has after its rare ones were merged.</summary>
    public void AddMerged(RowExpression factor) => _codes[factor.Source] = factor.Codes!;

    /// <summary>Fixes the groups and columns. An analysis calls it after merging categories, and before it sums by them.</summary>
    public async Task DeclareAsync()
    {
        AreDeclared = true;
        if (hasDryRun)
        {
            await sums.AskAsync(StudyRound.DryRun);
        }
    }

    /// <summary>The log's entry, with the categories as merged so far.</summary>
    public QuestionWeights ToEntry()
    {
        var question = analysis.Question;
        var ofImputation = analysis.Imputation?.WeightsOf(analysis) ?? [];
        var sets = analysis.Weights.Concat(analysis.Propensity?.Model.Weights ?? []).Concat(ofImputation).Select(SetOf);
        return new QuestionWeights($"{question}", question.Schema, [.. sets]) { Derive = question.Derive, Where = question.Where };
    }

    private WeightSet SetOf(Products products)
    {
        var complete = cohort.Selecting.Concat(products.Complete).Select(variable => variable.Source).Where(text => text is not "");
        var terms = products.Terms.Select(term => Array.ConvertAll(term, VariableOf));
        var summedFields = products.Values.SelectMany(variable => variable.Fields);
        return new WeightSet([.. complete.Distinct()], [.. terms], [.. summedFields.Distinct()])
        {
            Groups = products.Groups,
            NonZero = cohort.NonZero is [] ? null : Array.ConvertAll(cohort.NonZero, weight => weight.Source),
        };
    }

    private WeightVariable VariableOf(RowExpression variable) =>
        new(variable.Source, variable.HasLevels ? _codes.GetValueOrDefault(variable.Source) : null);
}
