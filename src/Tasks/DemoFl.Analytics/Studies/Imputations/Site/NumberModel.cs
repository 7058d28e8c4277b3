using System.Runtime.CompilerServices;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A linear model of a number's normal score on a <see cref="NumberScale"/>, whose residual variance is 1.</summary>
internal sealed class NumberModel : SiteModel, IColumnModel, ILikelihood
{
    /// <summary>The steps of slice sampling in a cycle.</summary>
    private const int Steps = 2;

    /// <summary>Within so short a range of scores, a normal density is as good as flat.</summary>
    private const double Narrow = 0.25;

    private readonly NumberScale _scale;
    private readonly SliceSampler _sampler;
    private readonly double[] _values;

    /// <summary>Each row's <see cref="NumberScale.PositionsOf"/>.</summary>
    private readonly (double From, double To)[] _ranges;

    /// <summary>The position of each row's very value.</summary>
    private readonly double[] _anchors;

    /// <summary>Each row's position within its range, which is drawn in each cycle.</summary>
    private readonly double[] _positions;

    private readonly double[] _scores;

    /// <summary>The scores at the scale's edges.</summary>
    private readonly double[] _cuts;

    /// <summary>The likelihood of the gap that is being drawn.</summary>
    private ILikelihood _ofValue = null!;

    /// <param name="model">The model.</param>
    /// <param name="rows">The site's rows.</param>
    /// <param name="values">The numbers. Those of an incomplete column change with the imputation.</param>
    public NumberModel(ChainModel model, ChainRows rows, double[] values)
        : base(model, rows, TrialsOf(model, rows), offsets: null, predictors: 1)
    {
        _scale = model.Scale!;
        _sampler = new SliceSampler(rows.Random, Steps);
        _values = values;
        _cuts = new double[_scale.Edges.Length];
        _ranges = Array.ConvertAll(values, _scale.PositionsOf);
        _anchors = Array.ConvertAll(values, value => _scale.Transform(value));
        _positions = new double[rows.Count];
        _scores = new double[rows.Count];
    }

    public override double LogLikelihoodOf(int row, double[] predictors)
    {
        double residual = _scores[row] - predictors[0];
        return -Trials[row] * residual * residual / 2;
    }

    public double StateOf(int[] gap) => _scores[gap[0]];

    public double DrawState(int[] gap, ILikelihood? ofValue)
    {
        double mean = Predictors[0][gap[0]];
        if (ofValue is null)
        {
            return Normal.Sample(Rows.Random, mean, 1);
        }

        _ofValue = ofValue;
        return _sampler.Draw(StateOf(gap), mean, deviation: 1, this);
    }

    public double Put(int[] gap, double state)
    {
        double position = NumberScale.Interpolate(state, _cuts, _scale.Edges);
        double value = _scale.ValueAt(position);
        foreach (int row in gap)
        {
            _scores[row] = state;
            _positions[row] = position;
            _anchors[row] = _scale.Transform(value);
        }

        return value;
    }

    double ILikelihood.LogAt(double point) => _ofValue.LogAt(_scale.ValueAt(NumberScale.Interpolate(point, _cuts, _scale.Edges)));

    protected override void ReadValues()
    {
        foreach (int[] gap in Model.Column is null ? [] : Rows.GapsOf(Model.Column))
        {
            foreach (int row in gap)
            {
                _ranges[row] = _scale.PositionsOf(_values[row]);
                _anchors[row] = _scale.Transform(_values[row]);
            }
        }
    }

    /// <summary>The score of a rounded or bounded value is known only within a range (Albert and Chib, JASA 88, 1993).</summary>
    protected override void DrawLatent(ModelDraw draw)
    {
        ReadRises();
        double[] means = Predictors[0];
        for (int row = 0; row < means.Length; row++)
        {
            var (from, to) = _ranges[row];
            _scores[row] = ScoreAt(from);
            _positions[row] = from;
            if (from < to)
            {
                _scores[row] = means[row] + TruncatedNormal(_scores[row] - means[row], ScoreAt(to) - means[row]);
                _positions[row] = NumberScale.Interpolate(_scores[row], _cuts, _scale.Edges);
            }
        }
    }

