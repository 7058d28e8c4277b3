using System.Collections.Immutable;
using System.Text.Json;

namespace DemoFl.Tables;

/// <summary>A column of the federation's shared schema. Immutable.</summary>
/// <param name="Name">Its name, which owners' files have or are mapped to.</param>
/// <param name="Type">Its data type.</param>
internal sealed record SchemaField(string Name, FieldType Type)
{
    /// <summary>Maximum number of categories.</summary>
    public const int MaxLevels = 1_000;

    /// <summary>The <see cref="RareAs"/> that reads rare values as missing.</summary>
    internal const string AsMissing = "missing";

    /// <summary>The unit, for display and conversion; null if none.</summary>
    public string? Unit { get; init; }

    /// <summary>A free-text description.</summary>
    public string? Description { get; init; }

    /// <summary>The categories by index; for a boolean, the false and true values.</summary>
    public ImmutableArray<string> Levels { get; init; } = [];

    /// <summary>Missing-value markers beyond the defaults, such as an empty cell.</summary>
    public ImmutableArray<string> Missing { get; init; } = [];

    /// <summary>The smallest valid value; null if unbounded.</summary>
    public double? Minimum { get; init; }

    /// <summary>The largest valid value; null if unbounded.</summary>
    public double? Maximum { get; init; }

    /// <summary>The imputation strategy.</summary>
    public FillIn Fill { get; init; }

    /// <summary>Whether a missing-value indicator is added as a feature.</summary>
    public bool Indicator { get; init; }

    /// <summary>Whether numbers are standardised to mean 0 and standard deviation 1 over all owners.</summary>
    public bool IsScaled { get; init; } = true;

    /// <summary>The features derived from a date.</summary>
    public ImmutableArray<DatePart> Parts { get; init; } = [];

    /// <summary>An open question from schema inference for the author; null once resolved.</summary>
    public string? Question { get; init; }

    /// <summary>Whether its cells are one of <see cref="Levels"/>.</summary>
    public bool HasLevels => Type is FieldType.Category or FieldType.YesNo;

    /// <summary>Whether its cells are numbers.</summary>
    public bool IsNumeric => Type is FieldType.Number or FieldType.Integer;

    /// <summary>
    /// The category, or <see cref="AsMissing"/>, as which an owner's rare unlisted values are read; null if they violate the schema.
    /// </summary>
    internal string? RareAs { get; init; }

    /// <summary>The index of the category <see cref="RareAs"/>, or NaN.</summary>
    internal double RareValue => RareAs is not null && Levels.IndexOf(RareAs) is >= 0 and var index ? index : double.NaN;

    /// <summary>How all sites read values beyond a detection limit; null if each one's mapping says it.</summary>
    internal CensoredValues? Censored { get; init; }

    /// <summary>The version of the call that has kept this column at the sites; null for a column of the owner's file.</summary>
    internal string? KeptBy { get; init; }

    internal FieldNotation Notation { get; init; } = FieldNotation.Detected;

    /// <summary>
    /// Public constants that standardise the numbers before they are rounded to float32. Only <see cref="TableSchema.ForModels"/> takes
    /// them from the file, because the other tasks do not need them.
    /// </summary>
    internal (double Center, double Scale)? FixedScale { get; init; }

    /// <summary>See <see cref="TableSchema.WithDurationsInSeconds"/>. Not part of the canonical form.</summary>
    internal bool KeepsSeconds { get; init; }

    /// <summary>The seconds in the unit to which durations are converted; null if they are not.</summary>
    internal double? DurationUnit => IsNumeric && !KeepsSeconds ? DurationCell.SecondsIn(Unit ?? UnitName.Of(Name).Unit) : null;

    /// <summary>Whether <see cref="Minimum"/> itself is invalid.</summary>
    internal bool ExcludesMinimum { get; init; }

    /// <summary>Whether <see cref="Maximum"/> itself is invalid.</summary>
    internal bool ExcludesMaximum { get; init; }

