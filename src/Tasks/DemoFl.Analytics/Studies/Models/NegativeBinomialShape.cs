using MathNet.Numerics;

namespace DemoFl.Analytics.Studies;

/// <summary>The maximum-likelihood estimate of a negative binomial model's theta, as from R's <c>glm.nb</c>.</summary>
/// <param name="Theta">The estimate.</param>
/// <param name="Error">Its standard error, given the fitted means.</param>
/// <param name="SaturatedLogLikelihood">That of a model whose means are the counts, with this theta.</param>
internal sealed record NegativeBinomialShape(double Theta, double Error, double SaturatedLogLikelihood)
{
    private const int MaxSteps = 25;

    /// <summary>The last step, in standard errors.</summary>
    private const double Tolerance = 1e-7;

    /// <summary>The asymptotic series of the trigamma function is exact to rounding from here on.</summary>
    private const double SeriesStart = 30;

    /// <summary>Alternates between fitting the coefficients and one Newton step for the logarithm of theta.</summary>
    /// <param name="study">The question.</param>
    /// <param name="fitAsync">Fits the model with a link, or else as a Poisson one. Returns a site's rows with their whole predictor.</param>
    /// <exception cref="StudyRefusal">The counts are not overdispersed.</exception>
    public static async Task<NegativeBinomialShape> EstimateAsync(
        Study study,
        Func<NoncanonicalLink?, Task<Func<StudyRows, GlmRows>>> fitAsync
    )
    {
        double[] moments = await SumAsync(await fitAsync(null), 2, Moments);
        double theta = moments[0] / moments[1];
        for (int step = 0; step < MaxSteps && moments[1] > 0; step++)
        {
            var link = new NoncanonicalLink.OfCount(theta);
            double[] sums = await SumAsync(await fitAsync(link), 3, (count, mean) => Derivatives(count, mean, link.Theta));
            double score = theta * sums[0];
            double information = (theta * theta * sums[1]) - score;
            if (information > 0 && Math.Abs(score) <= Tolerance * Math.Sqrt(information))
            {
                return new NegativeBinomialShape(theta, 1 / Math.Sqrt(sums[1]), sums[2]);
            }

            theta *= Math.Exp(information > 0 ? Math.Clamp(score / information, -1, 1) : Math.Sign(score));
        }

        throw new StudyRefusal("the counts vary no more than Poisson counts do, so theta has no finite estimate; set family to poisson");

        Task<double[]> SumAsync(Func<StudyRows, GlmRows> fitted, int values, Func<double, double, double[]> termsOf) =>
            study.Sums.SumAsync(values, rows => SumsOf(fitted(rows), values, termsOf));
    }

    private static double[] SumsOf(GlmRows fitted, int values, Func<double, double, double[]> termsOf)
    {
        double[] sums = new double[values];
        foreach (var (row, weight) in fitted.Weights!.Index().Where(weighted => weighted.Item > 0))
        {
            LikelihoodSums.AddTo(sums, weight, termsOf(fitted.Outcome[row], Math.Exp(fitted.Offsets![row])));
        }

        return sums;
    }

    /// <summary>The second term is the score of 1 / theta at 0, so its sum is positive only if theta is finite.</summary>
    private static double[] Moments(double count, double mean) => [mean * mean, Math.Pow(count - mean, 2) - count];

    /// <summary>A row's score and information for theta, and its saturated log-likelihood.</summary>
    private static double[] Derivatives(double count, double mean, double theta)
    {
        double both = theta + mean;
        double ofGammas = SpecialFunctions.DiGamma(theta + count) - SpecialFunctions.DiGamma(theta);
        double score = ofGammas + Math.Log(theta / both) + ((mean - count) / both);
        double ofMean = ((mean - count) / (both * both)) - (mean / (theta * both));
        double information = Trigamma(theta) - Trigamma(theta + count) + ofMean;
        double logRising = SpecialFunctions.GammaLn(theta + count) - SpecialFunctions.GammaLn(theta);
        double arrangements = logRising - SpecialFunctions.GammaLn(count + 1);
        double ofCount = count > 0 ? count * Math.Log(count / (theta + count)) : 0;
        return [score, information, arrangements + ofCount + (theta * Math.Log(theta / (theta + count)))];
    }

    /// <summary>Math.NET has none. Abramowitz and Stegun, 6.4.6 and 6.4.12.</summary>
    private static double Trigamma(double x)
    {
        double sum = 0;
        for (; x < SeriesStart; x++)
        {
            sum += 1 / (x * x);
        }

        double inverseSquare = 1 / (x * x);
        double series = Polynomial.Evaluate(inverseSquare, 1, 1.0 / 6, -1.0 / 30, 1.0 / 42, -1.0 / 30);
        return sum + (series / x) + (inverseSquare / 2);
    }
}
