using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Refuses propensity weights that would not balance the groups which a question compares. It needs only the schema, and applies when a
/// job is made, so that stored results can still be read.
/// </summary>
internal sealed class ComparedTreatment
{
    private readonly Analysis _analysis;
    private readonly RepresentativeRows _rows;
    private readonly RowExpression _treatment;

    private ComparedTreatment(StudyQuestion question)
    {
        _analysis = Analysis.Of(question with { Propensity = null, MaxWeight = null, Estimand = null });
        _rows = new RepresentativeRows(_analysis);
        var model = new ModelFormula(_analysis.Scope, question.Propensity);
        _treatment = model.Bind(model.Response);
    }

    private RowExpression[] Compared => _analysis is ModelAnalysis model ? model.Formula.Variables : [.. _analysis.Compared];

    /// <summary>The key that names the compared groups.</summary>
    private string ComparingKey => _analysis is TableOne ? "by" : "formula";

    /// <exception cref="ExpressionException">The treatment is not a compared variable, or merges two of its groups.</exception>
    public static void Require(StudyQuestion question)
    {
        if (question.Propensity is not null)
        {
            new ComparedTreatment(question).Require();
        }
    }

    private static string Quoted(string level) => level.Contains('"', StringComparison.Ordinal) ? $"'{level}'" : $"\"{level}\"";

    private void Require()
    {
        if (_treatment.Levels.Length > 2)
        {
            throw Refusal($"propensity weights balance two groups, and '{_treatment.Name}' has {_treatment.Levels.Length}", _treatment);
        }

        var related = Array.FindAll(Compared, variable => variable.Fields.Overlaps(_treatment.Fields));
        bool isCompared = Array.Exists(related, IsTreatment);
        foreach (var variable in related.Where(variable => !isCompared || _treatment.Fields.IsSupersetOf(variable.Fields)))
        {
            if (PairsOf(variable)?.CountBy(pair => pair.Arm).Any(arm => arm.Value > 1) == true)
            {
                string cause = $"this treatment merges groups of '{variable.Name}', so the propensity weights would not balance them";
                throw Refusal(cause, variable);
            }
        }

        if (!isCompared)
        {
            throw Refusal("the question does not compare this treatment's groups, which are all that propensity weights balance", null);
        }
    }

    private bool IsTreatment(RowExpression variable)
    {
        if (variable.Key == _treatment.Key)
        {
            return true;
        }

        return PairsOf(variable) is [var first, var second] && first.Arm != second.Arm && first.Value != second.Value;
    }

    /// <summary>The distinct values of the treatment and a variable in the rows that may pass the filter; null if unknown.</summary>
    private (double Arm, double Value)[]? PairsOf(RowExpression variable)
    {
        if (_rows.Filtered(_treatment, variable) is not { } rows)
        {
            return null;
        }

        var pairs = rows.Select(row => (Arm: _treatment.Evaluate(row), Value: variable.Evaluate(row)));

        // A site refuses a treatment with other values than 0 and 1.
        var valid = pairs.Where(pair => pair.Arm is 0 or 1 && !double.IsNaN(pair.Value));
        return [.. valid.Distinct()];
    }

    /// <param name="cause">The fault.</param>
    /// <param name="groups">The variable that has more groups than the treatment, if any.</param>
    private ExpressionException Refusal(string cause, RowExpression? groups)
    {
        if (groups is not { Levels.Length: > 2 } || _rows.KeptLevelsOf(groups) is not [var first, var second, .. var further])
        {
            string others = groups is null ? "" : $", in place of '{groups.Name}'";
            return new(_treatment.Name, $"{cause}; write the same yes-or-no treatment in propensity and in {ComparingKey}{others}");
        }

        bool needsQuotes = groups.Column is not null && !groups.Source.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        string name = needsQuotes ? $"`{groups.Source}`" : groups.Source;
        string treatment = $"write the treatment as {name} == {Quoted(second)}";
        if (further is [])
        {
            return new(_treatment.Name, $"{cause}; the question keeps only {Quoted(first)} and {Quoted(second)}, so {treatment}");
        }

        return new(
            _treatment.Name,
            $"{cause}; ask one question for each pair of groups: for example, add {name} in [{Quoted(first)}, {Quoted(second)}] to where, "
                + $"and {treatment}"
        );
    }
}
