using System.Text.Json.Nodes;

namespace DemoFl.Analytics.Studies;

/// <summary>Presents survival curves: every interval for programs, a few times for people.</summary>
internal sealed class SurvivalLayout(Study study, SurvivalOutcome outcome, SurvivalCurve[] curves, double[] grid)
{
    public TaskResult ToResult(long[] events, TestResult? test)
    {
        var points = curves.SelectMany(curve => curve.Points, (curve, point) => (curve.Group, At: point)).ToArray();
        var all = new ResultTable(
            "survival",
            "Survival",
            ["group", "time", "at risk", "events", "censored", "survival", "std. error", "low", "high"],
            [
                .. points.Select(p =>
                    new object?[]
                    {
                        p.Group,
                        p.At.Time,
                        p.At.AtRisk,
                        p.At.Events,
                        p.At.Censored,
                        p.At.Survival,
                        p.At.Error,
                        p.At.Low,
                        p.At.High,
                    }
                ),
            ]
        );
        double[] ticks = Ticks();
        var printed =
            from p in points
            where p.At.Time > 0 && (study.IsStrict || ticks.Contains(p.At.Time))
            select new object?[]
            {
                p.Group,
                p.At.Time,
                p.At.AtRisk,
                $"{p.At.Survival:0.000}",
                $"{p.At.Error:0.0000}",
                $"{p.At.Low:0.000} to {p.At.High:0.000}",
            };
        var groups = new ResultTable(
            "groups",
            "Groups",
            ["group", "n", "events", "median"],
            [.. curves.Zip(events, (c, n) => new object?[] { c.Group, c.Points[0].AtRisk, n, c.Median })]
        );
        string[] notes =
        [
            .. test is null ? [] : (string[])[$"{test with { Name = "Log-rank test, stratified by site" }}"],
            $"Events: {BinaryOutcome.EventOf(outcome.Event)}. A median is the end of its interval, or blank if the curve ends earlier.",
            $"Actuarial estimate in steps of {ResultTable.TextOf(grid[0])}, with Greenwood errors and log-log intervals.",
            study.IsStrict
                ? $"Intervals are merged to at least {study.MinRows} events, and a curve ends while more than that are still to come."
                : $"A curve ends before fewer than {study.MinRows} are at risk.",
        ];
        return new TaskResult(
            $"Kaplan-Meier: {study.State.Question.Formula}",
            [all, groups, new("tests", "Tests", TestResult.Columns, test is null ? [] : [test.Cells])]
        )
        {
            Shown = [groups, all with { Columns = ["group", "time", "at risk", "survival", "std. error", "95 % CI"], Rows = [.. printed] }],
            Notes = notes,
            Details = new JsonObject
            {
                ["formula"] = study.State.Question.Formula,
                ["events"] = events.Sum(),
                ["step"] = grid[0],
            },
            Figure = SurvivalPlot.Of(curves, ticks, outcome.Time.Name),
        };
    }

    /// <summary>Four to eight evenly spaced grid times with the fewest significant digits, such as whole years on a monthly grid.</summary>
    private double[] Ticks()
    {
        double[] covered = [0, .. grid.TakeWhile(time => time <= curves.Max(curve => curve.Points[^1].Time))];
        int shortest = 1 + ((covered.Length - 1) / 9);
        int stride = Enumerable
            .Range(shortest, shortest + 1)
            .Where(n => n <= grid.Length)
            .MinBy(n => $"{grid[n - 1]}".Trim('0', '.').Length);
        return [.. covered.Where((_, i) => i % stride == 0)];
    }
}
