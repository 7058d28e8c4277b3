using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The small-cell rule for a <see cref="DesignMatrix"/>: every coefficient must rest on enough rows.</summary>
internal static class DesignSupport
{
    /// <exception cref="StudyRefusal">A coefficient or a spline's piece would rest on too few rows.</exception>
    public static async Task RequireAsync(Study study, DesignMatrix design, ModelFormula formula)
    {
        int[][] terms = Array.FindAll(formula.Terms, term => term is not [var one] || !design.Variables[one].HasLevels);
        bool[][] passed = await study.Cells.TestAsync(Array.ConvertAll(terms, term => SupportOf(study, design, term)));
        foreach (var (term, cells) in terms.Zip(passed))
        {
            if (!cells.Contains(false))
            {
                continue;
            }

            if (term is [_] && await IsConstantWithinSitesAsync(study, design, term))
            {
                throw new StudyRefusal(
                    $"'{design.NameOf(term)}' is constant within each site{(study.IsStrict ? ", or nearly so" : "")}, "
                        + "so its effect cannot be "
                        + "told from the sites', whose own totals it would show; use strata(site) to adjust for it"
                );
            }

            throw new StudyRefusal(
                $"a coefficient of '{design.NameOf(term)}' would rest on too few rows ({study.SmallCells.Minimum}); "
                    + "leave the term out or merge categories"
            );
        }

        await RequireRowsBetweenKnotsAsync(study, formula);
    }

    /// <summary>The first term whose coefficients would rest on too few rows within one of some groups; null if there is none.</summary>
    public static async Task<string?> ThinTermAsync(Study study, DesignMatrix design, RowExpression groups)
    {
        List<int[]> termOfTest = [];
        List<(Tabulation, Func<long, bool>)> tests = [];
        foreach (int[] term in design.CodedTerms)
        {
            for (int group = 0; group < groups.Levels.Length; group++)
            {
                var (cells, passes) = SupportOf(study, design, term);
                termOfTest.Add(term);
                tests.Add((cells.InGroup(groups, group), passes));
            }
        }

        bool[][] passed = await study.Cells.TestAsync([.. tests]);
        int failed = Array.FindIndex(passed, verdicts => verdicts.Contains(false));
        return failed < 0 ? null : design.NameOf(termOfTest[failed]);
    }

    private static async Task<bool> IsConstantWithinSitesAsync(Study study, DesignMatrix design, int[] term)
    {
        var varying = SupportOf(study, design, term).Cells;
        return await study.Cells.TestAsync((varying, study.SmallCells.IsSome)) is [[false]];
    }

    /// <summary>A spline's piece over a few rows would fit their values.</summary>
    private static async Task RequireRowsBetweenKnotsAsync(Study study, ModelFormula formula)
    {
        foreach (var variable in formula.Variables.Where(variable => formula.Splines.ContainsKey(variable.Key)))
        {
            double[] inner = formula.Splines[variable.Key].Knots[1..^1];
            var pieces = new Tabulation([variable], [.. inner.Select(knot => $"{knot}"), "above"], rows =>
            {
                double[] values = rows[variable];
                return row => inner.Count(knot => knot < values[row]);
            });
            if (await study.Cells.HaveEnoughAsync(pieces) is [false])
            {
                throw new StudyRefusal(
                    $"a piece of '{variable.Name}' would rest on too few rows ({study.SmallCells.Minimum}); use fewer knots, or move them"
                );
            }
        }
    }

    /// <summary>
    /// The cells that a term's coefficients rest on. One that is known to be empty has no coefficient, and reveals no row.
    /// </summary>
    private static (Tabulation Cells, Func<long, bool> Passes) SupportOf(Study study, DesignMatrix design, int[] term)
    {
        // In treated + treated:dose, the untreated rows need not vary in their dose.
        bool isSlope = Array.Exists(term, variable => !design.Variables[variable].HasLevels);
        int[] confining = isSlope ? Array.FindAll(term, variable => design.IsConfinedBy(term, variable)) : [];
        RowExpression[] variables = [.. term.Except(confining).Select(variable => design.Variables[variable])];
        var factors = Array.FindAll(variables, variable => variable.HasLevels);
        var numbers = Array.FindAll(variables, variable => !variable.HasLevels);
        var cells = confining.Aggregate(Tabulation.Of(factors), (all, variable) => all.InGroup(design.Variables[variable], 1));
        if (numbers is not [])
        {
            return (cells.Varying(DesignMatrix.Product(numbers)), rows => study.SmallCells.IsEnough(rows));
        }

        return (cells, rows => study.SmallCells.IsEnoughOrNone(rows));
    }
}