    protected override DesignColumn[] SummedColumns() => ColumnsAt(_positions);

    protected override DesignColumn[] CentredColumns() => ColumnsAt(_anchors);

    protected override double AddSums(DesignColumn[] columns, double[] trials, Vector<double> score, Matrix<double> information)
    {
        ReadRises();
        double[] residuals = Residuals();
        ColumnMath.Multiply(residuals, trials, residuals);
        AddBlock(ProductsOf(columns, trials, residuals), one: 0, other: 0, score, information);
        return ColumnMath.Sum(trials);
    }

    protected override double[] FurtherSums(double[] trials)
    {
        double[] counts = new double[_scale.Segments];
        for (int row = 0; row < trials.Length; row++)
        {
            counts[_scale.SegmentOf(_positions[row])] += trials[row];
        }

        if (Model.Response is null)
        {
            return counts;
        }

        // A spread that varies with a complete column biases only its interactions with imputed ones.
        var ofImputedTerms = Model.Features.Where(Rows.IsImputed).SelectMany(feature => feature.Values.Fields).ToHashSet();
        var tested = Model.Features.Select(feature => ofImputedTerms.Overlaps(feature.Values.Fields) ? Rows.ValuesOf(feature) : null);
        return [.. counts, .. NormalResiduals.SumsOf(Residuals(), tested)];
    }

    private double[] Residuals()
    {
        double[] residuals = Array.ConvertAll(_positions, ScoreAt);
        LikelihoodSums.AddTo(residuals, -1, Predictors[0]);
        return residuals;
    }

    private void ReadRises()
    {
        for (int segment = 0; segment < _scale.Segments; segment++)
        {
            _cuts[segment + 1] = _cuts[segment] + Coefficients[Model.Stride + segment];
        }
    }

    private double ScoreAt(double position) => NumberScale.Interpolate(position, _scale.Edges, _cuts);

    private DesignColumn[] ColumnsAt(double[] positions)
    {
        var segments = Enumerable.Range(0, _scale.Segments).Select(segment => new SegmentColumn(positions, _scale.Edges, segment));
        return [.. Columns.Select(DesignColumn.Of), .. segments];
    }

    /// <summary>A standard normal number between two bounds. The distribution function is precise only in the lower tail.</summary>
    private double TruncatedNormal(double low, double high)
    {
        if (low > 0)
        {
            return -TruncatedNormal(-high, -low);
        }

        double uniform = Rows.Random.NextDouble();
        if (high - low < Narrow)
        {
            return low + (uniform * (high - low));
        }

        double probability = double.Lerp(Normal.CDF(0, 1, low), Normal.CDF(0, 1, high), uniform);
        return Math.Clamp(Normal.InvCDF(0, 1, Math.Clamp(probability, 1e-300, 1 - 1e-16)), low, high);
    }

    /// <summary>Minus the share of a segment that lies below each position. Its coefficient is the rise of the score there.</summary>
    private sealed class SegmentColumn(double[] positions, double[] edges, int segment) : DesignColumn
    {
        private readonly double _start = edges[segment];
        private readonly double _perPosition = 1 / (edges[segment + 1] - edges[segment]);
        private readonly double _least = segment == 0 ? double.NegativeInfinity : 0;
        private readonly double _most = segment == edges.Length - 2 ? double.PositiveInfinity : 1;

        public override bool IsThreadSafe => true;

        public override double this[int row] => -double.ClampNative((positions[row] - _start) * _perPosition, _least, _most);

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override void CopyTo(int first, Span<double> block)
        {
            for (int i = 0; i < block.Length; i++)
            {
                block[i] = this[first + i];
            }
        }
    }
}
