using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Cochran's Q for each coefficient. A site's estimate is one Newton step from the pooled fit on its own rows, and stays there: only the
/// sums of the weights w, of w b and of w b² leave, and only if enough sites can estimate the coefficient.
/// </summary>
internal static class Heterogeneity
{
    public const string Table = "heterogeneity";

    /// <summary>The share of the pooled information that stands in for none, as where a site lacks a category.</summary>
    private const double Unknown = 1e-10;

    /// <summary>A site with a smaller share of a coefficient's information cannot estimate it.</summary>
    private const double LeastShare = 1e-6;

    public static async Task<FittedModel> AddAsync(FittedModel model, Func<StudyRows, LikelihoodSums> sumsOf)
    {
        var study = model.Study;
        var fit = model.Fit;
        int width = model.Fit.Columns.Length;
        var root = CreateMatrix.DenseOfRowArrays(fit.Covariance!).Cholesky().Factor;
        double[] sites = await study.Sums.SumAsync(width, EstimableFlags);
        int minSites = Math.Max(2, study.MinSites);
        int[] tested = [.. Enumerable.Range(0, width).Where(i => sites[i] >= minSites)];
        double[] sums = await study.Sums.SumAsync(3 * tested.Length, WeightedPowers);
        List<object?[]> tests = [];
        foreach (var (i, powers) in tested.Zip(sums.Chunk(3)))
        {
            var test = CochranTest(fit.Columns[i].Name, powers, (int)sites[i], model.Dispersion);
            double iSquared = 100 * Math.Max(0, 1 - (test.Freedom / test.Statistic));
            tests.Add([test.Name, test.Statistic, test.Freedom, iSquared, test.P]);
        }

        var table = new ResultTable(Table, "Do effects differ between sites?", ["term", "Q", "df", "I² (%)", "p"], tests);
        string untested = $"An effect that fewer than {minSites} sites can estimate is not tested for differences.";
        return model with
        {
            FurtherTests = [.. model.FurtherTests, table],
            Remarks = [.. model.Remarks, .. tested.Length < width ? [untested] : (string[])[]],
        };

        double[] EstimableFlags(StudyRows rows) => [.. OwnEstimates(rows).Select(own => (double)Math.Sign(own.Weight))];

        double[] WeightedPowers(StudyRows rows)
        {
            var own = OwnEstimates(rows);
            List<double> powers = [];
            foreach (int i in tested)
            {
                var (weight, shift) = own[i];
                powers.AddRange(Enumerable.Range(0, 3).Select(power => weight * Math.Pow(shift, power)));
            }

            return [.. powers];
        }

        (double Weight, double Shift)[] OwnEstimates(StudyRows rows)
        {
            // In these directions the pooled information is 1, and the site's is diagonal: its share. That needs no matrix inverse.
            var own = sumsOf(rows);
            var evd = (root.Transpose() * CreateMatrix.DenseOfRowArrays(own.Information) * root).Evd(Symmetricity.Symmetric);
            var directions = root * evd.EigenVectors;
            var inverse = evd.D.Diagonal().Map(share => 1 / Math.Max(share, Unknown), Zeros.Include);
            var steps = inverse.PointwiseMultiply(CreateVector.DenseOfArray<double>([.. own.Score]) * directions);
            var original = CreateMatrix.DenseOfColumnArrays(directions.ToColumnArrays().Select(column => fit.Basis!.Original(column)));
            var shifts = original * steps;
            var variances = original.PointwiseMultiply(original) * inverse;
            var estimates = new (double Weight, double Shift)[shifts.Count];
            for (int i = 0; i < estimates.Length; i++)
            {
                double informationShare = model.Covariance[i][i] / variances[i];
                if (informationShare > LeastShare)
                {
                    estimates[i] = (1 / variances[i], shifts[i]);
                }
            }

            return estimates;
        }
    }

    /// <summary>Tests one coefficient, given the sums of w, w b and w b² over the sites that can estimate it.</summary>
    private static TestResult CochranTest(string term, double[] sums, int sites, double dispersion)
    {
        double squaresAboutMean = sums[2] - (sums[1] * sums[1] / sums[0]);
        double q = Math.Max(0, squaresAboutMean) / dispersion;
        return TestResult.ChiSquared(term, q, sites - 1);
    }
}
