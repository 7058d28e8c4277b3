using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Tests whether a propensity model balances its columns within each site. A site squares the standardised difference between its arms,
/// so that opposite differences do not cancel. The difference is under overlap weights, 1 - p for the treated and p for the others. It
/// is then the score of a slope of the site's own, and a few large inverse probabilities cannot hide it.
/// </summary>
internal static class SiteBalance
{
    /// <summary>A smaller standardised difference is not reported, however many rows show it.</summary>
    private const double Negligible = 0.05;

    /// <param name="model">The propensity model.</param>
    /// <param name="logOdds">Its linear predictor.</param>
    /// <param name="fitted">Its strata, or null.</param>
    public static async Task WarnAsync(FittedModel model, RowExpression logOdds, SiteStrata? fitted)
    {
        var study = model.Study;
        var strata = study.Analysis.Strata ?? fitted ?? SiteStrata.Sites;
        var adjusted = (study.Analysis as ModelAnalysis)?.Formula.Variables.SelectMany(variable => variable.Fields).ToHashSet() ?? [];
        var columns = Array.FindAll(model.Fit.Columns, column => !adjusted.IsSupersetOf(column.Fields));
        if (columns is [])
        {
            return;
        }

        double[] flags = await study.Sums.AskAsync(new StudyRound.Reals(2 * columns.Length, SumsOf) { Redact = Flags });
        string[] names = [.. columns.Where((_, i) => flags.ElementAtOrDefault(i) == 1).Select(column => $"'{column.Name}'")];
        if (names is not [])
        {
            string remedy = fitted is null
                ? "Add strata(site) to the propensity model."
                : "Sites prescribe by different rules, so adjust for these columns in the formula of a regression or Cox model.";
            study.Diagnostics.Add(
                StudyCodes.UnbalancedWithinSites.Of(
                    $"The propensity weights do not balance {Prose.List(names, limit: 5)} within sites, "
                        + $"which can create or hide an effect. {remedy}"
                )
            );
        }

        double[] Flags(double[] sums) => [.. sums.Chunk(2).Select(Flag)];

        double Flag(double[] ofColumn) => IsUnbalanced(ofColumn[0], (int)ofColumn[1]) ? 1 : 0;

        // With an intercept for each site, the differences add up to 0, which takes a degree of freedom.
        bool IsUnbalanced(double squares, int differences) =>
            SiteDifferences.IsSignificant(squares, differences - (fitted is null ? 0 : 1), columns.Length)
            && 2 * Math.Sqrt((squares - differences) / study.Counts.Rows) > Negligible;

        double[] SumsOf(StudyRows rows)
        {
            double[] arms = rows[model.Outcome];
            double[] chances = Array.ConvertAll(rows[logOdds], odds => 1 / (1 + Math.Exp(-odds)));
            double[] variances = Array.ConvertAll(chances, p => p * (1 - p));
            double[]? units = SiteDifferences.UnitsOf(study, rows);
            var groups = strata.Of(rows);
            double[] sums = new double[2 * columns.Length];
            foreach (var (i, column) in columns.Index())
            {
                var centred = groups.Centred([DesignColumn.Of(rows[column])], variances)[0];
                double[] scores = [.. arms.Select((arm, row) => (arm - chances[row]) * centred[row])];
                foreach (int[] stratum in groups.Rows.Where(stratum => RowGroups.Varies(row => arms[row], stratum)))
                {
                    // The expected variance is too small for a rare category, and the observed one for a rare treatment.
                    double expected = stratum.Sum(row => variances[row] * centred[row] * centred[row]);
                    double variance = Math.Max(expected, SiteDifferences.SquaresOf(scores, stratum, units));
                    if (variance > 0)
                    {
                        sums[2 * i] += Math.Pow(stratum.Sum(row => scores[row]), 2) / variance;
                        sums[(2 * i) + 1]++;
                    }
                }
            }

            return sums;
        }
    }
}
