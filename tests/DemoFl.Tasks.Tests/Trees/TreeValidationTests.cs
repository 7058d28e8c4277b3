using System.Text;
using DemoFl.Learning;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Summed metrics against their definitions on the pooled rows.</summary>
public sealed class TreeValidationTests : FolderTests
{
    private const int MinRows = 10;

    [Theory]
    [InlineData(1e-20, 0)]
    [InlineData(0.002, 50)]
    [InlineData(1e20, -1e24)]
    public void Regression_AtAnyScaleAndOffset_HasThePooledErrors(double scale, double offset)
    {
        var random = new Random(1);
        var progress = ProgressOf("""{"name": "y", "type": "number"}""");
        (float Prediction, float Target)[] rows = [.. Enumerable.Range(0, 300).Select(i => (Near(i), Near(i)))];
        var sums = new ErrorSums(Math.Abs(offset) + (400 * scale));
        var metrics = sums.Read(Add(rows.Chunk(70).Select(sums.Measure)));

        double mean = rows.Average(r => (double)r.Target),
            squared = rows.Average(r => Math.Pow((double)r.Prediction - r.Target, 2));
        Assert.Equal(1, metrics.Rmse / Math.Sqrt(squared), 1e-9);
        Assert.Equal(1, metrics.Mae / rows.Average(r => Math.Abs((double)r.Prediction - r.Target)), 1e-9);
        Assert.Equal(1 - (squared / rows.Average(r => Math.Pow(r.Target - mean, 2))), metrics.R2, 1e-9);
        Assert.Equal(1, new TreeValidation(progress).Read(new TreeValidation(progress).Measure([new([50.5f], 49.5f)])).Loss);

        float Near(int row) => (float)(offset + (scale * (row + (50 * random.NextDouble()))));
    }

    [Fact]
    public void Classification_WithClassWeights_HasTheWeightedLoss()
    {
        var progress = ProgressOf("""{"name": "y", "type": "boolean"}""", 1, 9);
        var quality = new TreeValidation(progress).Read(Add([Measure(0), Measure(1)]));
        Assert.Equal(Math.Log(1 + Math.Exp(-2)) + (0.9 * 2), quality.Loss, 1e-6);
        Assert.Equal(0.5, quality.Accuracy);

        long[] Measure(int label) => new TreeValidation(progress).Measure([new([-2f], label)]);
    }

    /// <summary>Margins are a centre plus a spread times one of some steps; few steps give large ties.</summary>
    [Theory]
    [InlineData(2, 0, 3, 100_000, 0.5, 0.003)]
    [InlineData(2, -12, 0.001, 100_000, 0.02, 0.005)]
    [InlineData(2, -5, 0.01, 8, 0.02, 0)]
    [InlineData(2, 0, 0, 1, 0.5, 0)]
    [InlineData(3, 0, 0.1, 100_000, 0.5, 0.005)]
    public void Ranking_OfAnyScores_IsWithinItsBoundOfTheAuc(int classes, double centre, double spread, int steps, double rate, double most)
    {
        var random = new Random(2);
        var objective = new Objective(classes);
        var rows = Enumerable.Range(0, 3_000).Select(_ => Draw()).ToArray();
        var ranking = new ScoreRanking(1, [.. Enumerable.Repeat(ScoreCells.Coarsest, TreeLoss.OutputsOf(objective))]);
        int rounds = 0;
        for (; !ranking.IsDone; rounds++)
        {
            long[] sum = Add(rows.Chunk(700).Select(party => ranking.Measure(objective, party)));
            if (ranking.Bins.IsEmpty)
            {
                Assert.Equal(sum, ranking.Measure(objective, rows.Select(row => row with { Target = 0 })));
            }
            else
            {
                Assert.Equal((2 * ranking.Bins.Length) + 1, sum.Length);
                var ranks = rows.CountBy(row => ranking.Bins[^1].DoubledRankOf(TreeLoss.Predict(objective, row.Margins)[^1]));
                Assert.All(ranks, bin => Assert.True(bin.Value >= MinRows));
            }

            ranking = ranking.After(sum, MinRows);
        }

        var predicted = rows.Select(row => (TreeLoss.Predict(objective, row.Margins), (int)row.Target)).ToArray();
        Assert.InRange(rounds, 2, ScoreRanking.MostRounds);
        Assert.InRange(ranking.Error, 0, most);
        Assert.Equal(AucOf(predicted), ranking.Auc, ranking.Error + 1e-12);

        HeldOutRow Draw()
        {
            double[] risks = [.. Enumerable.Range(0, TreeLoss.OutputsOf(objective)).Select(_ => (random.Next(steps) + 0.5) / steps)];
            int label = random.NextDouble() < 2 * rate * risks[^1] ? classes - 1 : random.Next(classes - 1);
            return new([.. risks.Select(risk => (float)(centre + (spread * risk)))], label);
        }
    }

    /// <summary>The owners restart in every round, so that they too depend on the log alone.</summary>
    [Fact]
    public async Task Run_ThatStopsEarly_RanksWithTheModelThatItKeeps()
    {
        var settings = new TreeSettings
        {
            Rounds = 50,
            Depth = 5,
            LearningRate = 1,
            MinRows = 1,
            HeldOut = 0.3,
            Patience = 2,
        };
        var play = new TreeOwners(Folder, Patients.Sick, settings);
        string[] lines = Patients.Lines(Patients.Sick, 600);
        play.Join("a", lines[..300]);
        play.Join("b", lines[300..]);
        var stopped = TreeState.Of(await play.RunAsync()).Progress;
        Assert.InRange(stopped.BestRound, 1, stopped.Round - 2);

        var shorter = new TreeOwners(Folder, Patients.Sick, settings with { Rounds = stopped.BestRound });
        shorter.Join("a", lines[..300]);
        shorter.Join("b", lines[300..]);
        shorter.Between = state =>
        {
            shorter.Restart(0);
            return new SubjectState(state.Content.ToArray());
        };
        var progress = TreeState.Of(await shorter.RunAsync()).Progress;
        Assert.InRange(progress.Ranking!.Auc, 0.6, 1);
        Assert.Equal(progress.Ranking.Auc, stopped.Ranking!.Auc);
        Assert.Matches($@"\(AUC 0\.\d+ ± [\d.]+ after {stopped.BestRound},", TreePlots.Report(stopped).Plot!.Title);
    }

    private static double AucOf((float[] Probabilities, int Label)[] rows) =>
        Enumerable
            .Range(0, rows[0].Probabilities.Length)
            .Skip(rows[0].Probabilities.Length == 2 ? 1 : 0)
            .Average(label =>
            {
                var scores = rows.ToLookup(row => row.Label == label, row => row.Probabilities[label]);
                return scores[true].Average(own => scores[false].Average(other => (own.CompareTo(other) + 1) / 2.0));
            });

    private static long[] Add(IEnumerable<long[]> answers) => answers.Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]);

    private static TreeProgress ProgressOf(string target, params float[] weights)
    {
        string schema = $$"""{"fields": [{"name": "x", "type": "number"}, {{target}}], "target": "y"}""";
        var task = new TableTask(TableSchema.Parse(Encoding.UTF8.GetBytes(schema)), classWeights: [.. weights]);
        return TreeState.Of(TreeRun.Begin(task, new TreeSettings())).Progress;
    }
}
