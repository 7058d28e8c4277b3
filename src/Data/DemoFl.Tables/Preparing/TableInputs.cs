using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// Feature encoding of a row. It depends only on the schema, so it is the same for every owner and file: numbers unchanged (NaN if
/// missing), categories one-hot, dates by component. The model does the scaling and imputation. Immutable.
/// </summary>
internal sealed class TableInputs
{
    /// <summary>Maximum number of features.</summary>
    public const int Most = 1_000_000;

    private readonly (int Field, int First, SchemaField Of)[] _offsets;

    /// <exception cref="InvalidDataException">The schema yields no features, or too many.</exception>
    public TableInputs(TableSchema schema)
    {
        var inputs = ImmutableArray.CreateBuilder<ModelInput>();
        var offsets = new List<(int, int, SchemaField)>();
        foreach (int field in schema.Inputs)
        {
            offsets.Add((field, inputs.Count, schema.Fields[field]));
            inputs.AddRange(Of(field, schema.Fields[field]));
        }

        All = inputs.DrainToImmutable();
        _offsets = [.. offsets];
        if (All.Length is 0 or > Most)
        {
            throw new InvalidDataException(
                $"The schema has {All.Length} inputs for a model, and 1 to {Most} are allowed; each category and date component counts as one."
            );
        }
    }

    /// <summary>The features, in order.</summary>
    public ImmutableArray<ModelInput> All { get; }

    /// <summary>Encodes the current row.</summary>
    public void Write(SchemaRows row, Span<float> inputs) => Write(row.Values, inputs);

    /// <summary>Encodes a row's values by schema field.</summary>
    internal void Write(ReadOnlySpan<double> row, Span<float> inputs)
    {
        foreach (var (field, first, of) in _offsets)
        {
            double value = row[field];
            if (of.Type == FieldType.Category)
            {
                WriteOneHot(inputs.Slice(first, of.Levels.Length), value, of.Fill);
            }
            else if (of.Type == FieldType.Date)
            {
                WriteDate(inputs[first..], value, of.Parts);
            }
            else
            {
                inputs[first] = (float)(of.FixedScale is var (center, scale) ? (value - center) / scale : value);
            }

            if (of.Indicator)
            {
                inputs[first + WidthOf(of)] = double.IsNaN(value) ? 1 : 0;
            }
        }
    }

    private static void WriteOneHot(Span<float> categories, double value, FillIn fill)
    {
        categories.Fill(double.IsNaN(value) && fill == FillIn.MostFrequent ? float.NaN : 0);
        if (!double.IsNaN(value))
        {
            categories[(int)value] = 1;
        }
    }

    private static void WriteDate(Span<float> inputs, double days, ImmutableArray<DatePart> parts)
    {
        foreach (var part in parts)
        {
            int width = WidthOf(part);
            if (part == DatePart.Day)
            {
                inputs[0] = (float)days;
            }
            else
            {
                inputs[..width].Clear();
                if (!double.IsNaN(days))
                {
                    inputs[DateLevels.PlaceOf(part, days)] = 1;
                }
            }

            inputs = inputs[width..];
        }
    }

    private static IEnumerable<ModelInput> Of(int index, SchemaField field)
    {
        var inputs = field.Type switch
        {
            FieldType.Category => field.Levels.Select(category => new ModelInput($"{field.Name}={category}", index)),
            FieldType.Date => field.Parts.SelectMany(part => Of(index, field.Name, part)),
            FieldType.YesNo => [new ModelInput($"{field.Name}={field.Levels[1]}", index, IsMeasured: true)],
            _ => [new ModelInput(field.Name, index, IsMeasured: true, IsScaled: field.IsScaled)],
        };
        return field.Indicator ? inputs.Append(new ModelInput($"{field.Name} missing", index)) : inputs;
    }

    private static IEnumerable<ModelInput> Of(int index, string name, DatePart part) =>
        part == DatePart.Day
            ? [new ModelInput(name, index, IsMeasured: true, IsScaled: true)]
            : DateLevels.Of(part).Select(category => new ModelInput($"{name}={category}", index));

    private static int WidthOf(SchemaField field) =>
        field.Type switch
        {
            FieldType.Category => field.Levels.Length,
            FieldType.Date => field.Parts.Sum(WidthOf),
            _ => 1,
        };

    private static int WidthOf(DatePart part) => part == DatePart.Day ? 1 : DateLevels.Of(part).Length;
}
