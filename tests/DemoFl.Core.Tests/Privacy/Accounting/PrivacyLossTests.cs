namespace DemoFl.Privacy.Tests.Accounting;

public sealed class PrivacyLossTests
{
    [Theory]
    [InlineData(0.01, 1e-6)]
    [InlineData(1, 1e-5)]
    [InlineData(1, 1e-12)]
    [InlineData(20, 1e-5)]
    public void NoiseFor_ABudget_SpendsJustThat(double epsilon, double delta)
    {
        foreach (int answers in new[] { 1, 40, 1_000_000 })
        {
            double noise = new PrivacyBudget(epsilon, delta).NoiseFor(answers);
            Assert.Equal(1, PrivacyLoss.Of(PrivacySpending.Gaussian(noise, answers)).EpsilonAt(delta) / epsilon, 6);
        }
    }

    /// <summary>The Rényi bound is never below the exact epsilon, and is close to it for a single budget.</summary>
    [Theory]
    [InlineData(0.1)]
    [InlineData(1)]
    [InlineData(8)]
    public void Renyi_OfGaussianNoise_IsALittleAboveTheTruth(double epsilon)
    {
        double noise = new PrivacyBudget(epsilon, 1e-5).NoiseFor(30);
        Assert.InRange(RenyiLoss.EpsilonAt(1e-5, PrivacySpending.Gaussian(noise, 30)) / epsilon, 1, 1.2);
    }

    /// <summary>Composing different mechanisms gives an epsilon between the largest one and their sum.</summary>
    [Fact]
    public void Of_SeveralKinds_IsLessThanTheirSumAndNeverLessThanOne()
    {
        PrivacySpending[] spent = [PrivacySpending.Gaussian(20, 10), PrivacySpending.Pure(0.1, 20), PrivacySpending.Pure(0.3, 2)];
        double together = PrivacyLoss.Of(spent).EpsilonAt(1e-5);
        double[] alone = [.. spent.Select(s => PrivacyLoss.Of(s).EpsilonAt(1e-5))];
        Assert.InRange(together, alone.Max(), alone.Sum());
        Assert.InRange(RenyiLoss.EpsilonAt(1e-5, spent), together, alone.Sum());
    }

    /// <summary>Splitting the same releases into two mechanisms adds less than a hundredth through discretisation.</summary>
    [Fact]
    public void Of_TheSameAnswersAsTwoKinds_IsOneHundredthMoreAtMost()
    {
        double whole = PrivacyLoss.Of(PrivacySpending.Pure(0.1, 40)).EpsilonAt(1e-5);
        double split = PrivacyLoss.Of(PrivacySpending.Pure(0.1, 25), PrivacySpending.Pure(0.1 + 1e-12, 15)).EpsilonAt(1e-5);
        Assert.InRange(split / whole, 0.999999, 1.01);
    }

    [Fact]
    public void EpsilonAt_OfNothing_IsNothing() => Assert.Equal(0, PrivacyLoss.Of().EpsilonAt(1e-9));
}