    /// <summary>
    /// The default missing-value markers that the schema file lists. Only those that could be categories are part of the canonical form.
    /// </summary>
    internal ImmutableArray<string> Markers { get; init; } = [];

    /// <summary>The numbers that stand for a missing value, in the schema's unit.</summary>
    internal ImmutableArray<MissingRange> MissingRanges { get; init; } = [];

    /// <summary>The field as the schema file has it, for <see cref="SchemaFile"/>. Not part of the canonical form.</summary>
    internal FieldDocument Source { get; init; } = new();

    /// <summary>Whether the schema file excludes the column. It then counts as text, which no task reads.</summary>
    internal bool IsExcluded => Source.Exclude == true && Type == FieldType.Text;

    /// <summary>The variable's label: the schema file's <c>title</c>, or null. Not part of the canonical form.</summary>
    internal string? Title => Source.Annotation("title") is { ValueKind: JsonValueKind.String } title ? title.GetString() : null;

    /// <summary>Whether the file marks its bounds and scale as taken from an owner's rows. Not part of the canonical form.</summary>
    internal bool IsDrafted => Source.Annotation(SchemaFile.Drafted) is { ValueKind: JsonValueKind.True };

    /// <summary>Whether its name or the file's <c>rdfType</c> says that it holds identifiers. Not part of the canonical form.</summary>
    internal bool HoldsIdentifiers =>
        PersonNames.IsLikely(Name) || NameWords.Of(Name) is [.., "id"] || $"{Source.Annotation("rdfType")}" == SchemaFile.IdentifierType;

    /// <summary>For each category, its <c>label</c> in the schema file, or else its value. Not part of the canonical form.</summary>
    internal ImmutableArray<string> CategoryLabels => [.. Levels.Select(level => SchemaFile.LabelOf(Source, level) ?? level)];

    /// <summary>
    /// Whether the categories are ordinal: the schema file's <c>categoriesOrdered</c>, or else whether three or more are listed as a
    /// scale. A category of rare values has no rank. Not part of the canonical form.
    /// </summary>
    internal bool IsOrdered =>
        Source.Annotation("categoriesOrdered") is { ValueKind: JsonValueKind.True or JsonValueKind.False } declared
            ? declared.GetBoolean() && double.IsNaN(RareValue)
            : Levels.Length > 2 && CategoryScale.IsListedInOrder(CategoryLabels);

    /// <summary>Of two categories, the index of the one that their labels or values clearly mark as the event; otherwise null.</summary>
    internal int? EventByWords => EventWords.Of(CategoryLabels) ?? EventWords.Of(Levels);

    /// <summary>The field with a further question, unless it has that one.</summary>
    internal SchemaField Asking(string question) =>
        Question?.Contains(question, StringComparison.Ordinal) == true ? this : this with { Question = $"{Question} {question}".Trim() };

    /// <summary>The field with <see cref="HoldsIdentifiers"/>.</summary>
    internal SchemaField AsIdentifiers() =>
        HoldsIdentifiers ? this : this with { Source = Source.With("rdfType", SchemaText.Element(SchemaFile.IdentifierType)) };

    /// <summary>The field with the mark <see cref="IsDrafted"/>, if it has bounds or a scale.</summary>
    internal SchemaField AsDrafted() =>
        this is { Minimum: null, Maximum: null, Source.Scale: null } ? this : this with { Source = Source.With(SchemaFile.Drafted, true) };

    internal bool IsInMissingRange(double value)
    {
        foreach (var range in MissingRanges)
        {
            if (range.Contains(value))
            {
                return true;
            }
        }

        return false;
    }

    internal bool IsBelow(double value) => value < Minimum || (ExcludesMinimum && value == Minimum);

    internal bool IsAbove(double value) => value > Maximum || (ExcludesMaximum && value == Maximum);

    /// <inheritdoc/>
    public bool Equals(SchemaField? other) => other is not null && SchemaText.Of(this) == SchemaText.Of(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Type);
}
