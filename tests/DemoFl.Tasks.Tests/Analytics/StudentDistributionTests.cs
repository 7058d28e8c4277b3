namespace DemoFl.Analytics.Tests;

/// <summary>Checks against 30-digit reference values and general properties of distributions.</summary>
public sealed class StudentDistributionTests
{
    [Theory]
    [InlineData(1, 0.001, 0.9993633804398389)]
    [InlineData(1, 12, 0.05292935211917975)]
    [InlineData(2.5, 1.9, 0.17174604233373475)]
    [InlineData(9, 0.5, 0.6290712998260265)]
    [InlineData(9, 1.9, 0.08988808901626867)]
    [InlineData(9, 12, 7.699886222985652e-07)]
    [InlineData(100, 0.001, 0.9992041077601034)]
    [InlineData(100, 12, 4.395087715604378e-21)]
    [InlineData(99_999, 3, 0.0027004608907134292)]
    [InlineData(100_001, 3, 0.0027004608774161424)]
    [InlineData(100_001, 30, 7.37838890591858e-197)]
    [InlineData(1_000_000, 1.9, 0.05743340699653938)]
    [InlineData(1_000_000, 12, 3.57168512476509e-33)]
    [InlineData(double.PositiveInfinity, 0.001, 0.9992021155721779)]
    [InlineData(double.PositiveInfinity, 1.9, 0.057433119632003614)]
    [InlineData(double.PositiveInfinity, 2.8, 0.0051102606608558684)]
    [InlineData(double.PositiveInfinity, 2.9, 0.003731626600768077)]
    [InlineData(double.PositiveInfinity, 12, 3.552964224155358e-33)]
    [InlineData(double.PositiveInfinity, 37, 1.1451142445049154e-299)]
    public void Tails_OfKnownValues_HaveElevenDigits(double freedom, double t, double expected)
    {
        var distribution = new StudentDistribution(freedom);
        Assert.InRange(distribution.Tails(t) / expected, 1 - 1e-11, 1 + 1e-11);
        Assert.Equal(distribution.Tails(t), distribution.Tails(-t));
    }

    [Fact]
    public void Tails_AtTheEnds_AreOneAndZero()
    {
        foreach (double freedom in new[] { 1, 30, 1e9, double.PositiveInfinity })
        {
            Assert.Equal(1, new StudentDistribution(freedom).Tails(0));
            Assert.Equal(0, new StudentDistribution(freedom).Tails(double.PositiveInfinity));
            Assert.True(double.IsNaN(new StudentDistribution(freedom).Tails(double.NaN)));
        }
    }

    /// <summary>Small and large values use different formulas, which must agree at the boundary.</summary>
    [Fact]
    public void Tails_OfRisingValues_FallWithoutSteps()
    {
        foreach (double freedom in new[] { 1, 7.5, 300, 1e7, double.PositiveInfinity })
        {
            var distribution = new StudentDistribution(freedom);
            for (double t = 0; t < 6; t += 1.0 / 64)
            {
                double before = distribution.Tails(t),
                    after = distribution.Tails(t + 1e-9);
                Assert.InRange((before - after) / 1e-9, 0, 0.8);
                Assert.True(after > distribution.Tails(t + (1.0 / 64)));
            }
        }
    }

    [Theory]
    [InlineData(1, 12.706204736174698)]
    [InlineData(9, 2.2621571627409915)]
    [InlineData(100, 1.9839715184496334)]
    [InlineData(1_000_000, 1.9599663568141066)]
    [InlineData(double.PositiveInfinity, 1.959963984540054)]
    public void Bound_OfFivePercent_IsTheUsualOne(double freedom, double expected) =>
        Assert.InRange(new StudentDistribution(freedom).Bound(0.05) / expected, 1 - 1e-9, 1 + 1e-9);
}
