using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>The unstratified hazard ratios between the groups of exact curves. They need no sum beyond those of the curves.</summary>
/// <param name="study">The question.</param>
/// <param name="by">The groups.</param>
/// <param name="reference">The category that the formula names as the reference, or null.</param>
internal sealed class CurveHazardRatio(Study study, RowExpression by, string? reference)
{
    private const string Ratio = "hazard ratio";

    /// <exception cref="StudyRefusal">The curves on this grid will not determine the estimate or its error.</exception>
    public static void Require(Study study, TimeGrid grid, RowExpression time)
    {
        if (study.Counts.HasRepeats)
        {
            throw new StudyRefusal("hazard-ratio needs one row for each person, and some have several; keep one with a filter");
        }

        if (!grid.HoldsAllTimes)
        {
            string cause = study.State.Question.Step is { } step
                ? $"the step {step} misses some or is too fine; leave step out"
                : $"'{time.Name}' has too many digits for one; round it, as in {Rounded(time, grid)}";
            throw new StudyRefusal($"hazard-ratio needs a grid that holds every time, and {cause}");
        }
    }

    public async Task<TaskResult> AddAsync(TaskResult result, SurvivalCurve[] curves, SurvivalPlot plot, TestResult? test)
    {
        string ofSites = await CountSitesAsync(result.Details);
        int first = ReferenceIndex();
        int[] compared = [.. Enumerable.Range(0, curves.Length).Where(group => group != first)];
        int points = curves.Min(curve => curve.Points.Count);
        double end = curves[0].Points[points - 1].Time;
        long[] events = Array.ConvertAll(curves, curve => curve.Points.Take(points).Sum(point => point.Exits.EventsAtEnd));
        if (Array.IndexOf(events, 0L) is >= 0 and int empty)
        {
            throw new StudyRefusal(
                $"the group '{by.Levels[empty]}' has no event until the first curve ends at {ResultTable.TextOf(end)}, so there is no "
                    + "hazard ratio; merge groups, or leave hazard-ratio out"
            );
        }

        var estimates = Fit(new GroupedCox([.. compared.Prepend(first).Select(group => curves[group])], points), compared);
        var table = new ResultTable(
            "coefficients",
            $"Hazard ratio against {study.Labels.Of(by, first)}",
            ["term", "coefficient", "std. error", "statistic", "p", "low", "high", Ratio, "ratio low", "ratio high"],
            Array.ConvertAll(estimates, CellsOf)
        );
        var printed = table with { Columns = ["group", Ratio, "95 % CI", "p"], Rows = [.. compared.Zip(estimates, PrintedCellsOf)] };
        result.Details["hazardRatioUntil"] = end;
        string method =
            "Hazard ratios came from an unstratified Cox model with Efron's method for ties and robust errors, "
            + $"with follow-up censored at {ResultTable.TextOf(end)}";
        return result with
        {
            Tables = [.. result.Tables, table],
            Shown = [.. result.ShownTables, printed],
            Methods = [.. result.Methods, method],
            Figure = plot.OfSurvival([
                .. compared.Zip(estimates, (group, c) => FindingOf(group, first, c)),
                .. SurvivalLayout.FindingOf(test),
            ]),
            Notes = [$"{method}, where the first curve ends ({events.Sum():N0} events).", ofSites, .. result.Notes],
        };
    }

    /// <summary>An expression that cuts the times to the power of ten below the grid's round step.</summary>
    private static string Rounded(RowExpression time, TimeGrid grid)
    {
        int decimals = (int)Math.Clamp(-Math.Floor(Math.Log10(grid.Step)), -3, 3);
        string power = $"1{new string('0', Math.Abs(decimals))}";
        string operand = time.Column is null ? $"({time.Name})" : time.Name;
        return decimals switch
        {
            0 => $"floor({time.Name})",
            > 0 => $"floor({power} * {operand}) / {power}",
            _ => $"floor({operand} / {power}) * {power}",
        };
    }

    private static object?[] CellsOf(Coefficient c)
    {
        object?[] ratios = [Math.Exp(c.Value), Math.Exp(c.Low), Math.Exp(c.High)];
        return [c.Name, c.Value, c.Error, c.Statistic, c.Probability, c.Low, c.High, .. ratios];
    }

    private static string RatioOf(double coefficient) => NumberText.Of(Math.Exp(coefficient));

    private object?[] PrintedCellsOf(int group, Coefficient c) =>
        [study.Labels.Of(by, group), RatioOf(c.Value), $"{RatioOf(c.Low)} to {RatioOf(c.High)}", TestResult.TextOf(c.Probability)];

    private string FindingOf(int group, int first, Coefficient c)
    {
        string ratio = study.Analysis.Propensity is null ? "Hazard ratio" : "Weighted hazard ratio";
        return $"{ratio}, {study.FigureLabels.Of(by, group)} against {study.FigureLabels.Of(by, first)}: "
            + $"{Text(c.Value)} (95 % CI {Text(c.Low)} to {Text(c.High)}), {TestResult.StatementOf(c.Probability)}";

        static string Text(double coefficient) => NumberText.Of(Math.Exp(coefficient), 3);
    }

    private int ReferenceIndex()
    {
        int index = reference is null ? 0 : by.Levels.IndexOf(study.Labels.MergedInto(by, reference) ?? reference);
        return index >= 0 ? index : throw new StudyRefusal($"the reference '{reference}' of '{by.Name}' has no rows; choose another");
    }

    private Coefficient[] Fit(GroupedCox model, int[] compared)
    {
        var fit = new NewtonFit(
            Array.ConvertAll(compared, g => by with { Name = $"{by.Name}[T.{by.Levels[g]}]" }),
            new double[compared.Length]
        );
        while (fit.Covariance is null)
        {
            fit.Step(fit.Steps < NewtonFit.MaxSteps ? model.SumsAt(fit.Coefficients) : throw fit.Divergence);
        }

        var bread = CreateMatrix.DenseOfRowArrays(fit.Covariance);
        var robust = bread * CreateMatrix.DenseOfRowArrays(model.ResidualProducts(fit.Coefficients)) * bread;
        return
        [
            .. fit.Columns.Select(
                (c, i) => Coefficient.Of(c.Name, fit.Coefficients[i], Math.Sqrt(robust[i, i]), StudentDistribution.Normal)
            ),
        ];
    }

    /// <summary>Adds the number of sites of each group to the details, and returns a note on them.</summary>
    private async Task<string> CountSitesAsync(JsonObject details)
    {
        var round = new StudyRound.Counts(by.Levels.Length, IsExact: true, rows =>
            by.Levels.Select((_, g) => rows[by].Contains(g) ? 1L : 0)
        );
        double[] counts = await study.Sums.AskAsync(round);
        var sites = by.Levels.Zip(counts, (group, count) => (Group: group, Count: (long)count)).ToArray();
        details["sitesOfGroups"] = new JsonObject(sites.Select(of => KeyValuePair.Create(of.Group, (JsonNode?)of.Count)));
        string caution = Array.TrueForAll(sites, of => of.Count == study.Counts.Sites)
            ? ""
            : " Differences between sites count as the groups' effect.";
        return $"Sites with rows: {string.Join(", ", sites.Select(of => $"{of.Count} for {of.Group}"))}.{caution}";
    }
}
