using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>A ridge logistic regression on one party's rows, by which it evaluates a ledger's model. Nothing of it is sent.</summary>
internal sealed class ReferenceFit
{
    /// <summary>Large problems get fewer evaluations, which can only understate the possible gain.</summary>
    private const long MinEvaluations = 5,
        MaxEvaluations = 60,
        MaxProducts = 1_000_000_000;

    private readonly LedgerTerms _linear;
    private readonly ColumnScales _columns;
    private readonly Dataset _rows;
    private readonly double[] _centres,
        _scales;

    public ReferenceFit(LedgerTerms terms, ColumnScales columns, Dataset rows)
    {
        _linear = terms with { Hidden = [], Clip = double.MaxValue };
        _columns = columns;
        _rows = rows;
        _centres = new double[terms.Columns];
        double[] inputs = new double[terms.Columns];
        double[] squares = new double[terms.Columns];
        bool[] isNumber = new bool[terms.Columns];
        for (int row = 0; row < rows.Count; row++)
        {
            columns.Apply(rows.FeaturesOf(row), inputs);
            for (int i = 0; i < inputs.Length; i++)
            {
                // Welford's algorithm. A missing yes or no is imputed as 0.5.
                double difference = inputs[i] - _centres[i];
                _centres[i] += difference / (row + 1);
                squares[i] += difference * (inputs[i] - _centres[i]);
                isNumber[i] |= inputs[i] is not (0 or 0.5 or 1);
            }
        }

        _scales = new double[terms.Columns];
        for (int i = 0; i < _scales.Length; i++)
        {
            double deviation = Math.Sqrt(squares[i] / rows.Count);
            bool isScaled = isNumber[i] && squares[i] > 0;
            _scales[i] = isScaled ? Math.Max(1e-7, deviation) : 1;
        }
    }

    /// <summary>The minimum over the weights w of (summed log loss + penalty + tilt · w) / rows.</summary>
    /// <param name="penalty">The L2 penalty on standardised weights; 1 is scikit-learn's default.</param>
    /// <param name="tilt">A constant that is added to the gradient sum; empty for none.</param>
    public double Minimum(double penalty, double[] tilt) => Fit(penalty, tilt).Value;

    /// <summary>The mean log loss of the fitted model, without its penalty term.</summary>
    public double LogLoss(double penalty) => NetworkOf(Fit(penalty, tilt: []).Weights).Evaluate(_rows).Loss;

    private LbfgsSearch.Point Fit(double penalty, double[] tilt)
    {
        long evaluations = Math.Clamp(MaxProducts / (_rows.Count * _linear.Parameters), MinEvaluations, MaxEvaluations);
        var search = LbfgsSearch.Begin(Evaluate(new double[_linear.Length], penalty, tilt));
        for (int i = 0; i < evaluations && search.Accepted.Gradient.Max(Math.Abs) > 1e-5; i++)
        {
            search = search.Next(Evaluate(search.Trial, penalty, tilt));
        }

        return search.Accepted;
    }

    private LbfgsSearch.Point Evaluate(double[] standardised, double penalty, double[] tilt)
    {
        var network = NetworkOf(standardised);
        double value = (network.Evaluate(_rows).Loss * _rows.Count) + network.Dot(tilt);
        double[] gradient = network.GradientOn(_rows);
        for (int i = 0; i < tilt.Length; i++)
        {
            gradient[i] += tilt[i];
        }

        foreach (var (i, column, bias) in Weights())
        {
            double centred = gradient[i] - (_centres[column] * gradient[bias]);
            gradient[i] = (centred / _scales[column]) + (penalty * standardised[i]);
            value += penalty * standardised[i] * standardised[i] / 2;
        }

        return new(standardised, value / _rows.Count, Array.ConvertAll(gradient, sum => sum / _rows.Count), (ulong)_rows.Count);
    }

    private DenseNetwork NetworkOf(double[] standardised)
    {
        double[] parameters = [.. standardised];
        foreach (var (i, column, bias) in Weights())
        {
            parameters[i] /= _scales[column];
            parameters[bias] -= parameters[i] * _centres[column];
        }

        return new DenseNetwork(_linear, Array.ConvertAll(parameters, value => (long)Math.Round(value * VectorUnits.OfParameter)))
        {
            Scales = _columns,
        };
    }

    /// <summary>Each weight's index among the parameters, its column, and the index of its class's bias.</summary>
    private IEnumerable<(int Index, int Column, int Bias)> Weights()
    {
        for (int first = 0; first < _linear.Length; first += _linear.RowLength)
        {
            for (int column = 0; column < _centres.Length; column++)
            {
                yield return (first + column, column, first + _centres.Length);
            }
        }
    }
}
