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
    public void Check_FourParties_WarnsOnlyBelowTheNeed(Layout layout, int ring, int modelsInMemory, int modelsOnDisk)
    {
        string? WarningAt(long free) => new DiskCheck(modelsInMemory * ModelBytes, () => free).Check(Some.Spec(layout, Parameters, ring));

        Assert.Null(WarningAt(modelsOnDisk * ModelBytes));
        Assert.Contains("Free some space", WarningAt((modelsOnDisk * ModelBytes) - 1), StringComparison.Ordinal);
    }

    [Fact]
    public void Check_FullDisk_WarnsOnlyAtTheFirstLargeRound()
    {
        var check = new DiskCheck(0, () => 0);
        int[] lengths = [8, Parameters, Parameters];

        Assert.Equal([false, true, false], lengths.Select(length => check.Check(Some.Spec(dimension: length)) is not null).ToArray());
    }
}
