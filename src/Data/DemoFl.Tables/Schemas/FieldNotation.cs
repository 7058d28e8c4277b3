using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// The Table Schema properties that change how a field's cells are read. Properties that only restate the default reading are left out, so
/// that they change neither the schema's hash nor the nodes that can read it.
/// </summary>
internal sealed partial record FieldNotation
{
    public static FieldNotation Detected { get; } = new();

    public DecimalMark Mark { get; private init; }

    /// <summary>A <see cref="DateFormat"/>, or null.</summary>
    public string? Format { get; private init; }

    /// <summary>Further spellings of false (category 0) and true (1).</summary>
    public ImmutableArray<(string Text, int Category)> Spellings { get; private init; } = [];

    public bool IsDeclared => Mark != DecimalMark.Unknown || Format is not null || !Spellings.IsEmpty;

    /// <exception cref="InvalidDataException">A property has an unsupported value; the message names it.</exception>
    public static FieldNotation Of(FieldDocument document, SchemaField field) =>
        field.Type switch
        {
            FieldType.Number when document is { Type: "time" or "duration", Format: { } format } && !TimeFormat().IsMatch(format) =>
                throw Invalid(field, $"the format '{format}' is not supported: times need the form %H:%M, %H:%M:%S or %I:%M %p"),
            FieldType.Number or FieldType.Integer when document.DetectMarks != true => new() { Mark = MarkOf(document, field) },
            FieldType.Date => OfDate(document, field),
            FieldType.YesNo => new() { Spellings = SpellingsOf(document, field) },
            _ => Detected,
        };

    public IEnumerable<string> SpellingsOf(int category) => Spellings.Where(s => s.Category == category).Select(s => s.Text);

    private static FieldNotation OfDate(FieldDocument document, SchemaField field)
    {
        string? format = document.Format?.Replace("fmt:", "", StringComparison.Ordinal);
        if (format is null || DateFormat.IsDetected(format))
        {
            return Detected;
        }

        if (DateFormat.Error(format) is { } error)
        {
            throw Invalid(field, error);
        }

        return new() { Format = format };
    }

    private static DecimalMark MarkOf(FieldDocument document, SchemaField field) =>
        (document.DecimalChar, document.GroupChar) switch
        {
            (not (null or "." or ","), _) => throw Invalid(
                field,
                $"the decimalChar '{document.DecimalChar}' is not supported: use '.' or ','"
            ),
            (_, not (null or "" or "." or "," or " " or "\u00A0" or "\u202F" or "'" or "\u2019")) => throw Invalid(
                field,
                $"the groupChar '{document.GroupChar}' is not supported: use '.', ',', a space or an apostrophe"
            ),
            (".", ".") or (",", ",") => throw Invalid(field, "decimalChar and groupChar must differ"),
            (",", _) or (_, ".") => DecimalMark.Comma,
            (".", _) or (_, ",") => DecimalMark.Point,
            _ => DecimalMark.Unknown,
        };

    private static ImmutableArray<(string, int)> SpellingsOf(FieldDocument document, SchemaField field)
    {
        List<string> no = document.FalseValues ?? [],
            yes = document.TrueValues ?? [];
        if (no.Intersect(yes).FirstOrDefault() is { } both)
        {
            throw Invalid(field, $"'{both}' is in both trueValues and falseValues");
        }

        return [.. Further(no, category: 0), .. Further(yes, category: 1)];

        IEnumerable<(string, int)> Further(List<string> texts, int category) =>
            from text in texts
            where text is not null && !IsReadByDefault(field, text, category)
            select (text, category);
    }

    private static bool IsReadByDefault(SchemaField field, string text, int category)
    {
        if (text == field.Levels[category])
        {
            return true;
        }

        return !MissingValue.Is(text) && CategoryCells.Meant(field, text) == category;
    }

    private static InvalidDataException Invalid(SchemaField field, string error) =>
        new($"The schema is invalid: in '{field.Name}', {error}.");

    [GeneratedRegex(@"^(default|any|%H:%M(:%S(\.%f)?)?|%I:%M(:%S)? ?%p)$", RegexOptions.ExplicitCapture)]
    private static partial Regex TimeFormat();
}
