using Quantiles;

namespace DemoFl.Sdk.Tests;

/// <summary>The driver's own arithmetic in <c>examples/methods/quantiles</c>.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class QuantilesExampleTests : FolderTests
{
    /// <summary>The first two columns have the correlation 0.5, whose eigenvalues are 1.5 and 0.5.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1e-17)]
    public void Components_WithAConstantColumn_AreThoseOfTheOthers(double errorOfItsMean)
    {
        const int Rows = 10;
        double[,] products =
        {
            { 4, 3, 0 },
            { 3, 9, 0 },
            { 0, 0, Rows * errorOfItsMean * errorOfItsMean },
        };

        var components = Component.Of(products, [0, 0, Rows * errorOfItsMean], Rows);
        Picture.Save(
            Folder["columns.svg"],
            ["a", "b", "c"],
            [
                [1, 2, 3, 4, 5],
                [1, 2, 3, 4, 5],
                [7, 7, 7, 7, 7],
            ],
            components
        );

        Assert.Equal([1.5, 0.5, 0], components.Select(component => Math.Round(component.Variance, 12)));
        Assert.DoesNotContain("NaN", File.ReadAllText(Folder["columns.svg"]), StringComparison.Ordinal);
    }
}
