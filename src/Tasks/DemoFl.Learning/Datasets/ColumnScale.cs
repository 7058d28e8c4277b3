namespace DemoFl.Learning;

/// <summary>Standardises each column to mean 0 and standard deviation 1 over a set of examples. A constant column becomes 0.</summary>
internal sealed class ColumnScale
{
    private const double MinRelativeDeviation = 1e-7;

    private readonly double[] _means,
        _scales;

    /// <summary>Uses existing constants.</summary>
    public ColumnScale(TableScales known)
    {
        _means = known.Means;
        _scales = known.Factors;
    }

    public ColumnScale(Dataset examples)
    {
        var squares = new double[examples.Input.Length];
        _means = new double[squares.Length];
        _scales = new double[squares.Length];
        for (var i = 0; i < examples.Count; i++)
        {
            var features = examples.FeaturesOf(i);
            for (var column = 0; column < features.Length; column++)
                _means[column] += features[column];
        }

        for (var column = 0; column < _means.Length; column++)
            _means[column] /= examples.Count;
        for (var i = 0; i < examples.Count; i++)
        {
            var features = examples.FeaturesOf(i);
            for (var column = 0; column < features.Length; column++)
                squares[column] += (features[column] - _means[column]) * (features[column] - _means[column]);
        }

        for (var column = 0; column < _scales.Length; column++)
        {
            // A constant column's standard deviation is only rounding error.
            var stdDev = Math.Sqrt(squares[column] / examples.Count);
            _scales[column] = stdDev > MinRelativeDeviation * Math.Abs(_means[column]) ? 1 / stdDev : 0;
        }
    }

    /// <summary>The constants, for scaling other datasets identically.</summary>
    public TableScales Constants => new(_means, _scales);

    /// <summary>
    /// Standardises a dataset. The original stays available as <see cref="Dataset.Unscaled"/> unless scaling was explicitly
    /// <paramref name="asked"/> for, in which case only the scaled copy stays in memory.
    /// </summary>
    public Dataset Apply(Dataset data, bool asked) => data.With(() => Scaled(data)).ScaledFrom(asked ? null : data, Constants);

    private FeatureRows Scaled(Dataset data)
    {
        var features = new FeatureRows(data.Input.Length);
        for (var i = 0; i < data.Count; i++)
        {
            var source = data.FeaturesOf(i);
            var scaled = features.Add(i);
            for (var j = 0; j < source.Length; j++)
                scaled[j] = (float)((source[j] - _means[j]) * _scales[j]);
        }

        return features;
    }
}
