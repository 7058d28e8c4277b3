using System.Collections.Immutable;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>A numeric or categorical model term, derived from a schema field.</summary>
/// <param name="Field">The field's index in the schema.</param>
/// <param name="Name">The display name.</param>
/// <param name="Levels">The categories in order; empty for a numeric term.</param>
/// <param name="Part">The date component, for a date field.</param>
internal sealed record RegressionTerm(int Field, string Name, ImmutableArray<string> Levels, DatePart? Part = null)
{
    public bool HasLevels => !Levels.IsEmpty;

    /// <summary>The terms of a field; none for a date without components.</summary>
    public static IEnumerable<RegressionTerm> Of(TableSchema schema, int field)
    {
        var column = schema.Fields[field];
        if (column.Type != FieldType.Date)
        {
            return [new RegressionTerm(field, column.Name, column.HasLevels ? column.Levels : [])];
        }

        return column.Parts.Select(part => new RegressionTerm(field, NameOf(part), DateLevels.Of(part), part));

        string NameOf(DatePart part) => part == DatePart.Day ? column.Name : $"{column.Name} {part.ToString().ToLowerInvariant()}";
    }

    /// <summary>The numeric value or category index of a non-missing cell.</summary>
    public double ValueOf(double cell) => Part is { } part && HasLevels ? DateLevels.PlaceOf(part, cell) : cell;
}
