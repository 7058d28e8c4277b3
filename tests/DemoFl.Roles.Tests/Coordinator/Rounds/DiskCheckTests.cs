using DemoFl.Coordinator.Checks;

namespace DemoFl.Coordinator.Tests.Rounds;

public sealed class DiskCheckTests
{
    private const int Parameters = 100_000_000;
    private const long ModelBytes = Parameters * sizeof(float);

    [Theory]
    [InlineData(Layout.Masked, 32, 0, 12)]
    [InlineData(Layout.Masked, 64, 0, 16)]
    [InlineData(Layout.Masked, 32, 3, 9)]
    [InlineData(Layout.Rotating, 32, 0, 8)]
    internal void Check_FourParties_WarnsOnlyBelowTheNeed(Layout layout, int ring, int modelsInMemory, int modelsOnDisk)
    {
        string? WarningAt(long free) =>
            new DiskCheck(8, modelsInMemory * ModelBytes, () => free).Check(Some.Spec(layout, Parameters, ring))?.Text;

        Assert.Null(WarningAt(modelsOnDisk * ModelBytes));
        Assert.Contains("Free some space", WarningAt((modelsOnDisk * ModelBytes) - 1), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, ServerMethod.None, 6)]
    [InlineData(0, ServerMethod.None, 4)]
    [InlineData(2, ServerMethod.Momentum, 10)]
    [InlineData(2, ServerMethod.Adam, 14)]
    [InlineData(null, ServerMethod.None, 16)]
    [InlineData(1000, ServerMethod.None, 16)]
    internal void StoredModels_TwelveRounds_FollowsRetentionAndOptimizer(int? older, ServerMethod optimizer, int expected) =>
        Assert.Equal(expected, DiskCheck.StoredModels(older, 12, optimizer));

    [Fact]
    public void Check_FullDisk_WarnsOnlyAtTheFirstLargeRound()
    {
        var check = new DiskCheck(8, 0, () => 0);
        int[] lengths = [8, Parameters, Parameters];

        Assert.Equal([false, true, false], lengths.Select(length => check.Check(Some.Spec(dimension: length)) is not null).ToArray());
    }
}
