using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// Releases up to 8 gave some terms other columns than R does. Those columns can span more than R's, so a fitted formula's coefficients
/// cannot be converted, and it keeps its design.
/// </summary>
internal static class FormulaMigration
{
    /// <summary>The design of a fitted formula. The names of its coefficients tell how it was coded.</summary>
    public static DesignMatrix DesignOf(FormulaModel model, ModelFormula formula, RowExpression[] variables, bool hasBaseline)
    {
        var design = new DesignMatrix(formula, variables, hasBaseline);
        var terms = model.Coefficients.Select(coefficient => coefficient.Term);
        bool isAsInR = design.Columns.Select(column => column.Name).SequenceEqual(terms);
        return isAsInR ? design : new DesignMatrix(formula, variables, hasBaseline, Release8Coding(formula, hasBaseline));
    }

    /// <summary>Whether release 8 gave a formula the same columns as R, with and without a baseline in the intercept's place.</summary>
    public static bool IsCodedAsInR(ModelFormula formula)
    {
        return IsCodedAlike(hasBaseline: false) && IsCodedAlike(hasBaseline: true);

        bool IsCodedAlike(bool hasBaseline)
        {
            var today = new DesignMatrix(formula, formula.Variables, hasBaseline);
            var stored = new DesignMatrix(formula, formula.Variables, hasBaseline, Release8Coding(formula, hasBaseline));
            return today.Columns.Select(column => column.Key).SequenceEqual(stored.Columns.Select(column => column.Key));
        }
    }

    /// <summary>
    /// A factor drops its reference category if the model already spans the term without it. Otherwise it spans that, too. A column of
    /// 0 and 1 is a factor.
    /// </summary>
    private static bool[][] Release8Coding(ModelFormula formula, bool hasBaseline)
    {
        List<int[]> spanned = formula.HasIntercept || hasBaseline ? [Array.Empty<int>()] : [];
        List<bool[]> coding = [];
        foreach (int[] term in formula.Terms)
        {
            bool[] dropsReference = new bool[term.Length];
            foreach (var (at, variable) in term.Index())
            {
                int[] margin = [.. term.Where(other => other != variable)];
                dropsReference[at] = spanned.Exists(known => known.SequenceEqual(margin));
                if (formula.Variables[variable].HasLevels)
                {
                    spanned.Add(margin);
                }
            }

            spanned.Add(term);
            coding.Add(dropsReference);
        }

        return [.. coding];
    }
}
