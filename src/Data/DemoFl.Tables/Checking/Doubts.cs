namespace DemoFl.Tables;

/// <summary>Cells that fit the schema, but may not mean what they are read as.</summary>
internal static class Doubts
{
    /// <summary>Warnings that do not keep the file from being used.</summary>
    public static IEnumerable<Diagnostic> Notes(TableSchema schema, FileSurvey survey)
    {
        if (survey.RepeatedKeys is (> 0 and var repeats, var line))
        {
            string name = schema.Fields[schema.Identifier!.Value].Name;
            yield return TableCodes.IdentifierRepeats.Of(
                name,
                $"The identifier '{name}' repeats in {ColumnFindings.Rows(repeats)}, "
                    + $"first in line {line}. Remove duplicates if they are errors."
                    + (survey.Misfits.Persons?.Find() is null ? " If it identifies a person, name its column with --person." : "")
            );
        }

        foreach (var rare in survey.Misfits.Rare.GroupBy(m => m.Field.Name))
        {
            yield return TableCodes.RareCategoriesRecoded.Of(
                rare.Key,
                $"'{rare.Key}' has {ColumnFindings.Cells([.. rare])}, "
                    + $"which the schema's \"rareAs\" reads as '{rare.First().Field.RareAs}'."
            );
        }

        foreach (var (index, field) in schema.Fields.Index())
        {
            if (SchemaFile.Ignored(field) is [_, ..] ignored)
            {
                yield return TableCodes.SchemaPropertyIgnored.Of(
                    field.Name,
                    $"DemoFl does not apply these properties of '{field.Name}': {string.Join(", ", ignored)}."
                );
            }

            foreach (var doubt in survey.DoubtsOf(index))
            {
                yield return doubt;
            }
        }
    }

    /// <summary>A warning if nothing shows whether the column's 1.250 has a decimal point. Call it before reading a row.</summary>
    public static Diagnostic? OfMark(TableReader table, int column) =>
        table.AmbiguousNumber(column) is { } cell
            ? TableCodes.DecimalMarkAssumed.Of(
                table.Columns[column],
                $"'{table.Columns[column]}' has '{cell}', read with a decimal point. "
                    + "If the point separates thousands, append ,decimal=comma to the path, and otherwise ,decimal=point."
            )
            : null;
}
