using System.Collections.Immutable;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace DemoFl.Tables;

/// <summary>Schemas as JSON and back.</summary>
internal static partial class SchemaText
{
    private static readonly (FieldType Type, string Name)[] Types =
    [
        (FieldType.Number, "number"),
        (FieldType.Integer, "integer"),
        (FieldType.YesNo, "boolean"),
        (FieldType.Category, "string"),
        (FieldType.Date, "date"),
        (FieldType.Text, "string"),
    ];

    private static readonly (FillIn Fill, string Name)[] Fills =
    [
        (FillIn.Usual, "mean"),
        (FillIn.Usual, "none"),
        (FillIn.Median, "median"),
        (FillIn.MostFrequent, "most-frequent"),
    ];

    /// <summary>Leaves non-ASCII characters unescaped, for readability.</summary>
    private static readonly TablesJson Readable = new(
        new JsonSerializerOptions(TablesJson.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }
    );

    public static string Of(TableSchema schema, Func<SchemaField, FieldDocument> form) =>
        Write(
            new SchemaDocument
            {
                Fields = [.. schema.Fields.Select(form)],
                PrimaryKey = schema.Identifier is { } identifier
                    ? JsonSerializer.SerializeToElement(schema.Fields[identifier].Name, Readable.String)
                    : null,
                Target = schema.Target is { } target ? schema.Fields[target].Name : null,
            }
        );

    /// <summary>The file's <c>center</c> and <c>scale</c> if float32 needs them, with a factor of 2 to spare; otherwise null.</summary>
    public static (double Center, double Scale)? FixedScaleOf(SchemaField field)
    {
        if (!field.IsNumeric || NumberIn(field.Source.Center) is not { } center)
        {
            return null;
        }

        if (NumberIn(field.Source.Scale) is not { } scale || scale <= 0)
        {
            return null;
        }

        return Rounding.ExceedsFloat(2 * center, scale) ? (center, scale) : null;
    }

    public static string Of(SchemaField field) => Write(new SchemaDocument { Fields = [DocumentOf(field)] });

    public static string Write(MappingDocument mapping) => JsonSerializer.Serialize(mapping, Readable.MappingDocument) + "\n";

    /// <exception cref="InvalidDataException">The schema is invalid.</exception>
    public static TableSchema Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            var document = JsonSerializer.Deserialize(WithoutBom(json), Readable.SchemaDocument);
            if (document?.Fields is null)
            {
                throw new InvalidDataException(
                    "it has no 'fields'; a schema is {\"fields\": [{\"name\": \"age\", \"type\": \"number\"}], \"target\": \"outcome\"}"
                );
            }

