using System.Globalization;
using System.Text.Json.Nodes;

namespace DemoFl.Tables;

/// <summary>
/// How a schema reads one column of a file: every property that decides which cells are valid, missing or equal. Names, labels, the order
/// of categories and a model's preprocessing are not part of it.
/// </summary>
/// <param name="Column">The column's name in the file.</param>
/// <param name="Properties">The values of each property, by its name in a schema file.</param>
internal sealed record ColumnReading(string Column, Dictionary<string, string[]> Properties)
{
    /// <summary>Marks a second name for a column, to which the owner's mapping does not apply.</summary>
    public const string BypassesMapping = "bypassesYourMapping";

    /// <summary>Every other property of a field's canonical form is part of its reading, also one that is added later.</summary>
    private static readonly string[] Ignored = ["name", "description", "fill", "indicator", "scaled", "center", "scale", "question"];

    public static ColumnReading Of(string column, SchemaField field, bool isKey, bool bypassesMapping)
    {
        string canonical = SchemaText.Of(field with { Unit = field.Unit ?? UnitOf(field) });
        var document = JsonNode.Parse(canonical)!["fields"]![0]!.AsObject();
        var stated = document.Where(p => p.Value is not null && !Ignored.Contains(p.Key));
        var properties = stated.SelectMany(Flattened).ToDictionary(p => p.Key, p => ValuesOf(p.Key, p.Value!));
        if (isKey)
        {
            properties["primaryKey"] = ["true"];
        }

        if (bypassesMapping)
        {
            properties[BypassesMapping] = ["true"];
        }

        return new ColumnReading(column, properties);
    }

    public bool IsSameAs(ColumnReading other) => Column == other.Column && !ChangesFrom(other).Any();

    /// <summary>Whether it only admits more than another, as a draft does once other owners have extended it.</summary>
    public bool Widens(ColumnReading other)
    {
        if (Column != other.Column)
        {
            return false;
        }

        var droppedCategories = Property("missingValues").Intersect(other.Property("categories"));
        if (droppedCategories.Any())
        {
            return false;
        }

        var names = Properties.Keys.Union(other.Properties.Keys);
        return names.All(name => IsWider(name, other.Property(name), Property(name)));
    }

    /// <summary>The properties in one line.</summary>
    public string Describe() => string.Join("; ", Properties.Select(p => $"{p.Key} {Shown(p.Value)}"));

    /// <summary>The same for a reader who does not know schemas. It is no part of a request's terms.</summary>
    public string InWords()
    {
        var typeFirst = Properties.OrderBy(p => p.Key != "type");
        return string.Join("; ", typeFirst.Select(p => PhraseOf(p.Key, p.Value)));
    }

    /// <summary>One phrase for each property that differs.</summary>
    public IEnumerable<string> ChangesFrom(ColumnReading earlier)
    {
        foreach (string name in earlier.Properties.Keys.Union(Properties.Keys))
        {
            string[] before = earlier.Property(name);
            string[] now = Property(name);
            if (!before.SequenceEqual(now))
            {
                yield return Change(name, before, now);
            }
        }
    }

    /// <summary>A property's values; empty if it is not set.</summary>
    private string[] Property(string name) => Properties.GetValueOrDefault(name, []);

    /// <summary>The members of an object, such as the constraints, count as properties of their own.</summary>
    private static IEnumerable<KeyValuePair<string, JsonNode?>> Flattened(KeyValuePair<string, JsonNode?> property) =>
        property.Value is JsonObject nested ? nested.Where(inner => inner.Value is not null) : [property];

    private static string PhraseOf(string name, string[] values) =>
        (name, values) switch
        {
            ("type", ["boolean"]) => "yes or no",
            ("type", ["string"]) => "text",
            ("type", [var type]) => type,
            ("trueValues", _) => $"yes is {Shown(values)}",
            ("falseValues", _) => $"no is {Shown(values)}",
            ("missingValues", _) => $"missing is {Shown(values)}",
            ("minimum", [var bound]) => $"at least {bound}",
            ("maximum", [var bound]) => $"at most {bound}",
            _ => $"{name} {Shown(values)}",
        };

    private static bool IsWider(string name, string[] before, string[] now) =>
        before.SequenceEqual(now)
        || (name, before, now) switch
        {
            ("minimum" or "maximum", _, []) or ("rareAs", [], [DoubtfulValues.Other]) or ("type", ["integer"], ["number"]) => true,
            ("minimum", [var a], [var b]) => NumberOf(b) < NumberOf(a),
            ("maximum", [var a], [var b]) => NumberOf(b) > NumberOf(a),
            ("categories", [_, ..], _) => !before.Except(now).Any(),
            ("missingValues", _, _) => !before.Except(now).Any() && now.Except(before).All(IsMarker),
            _ => false,
        };

    private static bool IsMarker(string cell) => MissingCodes.IsWord(cell) || MissingValue.Is(cell);

    private static double NumberOf(string bound) => double.Parse(bound, CultureInfo.InvariantCulture);

    private static string Change(string name, string[] before, string[] now)
    {
        string[] added = [.. now.Except(before)],
            removed = [.. before.Except(now)];
        return (before.Intersect(now).Any(), added, removed) switch
        {
            (false, _, _) or (_, [], []) => $"{name} was {Shown(before)} and is now {Shown(now)}",
            (_, _, []) => $"{name} gains {Shown(added)}",
            (_, [], _) => $"{name} loses {Shown(removed)}",
            _ => $"{name} gains {Shown(added)} and loses {Shown(removed)}",
        };
    }

    /// <summary>A number's name can imply its unit, which decides whether a cell such as "5 mg" is valid.</summary>
    private static string? UnitOf(SchemaField field) => field.IsNumeric ? UnitName.Of(field.Name).Unit : null;

    /// <summary>The first true or false value keeps its place, because it alone also matches other spellings.</summary>
    private static string[] ValuesOf(string name, JsonNode value)
    {
        string[] values = value is JsonArray list ? [.. list.Select(item => $"{item}").Distinct()] : [$"{value}"];
        int fixedCount = name is "trueValues" or "falseValues" ? 1 : 0;
        return [.. values.Take(fixedCount), .. values.Skip(fixedCount).Order(StringComparer.Ordinal)];
    }

    private static string Shown(string[] values) => values is [] ? "not set" : FieldDraft.Quoted(values);
}
