namespace DemoFl.Learning.Tests.Subjects.Training;

public sealed class LbfgsSearchTests
{
    /// <summary>With 100 rows, the change of parties goes unnoticed.</summary>
    [Theory]
    [InlineData(70)]
    [InlineData(100)]
    public void Next_PartiesChangeForSomeRounds_StillFindsTheMinimum(int rowsMeanwhile)
    {
        var search = LbfgsSearch.Begin(Evaluate([0, 0, 0], minimum: 1, floor: 50, rows: 100));

        for (int round = 2; round < 80; round++)
        {
            search = search.Next(round is 4 or 5 or 9 ? Evaluate(search.Trial, 1.1, 0, rowsMeanwhile) : Evaluate(search.Trial, 1, 50, 100));
        }

        Assert.All(search.Accepted.Weights, weight => Assert.Equal(1, weight, 1e-4));
    }

    private static LbfgsSearch.Point Evaluate(double[] weights, double minimum, double floor, int rows)
    {
        double[] gradient = [.. weights.Select((w, i) => Math.Pow(30, i - 1) * (w - minimum))];
        return new(weights, floor + gradient.Zip(weights, (g, w) => g * (w - minimum) / 2).Sum(), gradient, (ulong)rows);
    }
}
