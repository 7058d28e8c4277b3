using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class JobCurvesTests
{
    [Fact]
    public void Of_ValidationBeforeTraining_BelongsToThePreviousRound()
    {
        var report = new RunReport
        {
            Rounds =
            [
                new() { Round = 1, Stage = "means" },
                new()
                {
                    Round = 3,
                    IsValidation = true,
                    TrainingLoss = 9,
                },
                new()
                {
                    Round = 5,
                    IsValidation = true,
                    TrainingLoss = 7,
                },
            ],
            Evaluations = [new(6, 2, 3, 100, 4, null, new Dictionary<string, double> { ["auc"] = 1 })],
        };
        Assert.Equal(
            ["validation loss 0:9 1:7 2:4", "validation auc 2:1"],
            JobCurves.Of(report).Select(c => $"{c.Name} {string.Join(' ', c.Points.Select(p => $"{p[0]}:{p[1]}"))}")
        );
    }

    [Fact]
    public void Of_LongRun_IsThinnedAndKeepsBothEnds()
    {
        var report = new RunReport { Rounds = [.. Enumerable.Range(1, 5000).Select(i => new ReportedRound { Loss = i })] };
        var points = Assert.Single(JobCurves.Of(report)).Points;
        Assert.InRange(points.Count, JobCurves.MaxPoints / 2, JobCurves.MaxPoints + 1);
        Assert.Equal((1.0, 5000.0), (points[0][1], points[^1][1]));
    }
}
