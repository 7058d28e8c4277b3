using DemoFl.Analytics;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Learning.Tests.Subjects;

/// <summary>The steps of a curve that compare all of a site's scores with each other.</summary>
public sealed class ScoreMemoryTests
{
    private const int Examples = 1 << 16;

    private static readonly RowExpression Score = new(FieldType.Number, _ => double.NaN) { Name = "score", Key = "score" };

    [Fact]
    public void Varying_EquallyFrequentValues_LeavesOutTheEarliest()
    {
        var cellOf = Tabulation.Of().Varying(Score).Classify(RowsOf([9, 5, 7, 2, double.NaN, 2, 7, 5]));

        Assert.Equal([0, -1, 0, 0, -1, 0, 0, -1], Enumerable.Range(0, 8).Select(cellOf));
    }

    [Fact]
    public void Varying_DistinctScores_NeedsNoHashTable()
    {
        var rows = RowsOf([.. Enumerable.Range(0, Examples).Select(row => Math.Sin(row))]);
        var varying = Tabulation.Of().Varying(Score);
        long before = GC.GetAllocatedBytesForCurrentThread();

        varying.Classify(rows);

        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / Examples, 0, 48);
    }

    private static StudyRows RowsOf(double[] scores)
    {
        var table = OwnerTable.Of(scores.Length, [], salt: 0);
        return new StudyRows(table, table.All, missing: 0, new CountNoise(OwnerBook.Transient().Key)) { Supplier = _ => scores };
    }
}
