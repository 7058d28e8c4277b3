using DemoFl.Tables;

namespace DemoFl.Market;

/// <summary>
/// A model's features: the schema's columns, standardised with a coarse centre and scale so that gradient descent converges in all of them.
/// Immutable.
/// </summary>
internal sealed class ModelColumns
{
    /// <summary>Maximum number of weights, including the intercept. A step's homomorphic cost is quadratic in it.</summary>
    public const int Most = 200;

    private readonly TableInputs _inputs;
    private readonly Usual[] _usual;
    private readonly int _target;

    /// <param name="schema">The columns, with the target.</param>
    /// <param name="usual">Centre and scale of numeric columns, by name. Other columns are not scaled.</param>
    /// <exception cref="InvalidDataException">The columns are unsuitable for a model; the message says why.</exception>
    public ModelColumns(TableSchema schema, IReadOnlyDictionary<string, Usual> usual)
    {
        Schema = schema;
        Usual = usual;
        _inputs = new TableInputs(schema);
        _target = schema.Target ?? throw new InvalidDataException("The schema has no target column. Put its name after 'target'.");
        var target = schema.Fields[_target];
        if (!(target.IsNumeric || target.Type == FieldType.YesNo))
        {
            throw new InvalidDataException(
                $"'{target.Name}' is neither numeric nor yes/no, and this market trains regression models. Choose another target."
            );
        }

        if (_inputs.All.Length >= Most)
        {
            throw new InvalidDataException(
                $"These columns give a model {_inputs.All.Length} features after one-hot encoding, but the limit is {Most - 1}. Choose fewer columns."
            );
        }

        if (!usual.Values.All(u => u.IsValid()))
        {
            throw new InvalidDataException("A column's centre and scale must be finite, and its scale above 0.");
        }

        _usual =
        [
            .. _inputs.All.Select(i =>
                i.IsScaled ? usual.GetValueOrDefault(schema.Fields[i.Field].Name, Market.Usual.None) : Market.Usual.None
            ),
        ];
        Target = target.IsNumeric ? usual.GetValueOrDefault(target.Name, Market.Usual.None) : Market.Usual.None;
        Names = [.. _inputs.All.Select(i => i.Name).Prepend("constant")];
    }

    /// <summary>The columns.</summary>
    public TableSchema Schema { get; }

    /// <summary>Centre and scale of numeric columns, by name.</summary>
    public IReadOnlyDictionary<string, Usual> Usual { get; }

    /// <summary>Names of the weights, starting with the intercept.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Centre and scale of each feature, without the intercept.</summary>
    internal IReadOnlyList<Usual> Scales => _usual;

    /// <summary>Centre and scale of the target.</summary>
    public Usual Target { get; }

    /// <summary>Computes the coarse centre and scale that an owner publishes for each numeric column.</summary>
    /// <exception cref="IOException">The table cannot be read.</exception>
    /// <exception cref="InvalidDataException">The table lacks a column of the schema.</exception>
    public static IReadOnlyDictionary<string, Usual> UsualIn(string path, TableSchema schema)
    {
        var standardised = schema.Fields.Index().Where(field => HasScale(field.Item));
        int[] fields = [.. standardised.Select(field => field.Index)];
        double[] sums = new double[fields.Length],
            squares = new double[fields.Length];
        long[] counts = new long[fields.Length];
        using var rows = Open(path, schema);
        while (rows.Read())
        {
            for (int i = 0; i < fields.Length; i++)
            {
                double value = rows[fields[i]];
                if (!double.IsNaN(value))
                {
                    // Welford's algorithm avoids the cancellation of raw sums of squares.
                    double before = value - sums[i];
                    sums[i] += before / ++counts[i];
                    squares[i] += before * (value - sums[i]);
                }
            }
        }

        Dictionary<string, Usual> usual = [];
        for (int i = 0; i < fields.Length; i++)
        {
            double deviation = Math.Sqrt(squares[i] / Math.Max(1, counts[i]));
            usual.Add(schema.Fields[fields[i]].Name, Market.Usual.Of(sums[i], deviation));
        }

        return usual;
    }

