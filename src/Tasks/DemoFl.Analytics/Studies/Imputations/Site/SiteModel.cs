using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>The model of an incomplete column, which is the prior of its missing values.</summary>
internal interface IColumnModel
{
    ChainModel Model { get; }

    /// <summary>A gap's score or the index of its category, from which its value follows.</summary>
    double StateOf(int[] gap);

    /// <summary>Draws a gap's state, given the likelihood that the other models give each value; null to use only this one.</summary>
    double DrawState(int[] gap, ILikelihood? ofValue);

    /// <summary>Gives a gap a state, and returns its value.</summary>
    double Put(int[] gap, double state);
}

/// <summary>
/// A <see cref="ChainModel"/> on a site's rows. Between <see cref="Take"/> and <see cref="Sum"/>, it has the linear predictors of one
/// imputation. Not thread-safe.
/// </summary>
internal abstract class SiteModel
{
    private readonly Dictionary<int, Imputed> _imputations = [];

    /// <summary>The row weights without the rows that lack the modelled column.</summary>
    private readonly double[] _observedTrials;

    /// <summary>One row's predictors.</summary>
    private readonly double[] _ofRow;

    private Imputed _current = null!;

    /// <param name="model">The model.</param>
    /// <param name="rows">The site's rows.</param>
    /// <param name="trials">Each row's weight in the likelihood.</param>
    /// <param name="offsets">Each row's offset.</param>
    /// <param name="predictors">The number of a row's linear predictors.</param>
    protected SiteModel(ChainModel model, ChainRows rows, double[] trials, double[]? offsets, int predictors)
    {
        Model = model;
        Rows = rows;
        Trials = trials;
        Offsets = offsets;
        Columns = [rows.Ones, .. model.Features.Select(rows.ValuesOf)];
        Predictors = BlockProducts.Matrix(predictors, rows.Count);
        _ofRow = new double[predictors];
        _observedTrials = [.. trials];
        foreach (int row in model.Column is null ? [] : rows.GapsOf(model.Column).SelectMany(gap => gap))
        {
            _observedTrials[row] = 0;
        }
    }

    public ChainModel Model { get; }

    /// <summary>By equation or period, and then by row.</summary>
    public double[][] Predictors { get; }

    /// <summary>The intercept and the slopes of each of the <see cref="Predictors"/>.</summary>
    public double[][] Equations { get; private set; } = [];

    /// <summary>Null if the model has no groups.</summary>
    public GroupIntercepts? Groups => _current.Groups;

    /// <summary>The squares of the site's intercepts in all imputations; 0 if it has no observed value.</summary>
    public double SiteSquares => _observedTrials.ContainsAnyExcept(0.0) ? _imputations.Values.Sum(own => own.Site.Squares) : 0;

    /// <summary>The coefficients of the <see cref="Predictors"/>, with the site's intercepts.</summary>
    protected Vector<double> Coefficients { get; private set; } = null!;

    protected ChainRows Rows { get; }

    protected double[] Trials { get; }

    protected double[]? Offsets { get; }

    /// <summary>The ones of the intercept, and the features.</summary>
    protected double[][] Columns { get; }

    /// <summary>The score of some columns, and their cross products with weights.</summary>
    public static LikelihoodSums ProductsOf(DesignColumn[] columns, double[] weights, double[] residuals)
    {
        var products = new BlockProducts(columns, weights.Length);
        for (int first = 0; first < weights.Length; first += products.Length)
        {
            int count = Math.Min(products.Length, weights.Length - first);
            products.Load(first, count);
            products.Add(weights.AsSpan(first, count), residuals.AsSpan(first, count));
        }

        return products.ToSums();
    }

    /// <summary>Adds the sums of two runs of coefficients, which begin at these indices, to those of the whole model.</summary>
    public static void AddBlock(LikelihoodSums sums, int one, int other, Vector<double> score, Matrix<double> information)
    {
        int width = sums.Score.Length;
        var block = information.SubMatrix(one, width, other, width) + CreateMatrix.DenseOfRowArrays(sums.Information);
        information.SetSubMatrix(one, other, block);
        information.SetSubMatrix(other, one, block);
        LikelihoodSums.AddTo(score.AsArray().AsSpan(one), 1, sums.Score);
    }

    /// <summary>The log-likelihood of some rows if one of their predictors were larger by a shift, up to a constant.</summary>
    public double LogLikelihoodOf(int[] rows, int equation = 0, double shift = 0)
    {
        double sum = 0;
        foreach (int row in rows)
        {
            for (int index = 0; index < _ofRow.Length; index++)
            {
                _ofRow[index] = Predictors[index][row];
            }

            _ofRow[equation] += shift;
            sum += LogLikelihoodOf(row, _ofRow);
        }

        return sum;
    }

