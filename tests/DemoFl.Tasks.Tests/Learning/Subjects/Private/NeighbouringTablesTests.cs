using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Learning.Tests.Subjects.Private;

/// <summary>From the file to the answer: tables that differ in one row differ only within the sensitivity.</summary>
public sealed class NeighbouringTablesTests : InMemoryFolderTests
{
    private const int Rows = 200;
    private static readonly NoiseTerms Terms = new(1, Rounds: 2, Clip: 0.5, PrivacyUnit.Record) { Middles = 1 };

    [Theory]
    [InlineData("10,c,yes")]
    [InlineData("3,a,")]
    [InlineData(",a,no")]
    [InlineData("3,a,perhaps")]
    [InlineData("1e300,a,no")]
    [InlineData("-77,a,yes")]
    [InlineData("high,a,no")]
    [InlineData("\"1,234\",a,no")]
    [InlineData("3,unlisted,no")]
    public void Answer_OneRowReplaced_HasTheSameCountAndMovesWithinTheSensitivity(string row)
    {
        foreach (string target in new[] { "sick", "dose" })
        {
            foreach (var (one, other) in Answers("7,b,no", target).Zip(Answers(row, target)))
            {
                Assert.Equal(one[^1], other[^1]);
                Assert.InRange(Math.Sqrt(one.Zip(other, (a, b) => Math.Pow(a - b, 2)).Sum()), 1, GaussianRounds.Sensitivity);
            }
        }
    }

    [Fact]
    public void Answer_ValueOutOfBounds_IsThatOfTheBound() => Assert.Equal(Answers("10,a,no", "sick"), Answers("998.5,a,no", "sick"));

    [Fact]
    public void Answer_SchemaThatNoRowFits_HasTheSameRowCountAndNoGradient()
    {
        long[] probed = Answers("7,b,no", "sick", classes: """ "maybe", "never" """)[1];
        Assert.Equal(Answers("7,b,no", "sick")[1][^1], probed[^1]);
        Assert.All(probed[..^1], value => Assert.Equal(0, value));
    }

    [Fact]
    public void Load_ColumnMissing_IsStillRefused() =>
        Assert.Contains(
            "no column 'sick'",
            Assert.Throws<MisfitException>(() => Answers("7,b,no", "sick", last: "x")).Message,
            StringComparison.Ordinal
        );

    /// <summary>A party's answers to a centring round and a gradient round. The given row is one of its training rows.</summary>
    private long[][] Answers(string row, string target, string classes = """ "no", "yes" """, string last = "sick")
    {
        string schema = $$$"""
            {"target": "{{{target}}}", "fields": [
              {"name": "dose", "type": "number", "constraints": {"minimum": 0, "maximum": 10}},
              {"name": "ward", "type": "string", "categories": ["a", "b", "c"]},
              {"name": "sick", "type": "string", "categories": [{{{classes}}}]}]}
            """;
        string[] lines = [.. Enumerable.Range(0, Rows).Select(i => $"{i % 11},{"ab"[i % 2]},{(i % 3 == 0 ? "yes" : "no")}")];
        lines[HoldOut.Deal(Rows, 0.2, 1).Train[0]] = row;
        var task = new TableTask(TableSchema.Read(Folder.Write("schema.json", schema)));
        string table = Folder.Write("t.csv", $"dose,ward,{last}\n{string.Join('\n', lines)}\n");
        var data = Learning.Datasets.Load(table, task, new DatasetLimits { ForPrivacy = true });
        var model = task.Build(Learning.Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        PublicBounds.Apply(task, model, parameters);
        var rounds = new PrivateRounds(model, Terms);
        long[][] answers = [new long[rounds.Length], new long[rounds.Length]];
        rounds.AddTo(new Round(1), parameters, data.Train, answers[0], default);
        rounds.AddTo(new Round(2), parameters, data.Train, answers[1], default);
        return answers;
    }
}
