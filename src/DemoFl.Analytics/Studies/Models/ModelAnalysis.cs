using DemoFl.Learning;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A regression by maximum likelihood. The model and those for its likelihood-ratio tests are fitted in the same rounds.</summary>
internal abstract class ModelAnalysis : Analysis
{
    /// <summary>Larger models get no test per term, because each test is another fit.</summary>
    public const int MaxTestedColumns = 20;

    /// <summary>The largest share of a site's weight in one row. Beyond it, the information would show that row.</summary>
    private const double MaxWeightShare = 0.9;

    private readonly RowExpression? _weights;

    protected ModelAnalysis(StudyQuestion question)
        : base(question)
    {
        Formula = new ModelFormula(Scope, question.Formula);
        _weights = question.Weights is { } text ? Scope.Bind(text).RequireNumber() : null;
    }

    public override IEnumerable<RowExpression> Multipliers => Formula.Offsets.Append(_weights).OfType<RowExpression>();

    public override long MaxValues
    {
        get
        {
            long cells = DesignMatrix.CellsOf(Formula) + Formula.Variables.Sum(variable => variable.Levels.Length);
            int tests = (1 + Formula.Terms.Length) * LikelihoodSums.LengthOf((int)Math.Min(cells, MaxTestedColumns));
            return cells + tests + LikelihoodSums.LengthOf((int)Math.Min(cells, DesignMatrix.MaxColumns));
        }
    }

    protected ModelFormula Formula { get; }

    protected static StudyRefusal Dominated =>
        new("one row dominates the weights at a site, and the sums would expose it; transform skewed columns or check for separation");

    /// <summary>A site's sums for one model; null if one row dominates them.</summary>
    /// <param name="rows">The site's rows.</param>
    /// <param name="fit">The columns and coefficients.</param>
    /// <param name="ofResiduals">Whether to replace the information by the outer products of the rows' scores.</param>
    protected abstract LikelihoodSums? SumsOf(StudyRows rows, NewtonFit fit, bool ofResiduals);

    public static bool IsDominated(int rows, int minRows, double largest, double total) =>
        !double.IsFinite(total) || (rows >= Math.Max(2, minRows) && largest > MaxWeightShare * total);

    /// <summary>The case weights. Zero is refused, because weightless rows would pad the counts of a tiny subgroup.</summary>
    protected double[] WeightsOf(StudyRows rows) =>
        _weights is null ? rows[RowExpression.One]
        : Array.TrueForAll(rows[_weights], weight => weight > 0) ? rows[_weights]
        : throw new NoAnswerException($"the weights '{_weights.Name}' are not all positive; exclude such rows with a filter");

    /// <summary>The linear predictor with the offsets.</summary>
    protected double[] PredictorOf(StudyRows rows, NewtonFit fit)
    {
        double[] predictor = new double[rows.Count];
        foreach (var (column, coefficient) in fit.Columns.Zip(fit.Coefficients).Concat(Formula.Offsets.Select(offset => (offset, 1.0))))
        {
            LikelihoodSums.AddTo(predictor, coefficient, rows[column]);
        }

        return predictor;
    }

    protected async Task<FittedModel> FitAsync(Study study, DesignMatrix design, double intercept)
    {
        var full = Begin([.. Enumerable.Range(0, design.Columns.Length)]);
        var tested = design.Columns.Length <= MaxTestedColumns ? design.Droppable : [];
        (string Term, NewtonFit Fit)[] reduced =
        [
            ("all terms", Begin(design.HasIntercept ? [0] : [])),
            .. tested.Select(t => (t.Term, Begin(t.Remaining))),
        ];
        await IterateAsync(study, [full, .. reduced.Select(model => model.Fit)], (rows, fit) => SumsOf(rows, fit, ofResiduals: false));

        var covariance = CreateMatrix.DenseOfRowArrays(full.Covariance!);
        if (Question.Robust)
        {
            double[] sums = await study.AskAsync(RoundOf([full], (rows, fit) => SumsOf(rows, fit, ofResiduals: true)));
            var residuals = sums is [] ? throw Dominated : new LikelihoodSums(full.Columns.Length, sums);
            covariance *= CreateMatrix.DenseOfRowArrays(residuals.Information) * covariance;
        }

        return new FittedModel(Question, design, full, [.. covariance.Diagonal()], reduced);

        NewtonFit Begin(int[] columns) =>
            new(
                Array.ConvertAll(columns, i => design.Columns[i]),
                Array.ConvertAll(columns, i => i == 0 && design.HasIntercept ? intercept : 0)
            );
    }

    /// <summary>Takes Newton steps until every model has converged.</summary>
    public static async Task IterateAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums?> sumsOf)
    {
        bool wasWithheld = false;
        for (int step = 0; step < NewtonFit.MaxSteps; step++)
        {
            if (!await StepAsync(study, fits, sumsOf))
            {
                wasWithheld = Array.TrueForAll(fits, fit => fit.Halve()) ? true : throw Dominated;
            }
            else if ((fits = Array.FindAll(fits, fit => fit.Covariance is null)) is [])
            {
                return;
            }
        }

        throw wasWithheld ? Dominated : fits[0].Divergence;
    }

    /// <summary>Takes one step of every fit; false if a site withheld its sums.</summary>
    private static async Task<bool> StepAsync(Study study, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums?> sumsOf)
    {
        var round = RoundOf(fits, sumsOf);
        if (study.Analysis.HidesCrossProducts)
        {
            round = round with { Redact = sums => fits.Single().StepAndSave(new(fits[0].Columns.Length, sums)) };
        }

        var (values, end) = (await study.AskAsync(round), 0);
        foreach (var fit in values is [] ? [] : fits)
        {
            if (round.Redact is null)
            {
                fit.Step(new(fit.Columns.Length, values[end..(end += LikelihoodSums.LengthOf(fit.Columns.Length))]));
            }
            else
            {
                fit.Restore(values);
            }
        }

        return values is not [];
    }

    private static StudyRound.Reals RoundOf(NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums?> sumsOf) =>
        new(fits.Sum(fit => LikelihoodSums.LengthOf(fit.Columns.Length)), rows =>
        {
            var sums = Array.ConvertAll(fits, fit => sumsOf(rows, fit));
            return sums.All(sum => sum?.Values.All(double.IsFinite) == true) ? [.. sums.SelectMany(sum => sum!.Values)] : null;
        });
}
