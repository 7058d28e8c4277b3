namespace DemoFl.Privacy.Tests.Accounting;

/// <summary>Checks both accountants against published values.</summary>
public sealed class PublishedValuesTests
{
    /// <summary>
    /// google/differential-privacy, dp_accounting: pld_privacy_accountant_test.py (test_gaussian_basic) and pld/accountant_test.py
    /// (test_get_smallest_gaussian_noise).
    /// </summary>
    [Theory]
    [InlineData(1.7320508075688772, 3, 1, 0.126936)]
    [InlineData(1.0 / 3, 1, 1, 0.78760074)]
    [InlineData(10.0 / 6, 25, 1, 0.78760074)]
    public void Loss_OfGaussianNoise_IsThatOfGooglesAccountant(double noise, int times, double epsilon, double delta)
    {
        var loss = PrivacyLoss.Of(PrivacySpending.Gaussian(noise, times));
        Assert.Equal(delta, loss.DeltaAt(epsilon), 5);
        Assert.Equal(epsilon, loss.EpsilonAt(delta), 4);
        Assert.Equal(noise, new PrivacyBudget(epsilon, delta).NoiseFor(times), 4);
    }

    /// <summary>
    /// The same project, rdp_privacy_accountant_test.py: test_compute_epsilon_delta_gaussian, and with a divergence of 1.1 and order 32,
    /// test_compute_epsilon_delta_pure_dp.
    /// </summary>
    [Fact]
    public void Renyi_Conversion_IsThatOfGooglesAccountant()
    {
        Assert.Equal(1, RenyiLoss.EpsilonAt(1e-6, PrivacySpending.Gaussian(4.530877117)), 3);
        Assert.Equal(1.32783806176, RenyiLoss.EpsilonAt(1e-5, order: 32, divergence: 1.1), 9);
    }

    /// <summary>Kairouz, Oh and Viswanath (2015), theorem 3.3: the optimal composition of k releases with this epsilon.</summary>
    [Theory]
    [InlineData(0.1, 30, 1)]
    [InlineData(0.5, 10, 2)]
    [InlineData(1, 6, 4)]
    public void Loss_OfPureAnswers_IsTheOptimalComposition(double epsilon, int times, int steps)
    {
        double sum = 0,
            choose = 1;
        for (int l = 0; l < steps; l++)
        {
            sum += choose * (Math.Exp((times - l) * epsilon) - Math.Exp((times - (2 * steps) + l) * epsilon));
            choose *= (times - l) / (l + 1.0);
        }

        double delta = sum / Math.Pow(1 + Math.Exp(epsilon), times);
        Assert.Equal(1, PrivacyLoss.Of(PrivacySpending.Pure(epsilon, times)).DeltaAt((times - (2 * steps)) * epsilon) / delta, 9);
    }
}
