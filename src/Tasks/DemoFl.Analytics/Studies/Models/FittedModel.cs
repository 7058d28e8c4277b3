using System.Text.Json.Nodes;
using DemoFl.Analytics.BySite;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A converged regression, and its presentation.</summary>
/// <param name="Study">The question.</param>
/// <param name="Design">The columns.</param>
/// <param name="Fit">The whole model.</param>
/// <param name="Covariance">Of the coefficients of the fit's columns, up to <see cref="Dispersion"/>.</param>
/// <param name="Reduced">The null model, then the models without one term.</param>
internal sealed record FittedModel(
    Study Study,
    DesignMatrix Design,
    NewtonFit Fit,
    double[][] Covariance,
    (string Term, NewtonFit Fit)[] Reduced
)
{
    /// <summary>The name of the table of the coefficients' covariances.</summary>
    public const string CovarianceTable = "covariance";

    /// <summary>See <see cref="FormulaModel.Family"/>.</summary>
    public string Family { get; init; } = FormulaModel.Cox;

    /// <summary>The outcome or event, as it is modelled.</summary>
    public RowExpression Outcome { get; init; } = RowExpression.One;

    /// <summary>Fits the same design on several subsets of each site's rows, given their number and a function that selects one.</summary>
    public required Func<int, Func<StudyRows, int, StudyRows>, Task<NewtonFit[]>> RefitAsync { get; init; }

    /// <summary>A site's sums for any fit of the design's columns.</summary>
    public required ModelAnalysis.ModelSums SumsOf { get; init; }

    /// <summary>Whether the outcomes of a stratum's rows can inform a slope.</summary>
    public required Func<StudyRows, int[], bool> IsInformative { get; init; }

    /// <summary>The intercept from which a fit starts.</summary>
    public double FirstIntercept { get; init; }

    /// <summary>False if the covariance matrix would show a small cell.</summary>
    public bool ShowsCovariance { get; init; }

    /// <summary>The name of an exponentiated coefficient, such as "odds ratio"; null for a linear model.</summary>
    public string? Ratio { get; init; }

    /// <summary>The factor of the covariance: a linear model's residual variance.</summary>
    public double Dispersion { get; init; } = 1;

    /// <summary>A linear model's residual degrees of freedom, for t and F tests; null for large-sample tests.</summary>
    public long? Freedom { get; init; }

    /// <summary>Converts a deviance to minus twice the log-likelihood.</summary>
    public Func<double, double> Criterion { get; init; } = deviance => deviance;

    /// <summary>False for a quasi-likelihood, and after pooling.</summary>
    public bool HasLikelihood { get; init; } = true;

    /// <summary>The periods of the effects that change over time; null if none does.</summary>
    public FollowUpPeriods? Periods { get; init; }

    /// <summary>A Cox model's standardised risks, if the question asks for them.</summary>
    public RiskEstimates? Risks { get; init; }

    /// <summary>The fits of all imputations, which then give the estimates and tests; otherwise null.</summary>
    public RubinPool? Pool { get; init; }

    /// <summary>The kind of model, as <see cref="ToFindings"/> was given it.</summary>
    public string Title { get; private init; } = "";

    /// <summary>The event that the model is about, such as "status = dead"; null for a numeric outcome.</summary>
    public string? Event { get; init; }

    /// <summary>The rows with the event; null for a numeric outcome, and if the sums have only their weight.</summary>
    public long? Events { get; init; }

    public bool IsRobust { get; init; }

    /// <summary>Whether terms are tested by <see cref="Reduced"/>; otherwise by <see cref="Covariance"/>.</summary>
    public bool HasLikelihoodTests { get; init; }

    /// <summary>Tables whose second column is a statistic, and whose last is its p-value.</summary>
    public ResultTable[] FurtherTests { get; init; } = [];

    /// <summary>Notes on the method.</summary>
    public string[] Remarks { get; init; } = [];

    /// <summary>The coefficients of the fit's columns.</summary>
    public double[] Estimates => Pool?.Estimates ?? Fit.Basis?.Original(Fit.Coefficients) ?? Fit.Coefficients;

    /// <summary>The sentences on how the model was fitted, for <see cref="TaskResult.Methods"/>.</summary>
    public string[] Methods { get; init; } = [];

    public ModelFormula Formula => ((ModelAnalysis)Study.Analysis).Formula;

    private StudyQuestion Question => Study.State.Question;

    public StudyFindings ToFindings(string title, JsonObject details, params string[] notes)
    {
        var all = Coefficients();
        string[] ratios = Ratio is null ? [] : [Ratio, "ratio low", "ratio high"];
        string[] columns = ["term", "coefficient", "std. error", "statistic", "p", "low", "high", .. ratios];
        var coefficients = new ResultTable("coefficients", "Coefficients", columns, Array.ConvertAll(all, CoefficientRow));
        ModelLine[] lines = [.. Design.LinesOf(Study.Labels)];
        var printed = coefficients with
        {
            Columns = ["term", "coefficient", "std. error", .. ratios.Take(1), "95 % CI", "p"],
            Rows = Array.ConvertAll(lines, line => (object?[])[line.Label, .. CellsOf(line, all)]),
        };
        ResultTable[] tests = HasLikelihoodTests ? [.. Tests()] : [WaldTests()];
        ResultTable[] further = [.. FurtherTests, .. Periods is null ? [] : (ResultTable[])[Periods.TestsOf(this)]];
        details["formula"] = Question.Formula;
        details["robust"] = IsRobust;
        details["outcomeEvent"] = Event;
        details["logLikelihood"] = HasLikelihood ? JsonOutput.Number(Criterion(Fit.Deviance) / -2) : null;
        ResultTable[] robust =
            IsRobust && HasLikelihoodTests ? [WaldTests() with { Name = "robust-tests", Title = "Robust Wald tests" }] : [];
        ResultTable[] covariance = ShowsCovariance ? [CovarianceOf(all)] : [];
        string formula = $"{Question.Formula}{(Event is null ? "" : $" (event: {Event})")}";
        string subject = Family == FormulaModel.Cox ? title : $"{title} of {Study.Labels.InWords(Outcome)}";
        string predictors = Prose.List(Formula.Variables.Select(Study.Labels.InWords).Distinct(), limit: 3);
        ResultTable[] testsToShow = [tests[^1], .. robust, .. further];
        var result = new TaskResult($"{title}: {formula}", [coefficients, .. tests, .. further, .. covariance, .. robust])
        {
            Heading = predictors is "" ? subject : $"{subject} on {predictors}",
            Subheading = formula,
            Methods = [.. Methods, .. StudyMethods.OfInference(this)],
            Shown = [printed, .. testsToShow.Where(table => table.Rows.Count > 0).Select(Printed)],
            Details = details,
            Notes = [.. notes, .. Remarks, .. Notes(all)],
            Figure = ModelForest.Of(this, all, robust.LastOrDefault() ?? tests[^1]),

            // A prediction would need a time.
            Model = Periods is null ? ToFile() : "",
        };
        var effect = ExposureEffect.Of(this, lines, all);
        bool isPlain = Formula.Groups.Random is null && Pool is null && GlmVariant.Find(Family) is null or { IsPlain: true };
        return new StudyFindings(Study, Risks?.AddTo(result, Study) ?? result)
        {
            Exposure = effect,
            BySite = effect is not null && isPlain ? new SiteEstimates(this, effect).ToAnalysis() : null,
            Fitted = this with { Title = title },
        };
    }

    /// <summary>The JSON of the <see cref="FormulaModel"/>.</summary>
    public string ToFile() => FormulaModel.Of(this, Question, Coefficients(), ShowsCovariance ? Covariances() : null).ToJson();

    private object?[] CoefficientRow(Coefficient c)
    {
        var ratios = Ratios(c.Value, c.Low, c.High).Cast<object>();
        return [c.Name, c.Value, c.Error, c.Statistic, c.Probability, c.Low, c.High, .. ratios];
    }

    private ResultTable CovarianceOf(Coefficient[] all)
    {
        string[] names = Array.ConvertAll(all, coefficient => coefficient.Name);
        List<object?[]> rows = [];
        foreach (var (name, covariances) in names.Zip(Covariances()))
        {
            rows.Add([name, .. covariances.Cast<object>()]);
        }

        return new ResultTable(CovarianceTable, "Covariance of the coefficients", ["term", .. names], rows);
    }

    /// <summary>By the design's columns. Those of a dropped column are undefined.</summary>
    private double[][] Covariances()
    {
        int[] kept = Array.ConvertAll(Design.Columns, IndexInFit);
        return Array.ConvertAll(kept, i => Array.ConvertAll(kept, j => Entry(i, j)));

        double Entry(int i, int j) => i < 0 || j < 0 ? double.NaN : Dispersion * Covariance[i][j];
    }

    /// <summary>One per column of the design. That of a dropped column is undefined.</summary>
    private Coefficient[] Coefficients()
    {
        double[] estimates = Estimates;
        return Array.ConvertAll(Design.Columns, column =>
        {
            int i = IndexInFit(column);
            if (i < 0)
            {
                const double Undefined = double.NaN;
                return new Coefficient(column.Name, Undefined, Undefined, Undefined, Undefined, Undefined, Undefined);
            }

            double standardError = Math.Sqrt(Dispersion * Covariance[i][i]);
            var distribution = new StudentDistribution(Pool?.FreedomOf(i) ?? Freedom ?? double.PositiveInfinity);
            return Coefficient.Of(column.Name, estimates[i], standardError, distribution);
        });
    }

    /// <summary>The index in the fit of a column of the design; -1 if it was dropped.</summary>
    private int IndexInFit(RowExpression column) => Array.FindIndex(Fit.Columns, kept => kept.Key == column.Key);

    /// <summary>The indices in the fit of those columns that it has not dropped.</summary>
    public int[] IndicesOf(RowExpression[] columns)
    {
        string[] keys = Array.ConvertAll(columns, column => column.Key);
        var indices = Enumerable.Range(0, Fit.Columns.Length);
        return [.. indices.Where(i => keys.Contains(Fit.Columns[i].Key))];
    }

    /// <summary>Tests whether some entries of a vector are 0, given its covariance.</summary>
    public static TestResult QuadraticTest(string name, double[] vector, double[][] covariance, int[] entries)
    {
        var factor = new CholeskyFactor(Array.ConvertAll(entries, i => Array.ConvertAll(entries, j => covariance[i][j])));
        double[] part = Array.ConvertAll(entries, i => vector[i]);
        return TestResult.ChiSquared(
            name,
            factor.Dependent is [] ? part.Zip(factor.Solve(part), (a, b) => a * b).Sum() : double.NaN,
            part.Length
        );
    }

    private static string StatisticOf(double value) =>
        value switch
        {
            double.NaN => "undefined",
            double.PositiveInfinity or double.NegativeInfinity => NumberText.Of(value),
            _ => $"{value:0.00}",
        };

    private static ResultTable Printed(ResultTable tests) => tests with { Rows = [.. tests.Rows.Select(PrintedRow)] };

    private static object?[] PrintedRow(object?[] test)
    {
        string statistic = StatisticOf((double)test[1]!);
        string p = TestResult.TextOf((double?)test[^1]);
        return [test[0], statistic, .. test[2..^1], p];
    }

    private ResultTable WaldTests()
    {
        var terms = Design.Terms.Where(term => Design.Droppable.Any(droppable => droppable.Term == term.Term));
        RowExpression[] slopes = [.. Design.Terms.SelectMany(term => term.Columns)];
        var hypotheses = terms.Prepend((Term: "all terms", Columns: slopes));
        if (Pool is not null)
        {
            return Pool.TestsOf(hypotheses.Select(term => (term.Term, IndicesOf(term.Columns))));
        }

        var tests = hypotheses.Select(term => QuadraticTest(term.Term, Estimates, Covariance, IndicesOf(term.Columns)));
        return new(
            "tests",
            "Wald tests",
            ["term", "chi-squared", "df", "p"],
            [.. tests.Where(test => test.Freedom > 0).Select(test => test.Cells)]
        );
    }

    private static string Text(double value) => double.IsFinite(value) ? NumberText.Of(value) : ResultTable.TextOf(value);

    private double[] Ratios(params double[] values) => Ratio is null ? [] : Array.ConvertAll(values, Math.Exp);

    private IEnumerable<string> CellsOf(ModelLine line, Coefficient[] all)
    {
        if (line.Column is not { } column || all[column] is not { Value: not double.NaN } c)
        {
            string remark = line.Column is null ? "" : "undefined";
            return Enumerable.Repeat("", Ratio is null ? 3 : 4).Prepend(line.IsReference ? "reference" : remark);
        }

        double[] limits = Ratio is null ? [c.Low, c.High] : Ratios(c.Low, c.High);
        string interval = string.Join(" to ", limits.Select(Text));
        var ratio = Ratios(c.Value).Select(Text);
        return [Text(c.Value), Text(c.Error), .. ratio, interval, TestResult.TextOf(c.Probability)];
    }

    /// <summary>The likelihood-ratio tests, and for a linear model also the F tests.</summary>
    private IEnumerable<ResultTable> Tests()
    {
        int width = Fit.Columns.Length;
        var reduced = Reduced.Select(m => (m.Term, m.Fit.Deviance, Lost: width - m.Fit.Columns.Length));
        var models = reduced.Where(m => m.Lost > 0);
        var ratios = models.Select(m =>
            TestResult.ChiSquared(m.Term, Math.Max(0, Criterion(m.Deviance) - Criterion(Fit.Deviance)), m.Lost)
        );
        yield return new("tests", "Likelihood-ratio tests", ["term", "chi-squared", "df", "p"], [.. ratios.Select(test => test.Cells)]);
        if (Freedom is { } freedom)
        {
            var tests = models.Select(m => Inference.OfSquares(m.Term, Fit.Deviance / m.Deviance, m.Lost, freedom));
            yield return new(
                "anova",
                "F tests",
                ["term", "F", "df", "residual df", "p"],
                [.. tests.Select(test => new object?[] { test.Name, test.Statistic, test.Freedom, freedom, test.P })]
            );
        }
    }

    private IEnumerable<string> Notes(Coefficient[] all)
    {
        if (Design.References.Any())
        {
            yield return $"Reference categories: {string.Join(", ", Design.References)}.";
        }

        if (Array.Exists(all, c => double.IsNaN(c.Value)))
        {
            yield return "A coefficient is undefined if its cell is empty, or if the preceding terms determine it. It then counts as 0.";
        }

        if (!ShowsCovariance)
        {
            yield return "The covariance matrix is withheld, because it would count a small cell of two terms. A plan's result has it.";
        }

        if (Question.Weights is { } weights)
        {
            yield return $"Weighted by {weights}.{(IsRobust ? "" : " For sampling or propensity weights, set robust.")}";
        }

        if (IsRobust && HasLikelihoodTests)
        {
            yield return $"The {(Freedom is null ? "likelihood-ratio" : "F")} tests are not robust, and the Wald tests are.";
        }

        if (HasLikelihoodTests && Design.Columns.Length > ModelAnalysis.MaxTestedColumns)
        {
            yield return $"Single terms are tested only up to {ModelAnalysis.MaxTestedColumns} coefficients.";
        }
    }
}
