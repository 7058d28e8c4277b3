namespace DemoFl.Analytics.Studies;

/// <summary>
/// Draws one column's missing values from its own model, times the likelihood of every model that reads it. Each value that is tried goes
/// through the formula, so terms, interactions and splines follow it. Not thread-safe.
/// </summary>
internal sealed class ColumnSampler : ILikelihood
{
    private readonly int _field;
    private readonly double[] _values;
    private readonly int[][] _gaps;

    /// <summary>The features that read the column, with their current values.</summary>
    private readonly (ChainFeature Feature, double[] Values)[] _features;

    /// <summary>The other fields that those read.</summary>
    private readonly (int Field, double[] Values)[] _sources;

    private readonly Dependent[] _dependents;

    /// <summary>One row's values by field.</summary>
    private readonly double[] _row;

    /// <summary>By the gap's row, and then by feature: the change that the last value which was tried would make.</summary>
    private readonly double[][] _changes;

    private int[] _gap = [];

    public ColumnSampler(ChainRows rows, IColumnModel own, SiteModel[] models)
    {
        var column = own.Model.Column!;
        var features = rows.FeaturesOf(column);
        Own = own;
        _field = column.Source.Field;
        _values = rows.ValuesOf(_field);
        _gaps = rows.GapsOf(column);
        _features = Array.ConvertAll(features, feature => (feature, rows.ValuesOf(feature)));
        int[] fields = [.. features.SelectMany(feature => feature.Values.Fields).Append(_field).Distinct()];
        _sources = [.. fields.Where(field => field != _field).Select(field => (field, rows.ValuesOf(field)))];
        _row = new double[fields.Max() + 1];

        int longest = _gaps.Select(gap => gap.Length).DefaultIfEmpty().Max();
        _changes = BlockProducts.Matrix(longest, features.Length);
        Readers = Array.FindAll(models, model => model.Model.Features.Intersect(features).Any());
        _dependents = [.. Readers.Select(model => new Dependent(model, features, longest, column.IsOfUnits ? rows.Units : null))];
    }

    /// <summary>The column's model.</summary>
    public IColumnModel Own { get; }

    /// <summary>The models that read the column.</summary>
    public SiteModel[] Readers { get; }

    /// <summary>Computes the features in the gaps, after the rows have been given another imputation's values.</summary>
    public void UpdateFeatures()
    {
        foreach (int[] gap in _gaps)
        {
            foreach (int row in gap)
            {
                Load(row, _values[row]);
                foreach (var (feature, values) in _features)
                {
                    values[row] = feature.Standardised(feature.Values.Evaluate(_row));
                }
            }
        }
    }

    public void Draw()
    {
        Array.ForEach(_dependents, dependent => dependent.ReadSlopes());
        foreach (int[] gap in _gaps)
        {
            _gap = gap;
            TryPut(gap, Own.DrawState(gap, this));
        }
    }

    /// <summary>Gives a gap a state, which the features and the models follow; false if a term is undefined.</summary>
    public bool TryPut(int[] gap, double state)
    {
        _gap = gap;
        double value = Own.Put(gap, state);
        bool isDefined = TryChange(value);
        if (isDefined)
        {
            Apply(value);
        }

        return isDefined;
    }

    public double LogAt(double point)
    {
        if (!TryChange(point))
        {
            return double.NegativeInfinity;
        }

        double sum = 0;
        foreach (var dependent in _dependents)
        {
            sum += dependent.LogLikelihoodAfter(_gap, _changes);
        }

        return sum;
    }

    private void Load(int row, double value)
    {
        _row[_field] = value;
        foreach (var (field, values) in _sources)
        {
            _row[field] = values[row];
        }
    }

    /// <summary>Finds the changes that a value would make to the features; false if it leaves one undefined.</summary>
    private bool TryChange(double value)
    {
        for (int i = 0; i < _gap.Length; i++)
        {
            Load(_gap[i], value);
            for (int index = 0; index < _features.Length; index++)
            {
                var (feature, values) = _features[index];
                _changes[i][index] = feature.Standardised(feature.Values.Evaluate(_row)) - values[_gap[i]];
                if (!double.IsFinite(_changes[i][index]))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private void Apply(double value)
    {
        foreach (var dependent in _dependents)
        {
            dependent.Apply(_gap, _changes);
        }

        for (int i = 0; i < _gap.Length; i++)
        {
            _values[_gap[i]] = value;
            for (int index = 0; index < _features.Length; index++)
            {
                _features[index].Values[_gap[i]] += _changes[i][index];
            }
        }
    }

    /// <summary>A model that reads the column.</summary>
    /// <param name="model">The model.</param>
    /// <param name="features">The features that read the column.</param>
    /// <param name="longest">The most rows of a gap.</param>
    /// <param name="units">The units if each gap is one, whose intercept then takes up its share of a change; otherwise null.</param>
    private sealed class Dependent(SiteModel model, ChainFeature[] features, int longest, RowGroups? units)
    {
        /// <summary>By the gap's row: its predictors after the change.</summary>
        private readonly double[][] _predictors = BlockProducts.Matrix(longest, model.Predictors.Length);

        /// <summary>The intercepts of the gap's unit after the change.</summary>
        private readonly double[] _intercepts = new double[model.Predictors.Length];

        /// <summary>By predictor, and then by feature.</summary>
        private double[][] _slopes = [];

        private GroupIntercepts? _groups;

        public void ReadSlopes()
        {
            int[] positions = Array.ConvertAll(features, feature => Array.IndexOf(model.Model.Features, feature));
            _slopes = Array.ConvertAll(model.Equations, own => Array.ConvertAll(positions, at => at < 0 ? 0 : own[1 + at]));
            _groups = units is null ? null : model.Groups;
        }

        public double LogLikelihoodAfter(int[] gap, double[][] changes)
        {
            Predict(gap, changes);
            double sum = _groups is null ? 0 : -ColumnMath.Dot(_intercepts, _intercepts) / (2 * _groups.Variance);
            for (int i = 0; i < gap.Length; i++)
            {
                sum += model.LogLikelihoodOf(gap[i], _predictors[i]);
            }

            return sum;
        }

        public void Apply(int[] gap, double[][] changes)
        {
            Predict(gap, changes);
            for (int equation = 0; equation < _slopes.Length; equation++)
            {
                _groups?.Values[equation][units!.IndexOf[gap[0]]] = _intercepts[equation];
                for (int i = 0; i < gap.Length; i++)
                {
                    model.Predictors[equation][gap[i]] = _predictors[i][equation];
                }
            }
        }

        private void Predict(int[] gap, double[][] changes)
        {
            for (int equation = 0; equation < _slopes.Length; equation++)
            {
                double[] slopes = _slopes[equation];
                double total = 0;
                for (int i = 0; i < gap.Length; i++)
                {
                    double change = 0;
                    for (int feature = 0; feature < slopes.Length; feature++)
                    {
                        change += slopes[feature] * changes[i][feature];
                    }

                    _predictors[i][equation] = model.Predictors[equation][gap[i]] + change;
                    total += change;
                }

                if (_groups is not null)
                {
                    TakeUp(equation, gap, total / gap.Length);
                }
            }
        }

        private void TakeUp(int equation, int[] gap, double meanChange)
        {
            int unit = units!.IndexOf[gap[0]];
            double taken = _groups!.ShareOf(unit) * meanChange;
            _intercepts[equation] = _groups.Values[equation][unit] - taken;
            for (int i = 0; i < gap.Length; i++)
            {
                _predictors[i][equation] -= taken;
            }
        }
    }
}
