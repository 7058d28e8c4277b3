using System.Text.Json.Nodes;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The meaning of a question's variables, and their names for people. Tables for programs keep the schema's names.</summary>
internal sealed class StudyLabels(TableSchema schema, ColumnNotes[]? notes) : ICategoryLabels
{
    /// <summary>The original categories of each merged one, by variable name and merged label.</summary>
    private readonly OrderedDictionary<(string Variable, string Category), string[]> _merged = [];

    /// <summary>A label for categories of a scale that are adjacent.</summary>
    public static string Join(string[] categories) =>
        categories.Length > 3 ? $"{categories[0]} to {categories[^1]}" : string.Join(" + ", categories);

    /// <summary>The notes of the categorical field that a variable's categories come from; null if they are computed.</summary>
    public ColumnNotes? NotesOf(RowExpression factor)
    {
        if (factor.Fields is not [int index] || factor.Origin is LevelOrigin.Labels or LevelOrigin.Texts)
        {
            return null;
        }

        return schema.Fields[index] is { HasLevels: true } field && factor.Type == field.Type ? NotesAt(index) : null;
    }

    /// <summary>A column's categories keep their order under other labels. Those of a condition or of a number are ordered.</summary>
    public bool IsOrdered(RowExpression factor) =>
        factor.IsOrdered ?? NotesOf(factor with { Origin = LevelOrigin.Column })?.IsOrdered ?? true;

    /// <summary>The schema's title with the unit, such as "Age (years)". A computed variable keeps its text.</summary>
    public string Of(RowExpression variable)
    {
        if (variable.Fields.Count != 1 || schema.Fields[variable.Fields.Min] is not { } field || field.Name != variable.Name)
        {
            return variable.Name;
        }

        string title = NotesAt(variable.Fields.Min).Title ?? field.Name;
        bool namesUnit = field.Unit is null || title.Contains($"({field.Unit})", StringComparison.OrdinalIgnoreCase);
        return namesUnit || title.Equals(field.Unit, StringComparison.OrdinalIgnoreCase) ? title : $"{title} ({field.Unit})";
    }

    /// <summary>For a heading: a derived column's name, or else the titles of the columns that a variable is computed from.</summary>
    public string InWords(RowExpression variable)
    {
        bool isName = variable.Name.All(letter => char.IsLetterOrDigit(letter) || letter == '_');
        bool isDerived = isName && variable.Fields.All(field => schema.Fields[field].Name != variable.Name);
        return isDerived ? variable.Name : Prose.List(variable.Fields.Select(field => NotesAt(field).Title ?? schema.Fields[field].Name));
    }

    /// <summary>The label of a category.</summary>
    public string Of(RowExpression factor, int level)
    {
        string category = factor.Levels[level];
        if (!_merged.TryGetValue((factor.Name, category), out string[]? parts))
        {
            return LabelOf(category);
        }

        if (category == RareCategories.Other)
        {
            return category;
        }

        string[] labels = Array.ConvertAll(parts, LabelOf);
        return category == Join(parts) ? Join(labels) : string.Join(" + ", labels);

        string LabelOf(string value) =>
            NotesOf(factor)?.Labels?.ElementAtOrDefault(schema.Fields[factor.Fields.Min].Levels.IndexOf(value)) ?? value;
    }

    public void AddMerged(RowExpression factor, string category, string[] parts) => _merged[(factor.Name, category)] = parts;

    /// <summary>The merged category that holds an original one, if any.</summary>
    public string? MergedInto(RowExpression factor, string category) =>
        _merged.FirstOrDefault(merged => merged.Key.Variable == factor.Name && merged.Value.Contains(category)).Key.Category;

    /// <summary>The original categories of each merged one, by variable.</summary>
    public JsonObject MergedToJson()
    {
        var json = new JsonObject();
        foreach (var ((variable, category), parts) in _merged)
        {
            json[variable] ??= new JsonObject();
            json[variable]![category] = JsonOutput.ArrayOf(parts);
        }

        return json;
    }

    private ColumnNotes NotesAt(int field) => notes?.ElementAtOrDefault(field) ?? new ColumnNotes();
}