    /// <summary>Reads and standardises an owner's dataset, dropping rows with missing or out-of-range values.</summary>
    /// <exception cref="IOException">The table cannot be read.</exception>
    /// <exception cref="InvalidDataException">A column is missing, or fewer than half of the rows are complete.</exception>
    public PreparedRows Read(string path)
    {
        using var rows = Open(path, Schema);
        var prepared = new List<double[]>();
        var labels = new List<double>();
        int leftOut = 0;
        float[] inputs = new float[_inputs.All.Length];
        int[] gaps = new int[Schema.Fields.Length];
        while (rows.Read())
        {
            _inputs.Write(rows, inputs);
            double label = Target.Scaled(rows[_target]);
            if (double.IsNaN(label) || Array.Exists(inputs, float.IsNaN))
            {
                leftOut++;
                gaps[_target] += double.IsNaN(label) ? 1 : 0;
                var blank = _inputs.All.Where((_, i) => float.IsNaN(inputs[i]));
                foreach (int field in blank.Select(input => input.Field).Distinct())
                {
                    gaps[field]++;
                }

                continue;
            }

            prepared.Add(Standardised(rows, inputs));
            labels.Add(label);
        }

        if (prepared.Count >= leftOut)
        {
            return new PreparedRows(prepared, labels, leftOut);
        }

        var (worst, missing) = gaps.Index().MaxBy(gap => gap.Item);
        string misfit = rows.Misfits.All is [var first, ..] ? $"; {first}" : "";
        string advice = worst == _target ? "Share only the rows that have the target" : "Ask the buyer to order without";
        throw new InvalidDataException(
            $"Only {prepared.Count} of {prepared.Count + leftOut} rows have a value in every column, and a sale needs half{misfit}. "
                + $"{advice} '{Schema.Fields[worst].Name}', which is missing in {missing} rows."
        );
    }

    /// <summary>Converts weights to the columns' original units: the intercept, then one coefficient per feature.</summary>
    public IReadOnlyList<double> InOwnUnits(IReadOnlyList<double> weights)
    {
        double[] own = [.. weights.Skip(1).Select((w, i) => w * Target.Spread / _usual[i].Spread)];
        double centring = own.Select((w, i) => w * _usual[i].Centre).Sum();
        double intercept = Target.Centre + (weights[0] * Target.Spread) - centring;
        return [intercept, .. own];
    }

    /// <summary>Whether a feature is a number that must be standardised before it is rounded to float32.</summary>
    internal bool ExceedsFloat(int feature) =>
        Schema.Fields[_inputs.All[feature].Field].IsNumeric && Rounding.ExceedsFloat(_usual[feature].Centre, _usual[feature].Spread);

    /// <summary>A row's standardised features, after a 1 for the intercept.</summary>
    private double[] Standardised(SchemaRows rows, float[] inputs)
    {
        double[] row = new double[1 + inputs.Length];
        row[0] = 1;
        for (int i = 0; i < inputs.Length; i++)
        {
            double value = ExceedsFloat(i) ? rows[_inputs.All[i].Field] : inputs[i];
            row[1 + i] = _usual[i].Scaled(value);
        }

        return row;
    }

    private static bool HasScale(SchemaField field) => field is { IsNumeric: true, IsScaled: true } || field.Parts.Contains(DatePart.Day);

    private static SchemaRows Open(string path, TableSchema schema)
    {
        var rows = SchemaRows.Open(path, schema, mapping: null, options: null);
        rows.BelievesBounds = true;
        string[] missing =
        [
            .. rows.Misfits.All.Where(m => m.Kind == MisfitKind.NoColumn).Select(m => m.Field.Name),
            .. rows.HasTarget || schema.Target is null ? [] : new[] { schema.Fields[schema.Target ?? 0].Name },
        ];
        if (missing.Length > 0)
        {
            rows.Dispose();
            throw new InvalidDataException($"The table has no column {string.Join(" or ", missing.Select(m => $"'{m}'"))}.");
        }

        return rows;
    }
}