            var fields = document.Fields.Select(f => FieldOf(f, document.MissingValues));
            return new TableSchema([.. fields], document.Target, KeyOf(document.PrimaryKey));
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"it is not valid schema JSON, in line {(e.LineNumber ?? 0) + 1}{(e.Path is { } path ? $", {path}" : "")}",
                e
            );
        }
    }

    /// <summary>The top-level properties that DemoFl does not know, of a schema that <see cref="Parse"/> accepts.</summary>
    public static Dictionary<string, JsonElement> OthersIn(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(WithoutBom(json), Readable.SchemaDocument)!.Others ?? [];

    public static ReadOnlySpan<byte> WithoutBom(ReadOnlySpan<byte> json) => json.StartsWith("\uFEFF"u8) ? json[3..] : json;

    private static string Write(SchemaDocument schema) => JsonSerializer.Serialize(schema, Readable.SchemaDocument) + "\n";

    /// <summary>The canonical form of a field.</summary>
    public static FieldDocument DocumentOf(SchemaField field) =>
        new()
        {
            Name = field.Name,
            Type = Types.First(t => t.Type == field.Type).Name,
            Format = field.Notation.Format,
            DecimalChar = field.Notation.Mark == DecimalMark.Comma ? "," : null,
            GroupChar = field.Notation.Mark switch
            {
                DecimalMark.Comma => ".",
                DecimalMark.Point => ",",
                _ => null,
            },
            Description = field.Description,
            Unit = field.Unit,
            Categories =
                field.Type == FieldType.Category
                    ? [.. field.Levels.Select(l => JsonSerializer.SerializeToElement(l, Readable.String))]
                    : null,
            FalseValues = field.Type == FieldType.YesNo ? [field.Levels[0], .. field.Notation.SpellingsOf(0)] : null,
            TrueValues = field.Type == FieldType.YesNo ? [field.Levels[1], .. field.Notation.SpellingsOf(1)] : null,
            Constraints = field is { Minimum: null, Maximum: null }
                ? null
                : new ConstraintsDocument
                {
                    Minimum = field.ExcludesMinimum ? null : Element(field.Minimum),
                    Maximum = field.ExcludesMaximum ? null : Element(field.Maximum),
                    ExclusiveMinimum = field.ExcludesMinimum ? Element(field.Minimum) : null,
                    ExclusiveMaximum = field.ExcludesMaximum ? Element(field.Maximum) : null,
                },
            MissingValues = MissingValuesOf(field),
            MissingRanges = field.MissingRanges.IsEmpty ? null : [.. field.MissingRanges],
            RareAs = field.RareAs,
            Censored = field.Censored is { } rule ? Element(rule.ToString().ToLowerInvariant()) : null,
            Fill = FillTextOf(field),
            Indicator = field.Indicator ? true : null,
            Scaled = field.IsScaled ? null : false,
            Center = Element(field.FixedScale?.Center),
            Scale = Element(field.FixedScale?.Scale),
            Parts = field.Type == FieldType.Date ? [.. field.Parts.Select(p => p.ToString().ToLowerInvariant())] : null,
            Question = field.Question,
            KeptBy = field.KeptBy,
        };

    public static JsonElement Element(string text) => JsonSerializer.SerializeToElement(text, Readable.String);

    /// <summary>A node knows the default markers, but refuses one that could be a category unless it is listed.</summary>
    private static List<JsonElement>? MissingValuesOf(SchemaField field)
    {
        var doubtful = field.Markers.Except(field.Levels).Where(marker => MissingCodes.CouldBeCategory(marker, field));
        List<JsonElement> listed = [.. field.Missing.Concat(doubtful).Select(Element)];
        return listed is [] ? null : listed;
    }

    private static double? NumberIn(JsonElement? element) =>
        element is { ValueKind: JsonValueKind.Number } number && number.TryGetDouble(out double value) && double.IsFinite(value)
            ? value
            : null;

    public static JsonElement? Element(double? number) =>
        number is { } value ? JsonSerializer.SerializeToElement(value, Readable.Double) : null;

    private static SchemaField FieldOf(FieldDocument? field, List<JsonElement>? missing)
    {
        string name = field?.Name ?? throw new InvalidDataException("a field has no name");
        if (field.Exclude == true)
        {
            return new SchemaField(name, FieldType.Text) { Source = field };
        }

        ImmutableArray<string> categories = [.. (field.Categories ?? field.Constraints?.Enum ?? []).Select(TextOf)];
        var type = (field.Type ?? "string", categories.IsEmpty) switch
        {
            ("boolean", _) => FieldType.YesNo,
            ("string" or "integer" or "number" or "any" or "year", false) => FieldType.Category,
            ("number" or "time" or "duration", _) => FieldType.Number,
            ("integer" or "year", _) => FieldType.Integer,
            ("date" or "datetime", _) => FieldType.Date,
            ("string" or "any", _) => FieldType.Text,
            _ => throw new InvalidDataException(
                $"'{name}' has the type '{field.Type}'; known are number, integer, boolean, date, datetime, time, duration and string, "
                    + "which is a category where it has 'categories'"
            ),
        };
        if (type == FieldType.YesNo)
        {
            categories = [field.FalseValues?.FirstOrDefault() ?? "no", field.TrueValues?.FirstOrDefault() ?? "yes"];
        }

        if (type is not (FieldType.Number or FieldType.Integer))
        {
            field = field with { Constraints = field.Constraints?.IgnoringExclusiveBounds() };
        }

        var markers = (field.MissingValues ?? missing ?? []).Select(TextOf).ToLookup(m => MissingValue.Is(m));
        string? fillName = field
            .Fill?.Replace(VersionGuard, "", StringComparison.Ordinal)
            .Replace(FixedScaleGuard, "", StringComparison.Ordinal);
        var parsed = new SchemaField(name, type)
        {
            Description = field.Description,
            Unit = field.Unit ?? (field.Type is "time" or "duration" ? QuantityText.Seconds : null),
            Levels = categories,
            Missing = [.. markers[false]],
            Markers = [.. markers[true]],
            MissingRanges = [.. field.MissingRanges ?? []],
            RareAs = field.RareAs,
            Censored = field.Censored?.ToString() switch
            {
                "limit" => CensoredValues.Limit,
                "half" => CensoredValues.Half,
                "missing" => CensoredValues.Missing,
                _ => null,
            },
            Source = field,
            Minimum = NumberOf(name, field.Constraints?.Minimum),
            Maximum = NumberOf(name, field.Constraints?.Maximum),
            Fill = FillOf(name, field.Fill, fillName),
            Indicator = field.Indicator ?? false,
            IsScaled = field.Scaled ?? true,
            Parts = type == FieldType.Date ? PartsOf(name, field) : [],
            Question = field.Question,
            KeptBy = field.KeptBy,
        };
        return WithExclusiveBounds(parsed, field.Constraints) with
        {
            Notation = FieldNotation.Of(field, parsed),
            FixedScale = field.Fill?.EndsWith(FixedScaleGuard, StringComparison.Ordinal) == true ? FixedScaleOf(parsed) : null,
        };
    }

    /// <summary>Applies the exclusive bounds that are at least as tight as the inclusive ones.</summary>
    private static SchemaField WithExclusiveBounds(SchemaField field, ConstraintsDocument? constraints)
    {
        if (NumberOf(field.Name, constraints?.ExclusiveMinimum) is { } minimum && !field.IsBelow(minimum))
        {
            field = field with { Minimum = minimum, ExcludesMinimum = true };
        }

        return NumberOf(field.Name, constraints?.ExclusiveMaximum) is { } maximum && !field.IsAbove(maximum)
            ? field with
            {
                Maximum = maximum,
                ExcludesMaximum = true,
            }
            : field;
    }

    private static ImmutableArray<DatePart> PartsOf(string name, FieldDocument field) =>
        field.Parts is { } parts ? [.. parts.Select(part => PartOf(name, part))] : [DatePart.Weekday];

    private static DatePart PartOf(string name, string part) =>
        Enum.TryParse(part, ignoreCase: true, out DatePart known) && Enum.IsDefined(known)
            ? known
            : throw new InvalidDataException($"'{name}' has the part '{part}'; known are weekday, month, hour and day");

    private static string TextOf(JsonElement category) =>
        category.ValueKind == JsonValueKind.Object && category.TryGetProperty("value", out var value)
            ? value.ToString()
            : category.ToString();

    private static double? NumberOf(string name, JsonElement? bound)
    {
        if (bound is null)
        {
            return null;
        }

        if (
            double.TryParse(bound.Value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            && double.IsFinite(number)
        )
        {
            return number;
        }

        if (DurationCell.Seconds(bound.Value.ToString()) is { } seconds)
        {
            return (double)seconds;
        }

        throw new InvalidDataException($"'{name}' has a minimum or maximum that is not a number");
    }

    private static string? KeyOf(JsonElement? key) =>
        key?.ValueKind switch
        {
            null => null,
            JsonValueKind.String => key.Value.GetString(),
            JsonValueKind.Array when key.Value.GetArrayLength() == 1 => key.Value[0].ToString(),
            _ => throw new InvalidDataException("the primaryKey must be one field"),
        };

    private static string? FillTextOf(SchemaField field)
    {
        if (NeedsGuard(field) || field.FixedScale is not null)
        {
            return GuardedFill(field);
        }

        if (field.Fill == FillIn.Usual)
        {
            return null;
        }

        return Fills.First(f => f.Fill == field.Fill).Name;
    }

    private static FillIn FillOf(string column, string? written, string? fillName)
    {
        if (written is null)
        {
            return FillIn.Usual;
        }

        if (Fills.FirstOrDefault(f => f.Name == fillName) is { Name: not null } fill)
        {
            return fill.Fill;
        }

        throw new InvalidDataException($"'{column}' has the fill '{written}'; known are {string.Join(", ", Fills.Select(f => f.Name))}");
    }
}
