using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>Warns if the site confounds a regression that has one intercept for all sites.</summary>
internal static class ModelConfounding
{
    public static async Task WarnAsync(FittedModel model, Func<StudyRows, GlmRows> rowsOf)
    {
        var fit = model.Fit;
        var outcome = new Residuals(1, rows => [WeightedAt(rows).Residuals]);
        int[] found = await SiteDifferences.ConfoundedAsync(model.Study, new Residuals(fit.Columns.Length - 1, Exposures), outcome);
        if (found is not [])
        {
            string names = Prose.List(found.Select(i => $"'{fit.Columns[i + 1].Name}'"), limit: 5);
            string groups = model.Formula.Groups.Random is null ? "" : ", with cluster() in place of the random intercept";
            model.Study.Diagnostics.Add(
                StudyCodes.ConfoundedBySite.Of(
                    $"The sites differ both in {names} and in the outcome, so the site can confound the estimate. "
                        + $"Add strata(site) to the formula{groups}."
                )
            );
        }

        // A column of the inverse information gives the part of a design column that the others do not explain.
        IEnumerable<double[]> Exposures(StudyRows rows)
        {
            double[][] basis = fit.ValuesAt(rows);
            double[][] factors = Array.ConvertAll(fit.Covariance!, row => fit.Basis!.Original(row));
            double[][] covariance = fit.Basis!.Original(fit.Covariance!);
            double[] weights = WeightedAt(rows).Weights;
            for (int column = 1; column < basis.Length; column++)
            {
                double[] unexplained = new double[rows.Count];
                foreach (var (values, factor) in basis.Zip(factors))
                {
                    LikelihoodSums.AddTo(unexplained, factor[column] / Math.Sqrt(covariance[column][column]), values);
                }

                for (int row = 0; row < unexplained.Length; row++)
                {
                    unexplained[row] *= weights[row];
                }

                yield return unexplained;
            }
        }

        (double[] Residuals, double[] Weights) WeightedAt(StudyRows rows)
        {
            var own = rowsOf(rows);
            double[] predictor = own.PredictorAt(fit.Coefficients);
            double[] residuals = new double[rows.Count];
            double[] weights = new double[rows.Count];
            for (int row = 0; row < rows.Count; row++)
            {
                var fitted = RowFit.Of(own.Family, own.Outcome[row], predictor[row]);
                residuals[row] = own.Weights![row] * fitted.Residual;
                weights[row] = own.Weights[row] * fitted.Weight;
            }

            return (residuals, weights);
        }
    }
}
