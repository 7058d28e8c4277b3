using DemoFl.Analytics.Disclosure;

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
                double deviation = Math.Sqrt(covariance[column][column]);
                LikelihoodSums.AddTo(unexplained, Array.ConvertAll(factors, factor => factor[column] / deviation), basis);
                ColumnMath.Multiply(unexplained, weights, unexplained);
                yield return unexplained;
            }
        }

        (double[] Residuals, double[] Weights) WeightedAt(StudyRows rows)
        {
            var own = rowsOf(rows);
            double[] predictor = own.PredictorAt(fit.Coefficients);
            double[] residuals = new double[rows.Count];
            double[] weights = new double[rows.Count];
            var fits = new BlockFit(own.Family, RowMatrix.Block, own.Link);
            for (int row = 0; row < rows.Count; row += RowMatrix.Block)
            {
                int count = Math.Min(RowMatrix.Block, rows.Count - row);
                fits.Compute(own.Outcome.AsSpan(row, count), predictor.AsSpan(row, count), own.Weights.AsSpan(row, count));
                fits.Residuals.CopyTo(residuals.AsSpan(row));
                fits.Weights.CopyTo(weights.AsSpan(row));
            }

            return (residuals, weights);
        }
    }
}
