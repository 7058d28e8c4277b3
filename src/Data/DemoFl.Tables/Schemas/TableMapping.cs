using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Tables;

/// <summary>Maps one owner's file to a schema where the two differ. Never leaves the owner. Immutable.</summary>
/// <param name="Fields">By the fields' names in the schema.</param>
internal sealed record TableMapping(ImmutableSortedDictionary<string, FieldMapping> Fields)
{
    /// <summary>The identity mapping.</summary>
    public static TableMapping None { get; } = new(ImmutableSortedDictionary.Create<string, FieldMapping>(StringComparer.Ordinal));

    /// <summary>The saved decimal mark, encoding and sheet.</summary>
    internal TableOptions Options { get; init; } = new();

    /// <summary>Whether rows that look like totals are data.</summary>
    internal bool KeepsTotals { get; init; }

    /// <summary>Whether a first row that looks like units is data.</summary>
    internal bool KeepsFirstRow { get; init; }

    /// <summary>Whether it says nothing.</summary>
    internal bool IsEmpty => Fields.IsEmpty && Options == None.Options && !KeepsTotals && !KeepsFirstRow;

    /// <summary>Completes parsing options with those saved in the mapping. The given options take precedence.</summary>
    public TableOptions Complete(TableOptions? options) =>
        options is null
            ? Options
            : options with
            {
                Mark = options.Mark == DecimalMark.Unknown ? Options.Mark : options.Mark,
                Encoding = options.Encoding ?? Options.Encoding,
                Sheet = options.Sheet ?? Options.Sheet,
            };

    /// <summary>A field's mapping; the identity if it has no entry.</summary>
    public FieldMapping Of(string field) => Fields.GetValueOrDefault(field) ?? FieldMapping.Same;

    /// <summary>Reads a mapping file in the format of <see cref="ToJson"/>.</summary>
    /// <exception cref="InvalidDataException">The mapping is missing or invalid; the message names the file.</exception>
    public static TableMapping Read(string path)
    {
        try
        {
            var document = JsonSerializer.Deserialize(SchemaText.WithoutBom(File.ReadAllBytes(path)), TablesJson.Default.MappingDocument);
            var fields = document?.Fields ?? throw new JsonException("it has no 'fields'");
            if (LostDeclarations.In(document).FirstOrDefault() is { } lost)
            {
                throw new JsonException(lost);
            }

            return new TableMapping(fields.ToImmutableSortedDictionary(f => f.Key, f => MappingOf(f.Value), StringComparer.Ordinal))
            {
                Options = new TableOptions(Mark: MarkOf(document.Decimal), Encoding: EncodingOf(document.Encoding), Sheet: document.Sheet),
                KeepsTotals = document.KeepTotals == true,
                KeepsFirstRow = document.KeepFirstRow == true,
            };
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"{path} is not a valid mapping ({e.Message.TrimEnd('.')}); `demofl data check --out` writes one.",
                e
            );
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new InvalidDataException($"There is no mapping {path}; `demofl data check --out` writes one.", e);
        }
    }

    /// <summary>Serialises the mapping.</summary>
    public string ToJson() =>
        SchemaText.Write(
            new MappingDocument
            {
                Decimal = Options.Mark == DecimalMark.Unknown ? null : Options.Mark.ToString().ToLowerInvariant(),
                Encoding = Options.Encoding?.WebName,
                Sheet = Options.Sheet,
                KeepTotals = KeepsTotals ? true : null,
                KeepFirstRow = KeepsFirstRow ? true : null,
                Fields = new(Fields.ToDictionary(f => f.Key, f => DocumentOf(f.Value)), StringComparer.Ordinal),
            }
        );

    private static DecimalMark MarkOf(string? name) =>
        name switch
        {
            null => DecimalMark.Unknown,
            "point" => DecimalMark.Point,
            "comma" => DecimalMark.Comma,
            _ => throw new JsonException($"decimal is '{name}', and may be point or comma"),
        };

    private static Encoding? EncodingOf(string? name)
    {
        try
        {
            return name is null ? null : CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new JsonException($"the encoding '{name}' is unknown; use a name such as utf-8 or windows-1250", e);
        }
    }

    private static FieldMapping MappingOf(FieldMappingDocument? mapping) =>
        mapping is null
            ? FieldMapping.Same
            : new FieldMapping
            {
                Column = mapping.Column,
                Factor = mapping.Factor ?? 1,
                Offset = mapping.Offset ?? 0,
                Missing = [.. mapping.Missing ?? []],
                Codes = (mapping.Codes ?? []).ToImmutableSortedDictionary(StringComparer.Ordinal),
                Symbol = mapping.Symbol,
                IsAsWritten = mapping.AsWritten == true,
                Format =
                    mapping.Format is { } format && DateFormat.Error(format) is { } error ? throw new JsonException(error) : mapping.Format,
                Censored = mapping.Censored switch
                {
                    null => null,
                    "limit" => CensoredValues.Limit,
                    "half" => CensoredValues.Half,
                    "missing" => CensoredValues.Missing,
                    _ => throw new JsonException($"censored is '{mapping.Censored}', and may be limit, half or missing"),
                },
                MonthFirst = mapping.Dates switch
                {
                    null => null,
                    "month-first" => true,
                    "day-first" => false,
                    _ => throw new JsonException($"dates are '{mapping.Dates}', and may be day-first or month-first"),
                },
            };

    private static FieldMappingDocument DocumentOf(FieldMapping mapping) =>
        new()
        {
            Column = mapping.Column,
            Factor = mapping.Factor == 1 ? null : mapping.Factor,
            Offset = mapping.Offset == 0 ? null : mapping.Offset,
            Codes = mapping.Codes.IsEmpty ? null : new SortedDictionary<string, string>(mapping.Codes, StringComparer.Ordinal),
            Missing = mapping.Missing.IsEmpty ? null : [.. mapping.Missing],
            Symbol = mapping.Symbol,
            Format = mapping.Format,
            AsWritten = mapping.IsAsWritten ? true : null,
            Censored = mapping.Censored?.ToString().ToLowerInvariant(),
            Dates = mapping.MonthFirst switch
            {
                null => null,
                true => "month-first",
                _ => "day-first",
            },
        };
}

/// <summary>JSON form of a mapping.</summary>
internal sealed class MappingDocument
{
    public string? Decimal { get; set; }

    public string? Encoding { get; set; }

    public string? Sheet { get; set; }

    public bool? KeepTotals { get; set; }

    public bool? KeepFirstRow { get; set; }

    public SortedDictionary<string, FieldMappingDocument>? Fields { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }
}

/// <summary>JSON form of one field's mapping.</summary>
internal sealed class FieldMappingDocument
{
    public string? Column { get; set; }

    public double? Factor { get; set; }

    public double? Offset { get; set; }

    public SortedDictionary<string, string>? Codes { get; set; }

    public List<string>? Missing { get; set; }

    public string? Symbol { get; set; }

    public string? Censored { get; set; }

    public string? Format { get; set; }

    public string? Dates { get; set; }

    public bool? AsWritten { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }
}
