using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// A federation's shared schema: its features and target. Other columns of the owners' files are ignored. Immutable; equal if the JSON is
/// equal.
/// </summary>
internal sealed partial record TableSchema
{
    /// <summary>Maximum JSON size, so that a schema fits in one message.</summary>
    public const int MaxBytes = 1 << 20;

    /// <param name="fields">In the order of the model's inputs.</param>
    /// <param name="target">The target's name, or null.</param>
    /// <param name="identifier">The primary key's name, or null.</param>
    /// <exception cref="InvalidDataException">The schema is invalid; the message lists all errors.</exception>
    public TableSchema(ImmutableArray<SchemaField> fields, string? target = null, string? identifier = null)
    {
        Fields = fields;
        Target = IndexOf(fields, target);
        Identifier = IndexOf(fields, identifier);
        string[] errors = [.. SchemaRules.Errors(fields, target, identifier)];
        if (errors.Length > 0)
        {
            throw new InvalidDataException($"The schema is invalid: {string.Join("; ", errors)}.");
        }

        Inputs = [.. Enumerable.Range(0, fields.Length).Where(IsInput)];

        bool IsInput(int index) => index != Target && index != Identifier && fields[index].Type != FieldType.Text;
    }

    /// <summary>All columns.</summary>
    public ImmutableArray<SchemaField> Fields { get; }

    /// <summary>Index of the target field, or null.</summary>
    public int? Target { get; }

    /// <summary>Index of the primary key, such as a patient number, or null.</summary>
    public int? Identifier { get; }

    /// <summary>Indices of the feature fields.</summary>
    public ImmutableArray<int> Inputs { get; }

    /// <summary>Parses a Frictionless Table Schema, extended with <c>target</c> and preprocessing properties.</summary>
    /// <exception cref="InvalidDataException">The schema is invalid; the message says why.</exception>
    public static TableSchema Parse(ReadOnlySpan<byte> json) => SchemaText.Parse(json);

    /// <summary>Reads a file.</summary>
    /// <exception cref="InvalidDataException">The schema is missing or invalid; the message names the file.</exception>
    public static TableSchema Read(string path) => Read(path, isOfNewJob: true);

    /// <summary>Reads the schema of a run that has begun, which must keep its reading even if that has lost a declaration.</summary>
    internal static TableSchema ReadStored(string path) => Read(path, isOfNewJob: false);

    private static TableSchema Read(string path, bool isOfNewJob)
    {
        try
        {
            if (new FileInfo(path).Length > MaxBytes)
            {
                throw new InvalidDataException($"it has more than {MaxBytes / 1024} KiB; leave out columns that nobody needs");
            }

            byte[] json = File.ReadAllBytes(path);
            var schema = SchemaText.Parse(json);
            string[] lost = isOfNewJob ? [.. LostDeclarations.In(schema, SchemaText.OthersIn(json))] : [];
            return lost is [] ? schema : throw new InvalidDataException($"The schema is invalid: {string.Join("; ", lost)}.");
        }
        catch (Exception e) when (e is InvalidDataException or FileNotFoundException or DirectoryNotFoundException)
        {
            throw new InvalidDataException(
                $"{path}: {(e is InvalidDataException ? e.Message : "there is no such schema; `demofl data describe` writes one.")}",
                e
            );
        }
    }

    /// <summary>The canonical JSON, which is hashed and signed.</summary>
    public string ToJson() => SchemaText.Of(this, SchemaText.DocumentOf);

    /// <summary>
    /// The JSON for a schema file. It parses to an equal schema, and also keeps excluded fields and the properties that only other Table
    /// Schema tools need.
    /// </summary>
    public string ToFileJson() => SchemaText.Of(this, SchemaFile.DocumentOf);

    /// <summary>The schema of a linear model or neural network, which applies the file's <c>center</c> and <c>scale</c>.</summary>
    internal TableSchema ForModels() =>
        WithFields(Fields.Select((f, i) => i == Target ? f : f with { FixedScale = SchemaText.FixedScaleOf(f) }));

    /// <summary>Other fields with the same target and identifier.</summary>
    internal TableSchema WithFields(IEnumerable<SchemaField> fields) =>
        new([.. fields], Target is { } target ? Fields[target].Name : null, Identifier is { } identifier ? Fields[identifier].Name : null);

    /// <summary>The fields that are neither the target nor yield a feature, each with the reason.</summary>
    public IEnumerable<(string Column, string Reason)> NotLearned()
    {
        foreach (var (index, field) in Fields.Index())
        {
            bool isDateWithoutParts = field is { Type: FieldType.Date, Parts.IsEmpty: true };
            if (index == Identifier || field.Type == FieldType.Text || isDateWithoutParts)
            {
                yield return (field.Name, WhyNotLearned(field, index));
            }
        }
    }

    /// <inheritdoc/>
    public bool Equals(TableSchema? other) => other is not null && ToJson() == other.ToJson();

    /// <inheritdoc/>
    public override int GetHashCode() => ToJson().GetHashCode(StringComparison.Ordinal);

    private static int? IndexOf(ImmutableArray<SchemaField> fields, string? name)
    {
        if (name is null)
        {
            return null;
        }

        foreach (var (index, field) in fields.Index())
        {
            if (field.Name == name)
            {
                return index;
            }
        }

        return null;
    }

    private string WhyNotLearned(SchemaField field, int index)
    {
        if (field.IsExcluded)
        {
            return "excluded by the schema";
        }

        if (index == Identifier)
        {
            return "the row identifier (primaryKey)";
        }

        if (field.Type == FieldType.Date)
        {
            return "a date without \"parts\"";
        }

        return "text without \"categories\" in the schema";
    }
}
