using System.Collections.Immutable;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// Encodes rows using only the schema: numbers unchanged, booleans as 1 or 0, categories as indices, dates as their components. Immutable.
/// </summary>
internal sealed class TreeInputs
{
    private readonly (int Field, SchemaField Of, DatePart? Part)[] _sources;

    /// <param name="schema">Its inputs are the features; a date has several.</param>
    public TreeInputs(TableSchema schema)
    {
        _sources = [.. schema.Inputs.SelectMany(field => SourcesOf(field, schema.Fields[field]))];
        Features = [.. _sources.Select(source => FeatureOf(source.Of, source.Part))];
    }

    /// <summary>The features, in model order.</summary>
    public ImmutableArray<TreeFeature> Features { get; }

    /// <summary>Name of a category.</summary>
    public string LevelOf(int feature, int level) =>
        _sources[feature] is { Part: { } part } ? DateLevels.Of(part)[level] : _sources[feature].Of.Levels[level];

    /// <summary>Per feature, the value that is subtracted before rounding to float32; 0 unless float32 cannot resolve the column.</summary>
    internal ImmutableArray<double> Origins
    {
        get
        {
            if (field.IsDefaultOrEmpty)
            {
                field = [.. new double[_sources.Length]];
            }

            return field;
        }
        init;
    }

    /// <summary>Writes the current row's feature vector. A column that float32 cannot resolve is measured from its origin.</summary>
    public void Write(SchemaRows row, Span<float> values) => Write(row.Values, values);

    /// <summary>Writes the features of a row's values by schema field.</summary>
    internal void Write(ReadOnlySpan<double> row, Span<float> values)
    {
        var origins = Origins;
        for (int i = 0; i < _sources.Length; i++)
        {
            values[i] = (float)(ValueOf(row, i) - origins[i]);
        }
    }

    /// <summary>Writes the current row's features in double precision, without origins.</summary>
    internal void WriteUnrounded(SchemaRows row, Span<double> values)
    {
        for (int i = 0; i < _sources.Length; i++)
        {
            values[i] = ValueOf(row.Values, i);
        }
    }

    /// <summary>Whether the schema allows only integers in a feature.</summary>
    internal bool IsInteger(int feature) => FieldOf(feature).Type is FieldType.Integer or FieldType.YesNo;

    /// <summary>The column that a feature comes from.</summary>
    internal SchemaField FieldOf(int feature) => _sources[feature].Of;

    private double ValueOf(ReadOnlySpan<double> row, int feature)
    {
        double value = row[_sources[feature].Field];
        if (_sources[feature].Part is not { } part || part == DatePart.Day || double.IsNaN(value))
        {
            return value;
        }

        return DateLevels.PlaceOf(part, value);
    }

    private static IEnumerable<(int, SchemaField, DatePart?)> SourcesOf(int index, SchemaField field)
    {
        if (field.Type != FieldType.Date)
        {
            return [(index, field, null)];
        }

        return field.Parts.Select(part => (index, field, (DatePart?)part));
    }

    private static TreeFeature FeatureOf(SchemaField field, DatePart? datePart)
    {
        if (datePart is { } part)
        {
            return new TreeFeature($"{field.Name} {part}", DateLevels.Of(part).Length);
        }

        return new TreeFeature(field.Name, field.Type == FieldType.Category ? field.Levels.Length : 0);
    }
}
