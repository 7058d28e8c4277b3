using System.Text.Json.Nodes;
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

        RequireAllTimes(study, grid, time, key: "hazard-ratio");
    }

    /// <exception cref="StudyRefusal">Some times lie between those of the grid, which this key does not allow.</exception>
    public static void RequireAllTimes(Study study, TimeGrid grid, RowExpression time, string key)
    {
        if (!grid.HoldsAllTimes)
        {
            string cause = study.State.Question.Step is { } step
                ? $"the step {step} misses some or is too fine; leave step out"
                : $"'{time.Name}' has too many digits for one; round it, as in {Rounded(time, grid)}";
            throw new StudyRefusal($"{key} needs a grid that holds every time, and {cause}");
        }
    }

    /// <summary>Each compared group's coefficient and error, from curves on the whole grid; empty if there is no estimate.</summary>
    public double[] FitOrNone(SurvivalCurve[] curves)
    {
        try
        {
            double[] fit = Fit(curves);
            return Array.TrueForAll(fit, double.IsFinite) ? fit : [];
        }
        catch (StudyRefusal)
        {
            return [];
        }
    }

    /// <param name="result">The curves' result.</param>
    /// <param name="curves">Its curves.</param>
    /// <param name="pooledFit">If they are pooled, the result of <see cref="FitOrNone"/>; otherwise null.</param>
    /// <param name="plot">Draws them.</param>
    /// <param name="test">The log-rank test, if any.</param>
    public async Task<TaskResult> AddAsync(
        TaskResult result,
        SurvivalCurve[] curves,
        double[]? pooledFit,
        SurvivalPlot plot,
        TestResult? test
    )
    {
        string ofSites = await CountSitesAsync(result.Details);
        int first = ReferenceIndex();
        int[] compared = ComparedWith(first);
        double[] fit = pooledFit ?? Fit(curves);
        if (fit is [])
        {
            throw new StudyRefusal("a group has too few events for a hazard ratio; merge groups, or leave hazard-ratio out");
        }

        Coefficient[] estimates = [.. compared.Zip(fit.Chunk(2), CoefficientOf)];
        var table = new ResultTable(
            "coefficients",
            $"Hazard ratio against {study.Labels.Of(by, first)}",
            ["term", "coefficient", "std. error", "statistic", "p", "low", "high", Ratio, "ratio low", "ratio high"],
            Array.ConvertAll(estimates, CellsOf)
        );
        var printed = table with { Columns = ["group", Ratio, "95 % CI", "p"], Rows = [.. compared.Zip(estimates, PrintedCellsOf)] };

        // The end is a person's time, which pooled curves do not show.
        double? end = pooledFit is null ? EndOf(curves) : null;
        string until = end is null ? $"once fewer than {study.MinRows} of a group were at risk" : $"at {ResultTable.TextOf(end)}";
        string ofEnd = end is null ? "" : $", where the first curve ends ({EventsOf(curves).Sum():N0} events)";
        result.Details["hazardRatioUntil"] = end;
        string method =
            "Hazard ratios came from an unstratified Cox model with Efron's method for ties and robust errors, "
            + $"with follow-up censored {until}";
        return result with
        {
            Tables = [.. result.Tables, table],
            Shown = [.. result.ShownTables, printed],
            Methods = [.. result.Methods, method],
            Figure = plot.OfSurvival([
                .. compared.Zip(estimates, (group, c) => FindingOf(group, first, c)),
                .. SurvivalLayout.FindingOf(study, test),
            ]),
            Notes = [$"{method}{ofEnd}.", ofSites, .. result.Notes],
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

    private static int CommonPoints(SurvivalCurve[] curves) => curves.Min(curve => curve.Points.Count);

    private static double EndOf(SurvivalCurve[] curves) => curves[0].Points[CommonPoints(curves) - 1].Time;

    private static long[] EventsOf(SurvivalCurve[] curves) =>
        Array.ConvertAll(curves, curve => curve.Points.Take(CommonPoints(curves)).Sum(point => point.Exits.EventsAtEnd));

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

    private int[] ComparedWith(int first) => [.. Enumerable.Range(0, by.Levels.Length).Where(group => group != first)];

    private string TermOf(int group) => $"{by.Name}[T.{by.Levels[group]}]";

    private Coefficient CoefficientOf(int group, double[] fit) => Coefficient.Of(TermOf(group), fit[0], fit[1], StudentDistribution.Normal);

    private double[] Fit(SurvivalCurve[] curves)
    {
        int first = ReferenceIndex();
        int[] compared = ComparedWith(first);
        if (Array.IndexOf(EventsOf(curves), 0L) is >= 0 and int empty)
        {
            throw new StudyRefusal(
                $"the group '{by.Levels[empty]}' has no event until the first curve ends at {ResultTable.TextOf(EndOf(curves))}, so there "
                    + "is no hazard ratio; merge groups, or leave hazard-ratio out"
            );
        }

        var model = new GroupedCox([.. compared.Prepend(first).Select(group => curves[group])], CommonPoints(curves));
        var fit = new NewtonFit(Array.ConvertAll(compared, group => by with { Name = TermOf(group) }), new double[compared.Length]);
        while (fit.Covariance is null)
        {
            fit.Step(fit.Steps < NewtonFit.MaxSteps ? model.SumsAt(fit.Coefficients) : throw fit.Divergence);
        }

        var bread = CreateMatrix.DenseOfRowArrays(fit.Covariance);
        var robust = bread * CreateMatrix.DenseOfRowArrays(model.ResidualProducts(fit.Coefficients)) * bread;
        return [.. fit.Coefficients.SelectMany((value, i) => new[] { value, Math.Sqrt(robust[i, i]) })];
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
