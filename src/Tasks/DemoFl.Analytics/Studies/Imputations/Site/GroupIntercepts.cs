using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// One model's intercepts of a site's units or strata, in one imputation. A group with many rows fixes the sum of its intercept and its
/// mean predictor, so a chain that changed only one of them at a time would hardly move. An intercept therefore takes up a share of every
/// change in that mean (partial centring; Papaspiliopoulos, Roberts and Sköld, Statistical Science 22, 2007).
/// </summary>
internal sealed class GroupIntercepts(ChainModel model, RowGroups groups)
{
    /// <summary>The steps of slice sampling in a cycle.</summary>
    private const int Steps = 2;

    /// <summary>The share that each group's intercept takes up.</summary>
    private readonly double[] _shares = new double[groups.Rows.Length];

    /// <summary>By equation, and then by group.</summary>
    public double[][] Values { get; } = BlockProducts.Matrix(model.Equations, groups.Rows.Length);

    public double Variance { get; set; } = 1;

    public int Count => model.Equations * groups.Rows.Length;

    public double Squares => Values.Sum(own => ColumnMath.Dot(own, own));

    public double ShareOf(int group) => _shares[group];

    /// <summary>The logarithm of the prior density of a group's intercepts, up to a constant.</summary>
    public double LogPriorOf(int group) => -Values.Sum(own => own[group] * own[group]) / (2 * Variance);

    /// <summary>Chooses the shares that would make a normal model's intercepts independent of its coefficients.</summary>
    /// <param name="trials">Each row's weight in the likelihood.</param>
    /// <param name="information">The mean information of a trial. It must not depend on the group's own intercept.</param>
    public void ChooseShares(double[] trials, double information)
    {
        foreach (var (group, rows) in groups.Rows.Index())
        {
            double precision = information * ColumnMath.Sum(ColumnMath.Gather(trials, rows));
            _shares[group] = precision / (precision + (1 / Variance));
        }
    }

    /// <summary>For each column, each group's mean times its share.</summary>
    public double[][] CentresOf(DesignColumn[] columns)
    {
        double[] values = new double[groups.IndexOf.Length];
        double[][] centres = BlockProducts.Matrix(columns.Length, _shares.Length);
        foreach (var (column, own) in columns.Zip(centres))
        {
            column.CopyTo(0, values);
            for (int row = 0; row < values.Length; row++)
            {
                own[groups.IndexOf[row]] += values[row];
            }

            for (int group = 0; group < own.Length; group++)
            {
                own[group] *= _shares[group] / groups.Rows[group].Length;
            }
        }

        return centres;
    }

    /// <summary>Takes up the shares of a change in the coefficients.</summary>
    public void Follow(double[][] centres, Vector<double> change)
    {
        foreach (var (equation, own) in Values.Index())
        {
            foreach (var (column, centre) in centres.Index())
            {
                LikelihoodSums.AddTo(own, -change[(equation * centres.Length) + column], centre);
            }
        }
    }

    /// <summary>Adds the terms of the intercepts' prior, which depends on the coefficients through <see cref="Follow"/>.</summary>
    public void AddPrior(double[][] centres, Vector<double> score, Matrix<double> information)
    {
        var columns = Array.ConvertAll(centres, DesignColumn.Of);
        double[] precisions = Array.ConvertAll(_shares, _ => 1 / Variance);
        foreach (var (equation, own) in Values.Index())
        {
            var sums = SiteModel.ProductsOf(columns, precisions, Array.ConvertAll(own, value => value / Variance));
            SiteModel.AddBlock(sums, equation * model.Stride, equation * model.Stride, score, information);
        }
    }

    public void AddTo(double[][] predictors)
    {
        foreach (var (own, predictor) in Values.Zip(predictors))
        {
            LikelihoodSums.AddTo(predictor, 1, ColumnMath.Gather(own, groups.IndexOf));
        }
    }

    /// <summary>Draws each intercept given its rows, and moves their predictors.</summary>
    public void Draw(SiteModel rows, Random random)
    {
        var shift = new PredictorShift(rows, groups);
        var sampler = new SliceSampler(random, Steps);
        foreach (var (equation, own) in Values.Index())
        {
            shift.Equation = equation;
            for (int group = 0; group < own.Length; group++)
            {
                shift.Begin(group, own[group]);
                own[group] = sampler.Draw(own[group], mean: 0, Math.Sqrt(Variance), shift);
                shift.Apply(own[group]);
            }
        }
    }

    /// <summary>The likelihood of one group's rows, as a function of one intercept.</summary>
    private sealed class PredictorShift(SiteModel model, RowGroups groups) : ILikelihood
    {
        private int[] _rows = [];
        private double _intercept;

        public int Equation { get; set; }

        public void Begin(int group, double intercept)
        {
            _rows = groups.Rows[group];
            _intercept = intercept;
        }

        public double LogAt(double point) => model.LogLikelihoodOf(_rows, Equation, point - _intercept);

        public void Apply(double intercept)
        {
            foreach (int row in _rows)
            {
                model.Predictors[Equation][row] += intercept - _intercept;
            }
        }
    }
}
