using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A multinomial logistic model of a column's frequent categories. A row with a rare one adds nothing.</summary>
internal sealed class CategoryModel : SiteModel, IColumnModel
{
    /// <summary>Keeps an exponential finite.</summary>
    private const double LargestLog = 600;

    private readonly double[] _categories;
    private readonly double[] _values;

    /// <summary>Each row's index among the frequent categories, or -1.</summary>
    private readonly int[] _indices;

    /// <summary>The probabilities of the gap that is being drawn, up to a factor.</summary>
    private readonly double[] _chances;

    public CategoryModel(ChainModel model, ChainRows rows)
        : base(model, rows, TrialsOf(model, rows), offsets: null, model.Equations)
    {
        _categories = model.Column!.Categories;
        _values = rows.ValuesOf(model.Column.Source.Field);
        _indices = new int[rows.Count];
        _chances = new double[_categories.Length];
    }

    public override double LogLikelihoodOf(int row, double[] predictors)
    {
        if (_indices[row] < 0 || Trials[row] == 0)
        {
            return 0;
        }

        double total = 1;
        foreach (double predictor in predictors)
        {
            total += Odds(predictor);
        }

        return (_indices[row] == 0 ? 0 : predictors[_indices[row] - 1]) - Math.Log(total);
    }

    public double StateOf(int[] gap) => _indices[gap[0]];

    public double DrawState(int[] gap, ILikelihood? ofValue)
    {
        for (int index = 0; index < _chances.Length; index++)
        {
            double prior = index == 0 ? 0 : Predictors[index - 1][gap[0]];
            _chances[index] = prior + (ofValue?.LogAt(_categories[index]) ?? 0);
        }

        ColumnMath.Subtract(_chances, ColumnMath.Max(_chances), _chances);
        ColumnMath.Exp(_chances, _chances);
        double rest = Rows.Random.NextDouble() * ColumnMath.Sum(_chances);
        int drawn = 0;
        for (; drawn < _chances.Length - 1 && rest >= _chances[drawn]; drawn++)
        {
            rest -= _chances[drawn];
        }

        return drawn;
    }

    public double Put(int[] gap, double state)
    {
        foreach (int row in gap)
        {
            _indices[row] = (int)state;
        }

        return _categories[(int)state];
    }

    protected override void ReadValues()
    {
        for (int row = 0; row < _indices.Length; row++)
        {
            _indices[row] = _categories.IndexOf(_values[row]);
        }
    }

    protected override double AddSums(DesignColumn[] columns, double[] trials, Vector<double> score, Matrix<double> information)
    {
        double[][] probabilities = Probabilities();
        double[] weights = new double[trials.Length];
        double[] residuals = new double[trials.Length];
        double total = 0;
        for (int one = 0; one < probabilities.Length; one++)
        {
            for (int other = 0; other <= one; other++)
            {
                double isDiagonal = one == other ? 1 : 0;
                for (int row = 0; row < weights.Length; row++)
                {
                    double counts = _indices[row] < 0 ? 0 : trials[row];
                    double happened = _indices[row] == one + 1 ? 1 : 0;
                    weights[row] = counts * probabilities[one][row] * (isDiagonal - probabilities[other][row]);
                    residuals[row] = counts * isDiagonal * (happened - probabilities[one][row]);
                }

                AddBlock(ProductsOf(columns, weights, residuals), one * Model.Stride, other * Model.Stride, score, information);
                total += isDiagonal * ColumnMath.Sum(weights);
            }
        }

        return total;
    }

    private static double Odds(double predictor) => Math.Exp(Math.Min(predictor, LargestLog));

    /// <summary>By equation, and then by row. The reference category has the rest.</summary>
    private double[][] Probabilities()
    {
        double[][] odds = Array.ConvertAll(Predictors, own => Array.ConvertAll(own, Odds));
        double[] totals = [.. Rows.Ones];
        Array.ForEach(odds, own => LikelihoodSums.AddTo(totals, 1, own));
        double[] shares = Array.ConvertAll(totals, total => 1 / total);
        Array.ForEach(odds, own => ColumnMath.Multiply(own, shares, own));
        return odds;
    }
}
