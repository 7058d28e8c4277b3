namespace DemoFl.Privacy.Tests.Accounting;

[Slow]
public sealed class SubsampledGaussianTests : FolderTests
{
    /// <summary>The values that the Fourier accountant of Koskela, Jälkö and Honkela publishes for its <c>get_epsilon_S</c>.</summary>
    [Theory]
    [InlineData(0.01, 2, 1e-5, 4.396030629)]
    [InlineData(0.01, 1, 1e-6, 11.956857696)]
    [InlineData(0.005, 2, 1e-6, 2.265286665)]
    [InlineData(0.01, 4, 1e-5, 1.993120062)]
    public void EpsilonAt_TenThousandSteps_IsJustAboveThePublishedValue(double rate, double sigma, double delta, double published) =>
        Assert.InRange(PrivacyLoss.Of(Steps(rate, sigma, 10_000)).EpsilonAt(delta), published, published * 1.005);

    /// <summary>An accountant for adding or removing a row says 3.0 here.</summary>
    [Fact]
    public void EpsilonAt_ReplacingARow_IsAlmostTwiceThatOfRemovingOne() =>
        Assert.InRange(PrivacyLoss.Of(Steps(0.05, 1.62, 400)).EpsilonAt(1e-5), 5.5, 5.7);

    [Theory]
    [InlineData(1, 1, 1e-5)]
    [InlineData(20, 37, 1e-15)]
    [InlineData(8_000, 1_000_000, 1e-9)]
    public void EpsilonAt_AlmostEveryRowSampled_IsThatOfTheGaussianMechanism(double sigma, int steps, double delta)
    {
        double exact = PrivacyLoss.Of(PrivacySpending.Gaussian(sigma / 2, steps)).EpsilonAt(delta);
        Assert.InRange(PrivacyLoss.Of(Steps(1 - 1e-12, sigma, steps)).EpsilonAt(delta), exact * (1 - 1e-6), exact * 1.003);
    }

    /// <summary>A server chooses these parameters, so none may yield a NaN or a free answer.</summary>
    [Theory]
    [InlineData(0.000_1, 0.000_004, 1)]
    [InlineData(0.000_1, 0.1, 1)]
    [InlineData(0.999, 0.1, int.MaxValue)]
    [InlineData(0.000_1, 1, int.MaxValue)]
    public void EpsilonAt_TooLittleNoise_ExceedsTheUsualBudget(double rate, double sigma, int steps) =>
        Assert.InRange(PrivacyLoss.Of(Steps(rate, sigma, steps)).EpsilonAt(1e-5), PrivacyBudget.Usual.Epsilon, double.MaxValue);

    [Fact]
    public void Spend_MechanismsWithTheSameNoise_AreStoredApartAndCompose()
    {
        PrivacySpending[] spent = [Steps(0.05, 4, 200), PrivacySpending.Gaussian(2), Steps(0.01, 4, 300), PrivacySpending.Pure(0.5)];
        double before = 0;
        foreach (var spending in spent.Append(spent[0]))
        {
            OwnerBook.Open(Folder["t.book"]).Spend(spending, PrivacyBudget.Usual);
            double now = OwnerBook.Open(Folder["t.book"]).Loss().EpsilonAt(1e-5);
            Assert.True(now > before + 0.01);
            before = now;
        }

        Assert.Equal(PrivacyLoss.Of([Steps(0.05, 4, 400), .. spent[1..]]).EpsilonAt(1e-5), before);
    }

    private static PrivacySpending Steps(double rate, double sigma, int steps) => PrivacySpending.Subsampled(sigma / 2, rate, steps);
}
