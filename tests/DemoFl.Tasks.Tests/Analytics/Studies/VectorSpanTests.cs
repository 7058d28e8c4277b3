using DemoFl.Analytics.Disclosure;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A linear test that extends the last one's span finds the same as one that computes everything.</summary>
public sealed class VectorSpanTests
{
    private const int Rows = 300;

    private static readonly string Schema = new TableSchema([new("y", FieldType.Number), new("x", FieldType.Number)]).ToJson();

    private readonly double[] _x = [.. Enumerable.Range(0, Rows).Select(row => (double)row)];
    private readonly RecentSpans _recent = new();

    [Fact]
    public void Test_AfterUnansweredQuestionsAndAChangedTable_IsolatesTheSameRows()
    {
        Assert.Empty(Isolated(null, "x < 270"));
        Assert.Equal([270], Isolated(null, "x < 270", "x > 270"));
        Assert.Empty(Isolated(null, "x < 270", "x > 100"));
        Assert.Equal([100], Isolated(null, "x < 270", "x > 100", "x < 100"));

        Array.Reverse(_x);

        Assert.Equal([Rows - 101], Isolated(null, "x < 270", "x > 100", "x < 100"));
    }

    [Fact]
    public void Of_TheSameVectorsAgain_ComputesNothing()
    {
        var first = _recent.Of(VectorsOf([null, "x < 270"]), [0], default);

        Assert.Same(first, _recent.Of(VectorsOf([null, "x < 270"]), [0], default));
    }

    private WeightVectors VectorsOf(string?[] filters)
    {
        var questions = Array.ConvertAll(filters, filter => new QuestionWeights("mean", Schema, [new(["y"], [], [0])])
        {
            Where = filter,
            Columns = new() { [0] = "y", [1] = "x" },
        });
        return new WeightVectors(questions, Rows, (_, _) => _ => _x);
    }

    /// <summary>The rows that the last filter isolates.</summary>
    private int[] Isolated(params string?[] filters)
    {
        var test = new LinearTest(VectorsOf(filters), filters.Length - 1, persons: null, _recent, default);
        return [.. test.Combined().Select(exposure => exposure.Row!.Value).Distinct()];
    }
}