    /// <summary>A row's log-likelihood if it had these predictors, up to a constant.</summary>
    public abstract double LogLikelihoodOf(int row, double[] predictors);

    /// <summary>Takes new parameters for the imputation whose values the rows have, and draws all that the site keeps to itself.</summary>
    public void Take(int imputation, ModelDraw draw)
    {
        if (!_imputations.TryGetValue(imputation, out _current!))
        {
            var groups = Model.Groups == GroupEffects.None ? null : new GroupIntercepts(Model, Rows.Groups!);
            _current = new Imputed(new SiteIntercepts(Model), groups);
            _imputations[imputation] = _current;
        }

        ReadValues();
        Coefficients = _current.Site.Mode;
        MoveTo(_current.Site.Step(draw, Rows.Random), Groups?.CentresOf(CentredColumns()));
        DrawLatent(draw);
        Groups?.Variance = draw.GroupVariance;
        Groups?.Draw(this, Rows.Random);
    }

    /// <summary>The sums of the rows' current values, at the estimate.</summary>
    public ChainSums Sum(double siteVariance, bool isWarmUp)
    {
        Groups?.ChooseShares(Trials, _current.Information);
        double[][]? centres = Groups?.CentresOf(CentredColumns());
        MoveTo(_current.Site.Mode, centres);

        var columns = SummedColumns();
        if (centres is not null)
        {
            columns = [.. columns.Zip(centres, (column, own) => column.Less(own, Rows.Groups!.IndexOf))];
        }

        double[] trials = isWarmUp ? _observedTrials : Trials;
        var score = CreateVector.Dense<double>(Model.Width);
        var information = CreateMatrix.Dense<double>(Model.Width, Model.Width);
        double weight = AddSums(columns, trials, score, information);
        _current.Information = weight / Math.Max(1, Model.Equations * ColumnMath.Sum(trials));
        Groups?.AddPrior(centres!, score, information);

        var sums = _current.Site.Eliminate(score, information, siteVariance);
        sums.Deviance = weight;
        double squares = Model.Groups == GroupEffects.Random ? Groups!.Squares : 0;
        return new ChainSums(sums, Groups?.Count ?? 0, squares, FurtherSums(trials));
    }

    /// <summary>A model of a column counts a unit once, by its first row, if the column has one value for each.</summary>
    protected static double[] TrialsOf(ChainModel model, ChainRows rows)
    {
        if (model.Column is not { IsOfUnits: true })
        {
            return rows.Ones;
        }

        double[] trials = new double[rows.Count];
        Array.ForEach(rows.Units!.Rows, unit => trials[unit[0]] = 1);
        return trials;
    }

    /// <summary>Reads the modelled column's values of another imputation.</summary>
    protected virtual void ReadValues() { }

    /// <summary>Draws the site's further unknowns, given the predictors.</summary>
    protected virtual void DrawLatent(ModelDraw draw) { }

    protected virtual double[][] EquationsOf(double[] coefficients) => [.. coefficients.Chunk(Model.Stride).Take(Model.Equations)];

    /// <summary>The columns of one equation.</summary>
    protected virtual DesignColumn[] SummedColumns() => Array.ConvertAll(Columns, DesignColumn.Of);

    /// <summary>The same as far as they follow from the rows' values, so that a later cycle finds the same centres.</summary>
    protected virtual DesignColumn[] CentredColumns() => SummedColumns();

    /// <summary>Adds the score and information at the predictors, and returns the rows' total weight in the information.</summary>
    protected abstract double AddSums(DesignColumn[] columns, double[] trials, Vector<double> score, Matrix<double> information);

    /// <summary>See <see cref="ChainSums.Further"/>.</summary>
    protected virtual double[] FurtherSums(double[] trials) => [];

    private void MoveTo(Vector<double> coefficients, double[][]? centres)
    {
        Groups?.Follow(centres!, coefficients - Coefficients);
        Coefficients = coefficients;
        Equations = EquationsOf([.. coefficients]);
        foreach (var (equation, predictor) in Equations.Zip(Predictors))
        {
            Array.Clear(predictor);
            Offsets?.CopyTo(predictor, 0);
            foreach (var (coefficient, column) in equation.Zip(Columns))
            {
                LikelihoodSums.AddTo(predictor, coefficient, column);
            }
        }

        Groups?.AddTo(Predictors);
    }

    /// <summary>The state of one imputation.</summary>
    private sealed record Imputed(SiteIntercepts Site, GroupIntercepts? Groups)
    {
        /// <summary>The mean information of a trial in the last sums.</summary>
        public double Information { get; set; } = 1;
    }
}
