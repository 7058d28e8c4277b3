using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Tests;

/// <summary>Integers add up exactly, so the sums must equal those of the definition.</summary>
public sealed class RiskIntervalsTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(16)]
    [InlineData(33)]
    public void Totals_OfEveryIntervalAndOfEmptyOnes_AreThoseOfTheDefinition(int sets)
    {
        var random = new Random(1);
        int[] firsts = [.. Enumerable.Range(0, sets + 1).SelectMany(first => Enumerable.Repeat(first, sets + 1))];
        int[] lasts = [.. Enumerable.Range(0, sets + 1).SelectMany(_ => Enumerable.Range(-1, sets + 1))];
        int[] allRows = [.. Enumerable.Range(0, firsts.Length)];
        int[] allSets = [.. Enumerable.Range(0, sets)];
        double[] ofRows = Array.ConvertAll(allRows, _ => (double)random.Next(1_000_000));
        double[] ofSets = Array.ConvertAll(allSets, _ => (double)random.Next(1_000_000));
        bool IsIn(int row, int set) => firsts[row] <= set && set <= lasts[row];

        var intervals = new RiskIntervals(firsts, lasts, sets);

        Assert.Equal(allSets.Select(set => allRows.Where(row => IsIn(row, set)).Sum(row => ofRows[row])), intervals.TotalsOfSets(ofRows));
        Assert.Equal(allRows.Select(row => allSets.Where(set => IsIn(row, set)).Sum(set => ofSets[set])), intervals.TotalsOfRows(ofSets));
    }
}
