using DemoFl.Learning;
using DemoFl.Market;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>A decrypted model in the form of the product's tabular models, so that <c>demofl model</c> opens it.</summary>
internal sealed class BoughtModel
{
    /// <summary>With a smaller share of blanks in a column, training has not learned their effect.</summary>
    private const double LeastBlanks = 0.01;

    private readonly ParameterLayout _layout;
    private readonly float[] _values;
    private readonly Dictionary<string, string> _metadata;

    /// <param name="columns">Features and target.</param>
    /// <param name="weights">Standardised weights, starting with the intercept.</param>
    /// <param name="means">Standardised means, starting with the target's; null for a sale without guarantees.</param>
    /// <param name="ticks">The names of the columns in which a blank means no.</param>
    public BoughtModel(ModelColumns columns, IReadOnlyList<double> weights, IReadOnlyList<double>? means, params IEnumerable<string> ticks)
    {
        var task = new TableTask(SchemaOf(columns));
        var own = columns.InOwnUnits(weights);
        var scales = columns.Scales;
        var inputs = new BoughtInput[task.Inputs.All.Length];
        foreach (var (i, input) in task.Inputs.All.Index())
        {
            var (centre, spread) = scales[i];
            inputs[i] = InputOf(task.Schema.Fields[input.Field], input, own[i + 1], centre);
            if (means is not null)
            {
                inputs[i] = inputs[i] with { Usual = centre + (spread * means[i + 1]) };
            }
        }

        Inputs = WithTrainedBlanks(inputs, [.. ticks]);
        Intercept = own[0];

        // The model file encodes a blank date as no month, weekday or hour. Centring each such group makes that the average.
        double[] dense = [.. weights.Skip(1), weights[0]];
        FieldType TypeOf(int i) => task.Schema.Fields[task.Inputs.All[i].Field].Type;
        bool IsDatePart(int i) => Inputs[i].Level is not null && TypeOf(i) == FieldType.Date;
        foreach (var part in Enumerable.Range(0, Inputs.Count).Where(IsDatePart).GroupBy(i => Inputs[i].Column))
        {
            double average = part.Sum(i => dense[i] * Inputs[i].Usual);
            dense[^1] += average;
            part.ToList().ForEach(i => dense[i] -= average);
        }

        // The tensors of PreparationLayer, then those of the dense layer.
        Usual[] remaining = [.. scales.Select((s, i) => columns.ExceedsFloat(i) ? Usual.None : s)];
        double[] values =
        [
            .. remaining.Select(s => s.Centre),
            .. remaining.Select(s => 1 / s.Spread),
            .. Inputs.Select((x, i) => columns.ExceedsFloat(i) ? scales[i].Scaled(x.Usual) : x.Usual),
            columns.Target.Centre,
            columns.Target.Spread,
            .. dense,
        ];
        string spec = Models.Prepared("linear");
        _layout = task.Build(spec).Layout;
        _values = [.. values.Select(v => (float)v)];
        _metadata = new() { ["model"] = spec, [TableTask.Fact] = task.Text };
    }

    public double Intercept { get; }

    public IReadOnlyList<BoughtInput> Inputs { get; }

    public TableModel Open() => TableModel.Of(_layout, _values, _metadata)!;

    public byte[] ToSafetensors()
    {
        using var file = new MemoryStream();
        Safetensors.Write(file, _layout, _values, _metadata);
        return file.ToArray();
    }

    /// <summary>Trainers encode a blank category or tick box as zeros. If they had such rows, predictions must do the same.</summary>
    private static BoughtInput[] WithTrainedBlanks(BoughtInput[] inputs, HashSet<string> ticks)
    {
        var oneHot = inputs.Where(x => x is { Level: not null, Otherwise: null } || ticks.Contains(x.Column));
        HashSet<string> trained = [];
        foreach (var column in oneHot.GroupBy(x => x.Column))
        {
            double shareOfBlanks = 1 - column.Sum(x => x.Usual);
            if (shareOfBlanks >= LeastBlanks)
            {
                trained.Add(column.Key);
            }
        }

        return [.. inputs.Select(x => trained.Contains(x.Column) ? x with { Usual = 0 } : x)];
    }

    /// <summary>
    /// Marks categories as imputed, so that a blank gets their frequencies. A yes/no target becomes a number with its own name: least
    /// squares gives a score, which a classifier's file would present as a probability.
    /// </summary>
    private static TableSchema SchemaOf(ModelColumns columns)
    {
        var schema = columns.Schema;
        var target = schema.Fields[schema.Target!.Value];
        target = target.IsNumeric ? target : new SchemaField($"linear score of {target.Name}={target.Levels[1]}", FieldType.Number);
        var features = schema.Inputs.Select(i => FeatureOf(schema.Fields[i], columns));

        // The owners may happen to have only integers in a column, but the model applies to fractions too.
        var fields = features.Append(target).Select(f => f.IsNumeric ? f with { Type = FieldType.Number } : f);
        return new TableSchema([.. fields], target.Name);
    }

    private static SchemaField FeatureOf(SchemaField field, ModelColumns columns)
    {
        if (field.HasLevels)
        {
            field = field with { Fill = FillIn.MostFrequent };
        }

        if (field is not { IsNumeric: true, IsScaled: true } || !columns.Usual.TryGetValue(field.Name, out var usual))
        {
            return field;
        }

        var (centre, spread) = usual;
        return Rounding.ExceedsFloat(centre, spread) ? field with { FixedScale = (centre, spread) } : field;
    }

    /// <summary>Without means, a number defaults to its coarse centre, and categories to equal frequencies.</summary>
    private static BoughtInput InputOf(SchemaField field, ModelInput input, double coefficient, double centre)
    {
        if (!input.Name.StartsWith($"{field.Name}=", StringComparison.Ordinal))
        {
            return new(input.Name, coefficient, centre, input.Name, IsDate: field.Type == FieldType.Date && input.IsMeasured);
        }

        string level = input.Name[(field.Name.Length + 1)..];
        if (field.HasLevels)
        {
            return new(
                input.Name,
                coefficient,
                1.0 / field.Levels.Length,
                field.Name,
                level,
                field.Type == FieldType.YesNo ? field.Levels[0] : null
            );
        }

        var part = field.Parts.First(p => DateLevels.Of(p).Contains(level));
        return new(input.Name, coefficient, 1.0 / DateLevels.Of(part).Length, $"{field.Name}: {part}", level);
    }
}

/// <param name="Name">The feature's name.</param>
/// <param name="Adds">Coefficient, in original units.</param>
/// <param name="Usual">The value of a blank input: the mean over the trainers' rows, or 0 if they trained on blanks.</param>
/// <param name="Column">The column or date component that the feature encodes.</param>
/// <param name="Level">The category that sets the feature to 1; null for a number.</param>
/// <param name="Otherwise">The other category of a yes/no column.</param>
/// <param name="IsDate">Whether the number counts days since 1970.</param>
internal sealed record BoughtInput(
    string Name,
    double Adds,
    double Usual,
    string Column,
    string? Level = null,
    string? Otherwise = null,
    bool IsDate = false
);
