namespace DemoFl.Tables;

/// <summary>
/// Makes a drafted field accept doubtful values as they are written, each with a question that names the edit for the other answer.
/// </summary>
internal static class DoubtfulValues
{
    /// <summary>The drafted category of the values that are too rare to publish.</summary>
    public const string Other = "(other)";

    private const string RareQuestion =
        $"Categories with fewer than 10 rows or persons are not published, and count as '{Other}'. Add those that may be public "
        + $"to \"categories\"; if none remains, remove '{Other}' and \"rareAs\".";

    /// <summary>Widens the bounds just enough for possible missing-value codes.</summary>
    public static SchemaField WithCodes(SchemaField field, IEnumerable<double> codes)
    {
        var wider = field;
        double[] ascending = [.. codes.Order()];
        foreach (double code in ascending)
        {
            string text = MissingCodes.Text(code),
                bound = "";

            // A doubtful value that lies nearer to the bound may be genuine, so the advised bound still admits it.
            if (field.IsBelow(code))
            {
                double minimum = ascending.Where(other => other > code).Append(field.Minimum!.Value).Min();
                bound = $" and set \"minimum\" to {MissingCodes.Text(minimum)}";
                wider = wider with { Minimum = Math.Min(wider.Minimum!.Value, code), ExcludesMinimum = false };
            }
            else if (field.IsAbove(code))
            {
                double maximum = ascending.Where(other => other < code).Append(field.Maximum!.Value).Max();
                bound = $" and set \"maximum\" to {MissingCodes.Text(maximum)}";
                wider = wider with { Maximum = code, ExcludesMaximum = false };
            }

            wider = wider.Asking(
                $"Is {text} a value, or a missing-value code? It counts as a value. For a code, add \"{text}\" to \"missingValues\"{bound}."
            );
        }

        return wider;
    }

    /// <summary>Asks about categories that may mark a missing value.</summary>
    public static SchemaField WithMarkers(SchemaField field, IEnumerable<string> markers) =>
        markers.Aggregate(field, (asked, marker) =>
            asked.Asking($"'{marker}' is a category here: move it from \"categories\" to \"missingValues\" if it marks a missing value.")
        );

    /// <summary>Adds the category <see cref="Other"/>, so that no row is lost and no rare value is published.</summary>
    public static SchemaField WithRareCategories(SchemaField field) =>
        field.RareAs is not null
            ? field
            : (field with { Type = FieldType.Category, Levels = [.. field.Levels.Union([Other])], RareAs = Other }).Asking(RareQuestion);

    /// <summary>Undoes <see cref="WithRareCategories"/>.</summary>
    public static SchemaField WithoutRareCategories(SchemaField field)
    {
        if (field.RareAs != Other)
        {
            return field;
        }

        string[] others = field.Question?.Split(RareQuestion, StringSplitOptions.TrimEntries) ?? [];
        return field with { Levels = field.Levels.Remove(Other), RareAs = null, Question = FieldDraft.Asked(others) };
    }

    /// <summary>Declares the text in a column of numbers or dates missing, because it has no value of that type.</summary>
    /// <param name="field">The field.</param>
    /// <param name="cells">The cells that are no number or date, with their numbers of persons.</param>
    public static SchemaField WithText(SchemaField field, IEnumerable<(string Text, long Count)> cells)
    {
        var mostFrequentFirst = cells.OrderByDescending(cell => cell.Count);
        var byPublic = mostFrequentFirst.ToLookup(cell => IsPublic(cell.Text, cell.Count), cell => cell.Text);
        string type = field.IsNumeric ? "number" : "date";
        if (byPublic[true].Any())
        {
            field = (field with { Missing = [.. field.Missing.Union(byPublic[true])] }).Asking(
                $"{FieldDraft.Quoted(byPublic[true])} cannot be read as a {type}, and counts as missing. If it stands for a {type}, "
                    + "correct the table and remove it from \"missingValues\"."
            );
        }

        return byPublic[false].Any() ? WithRareText(field) : field;

        // Common words and placeholders identify nobody, however rare they are.
        static bool IsPublic(string text, long persons) =>
            persons >= FieldDraft.LeastRows || MissingCodes.IsWord(text) || DateCodes.IsUnreadable(text);
    }

    public static SchemaField WithRareText(SchemaField field) =>
        field.RareAs is not null
            ? field
            : (field with { RareAs = SchemaField.AsMissing }).Asking(
                $"A few cells cannot be read as a {(field.IsNumeric ? "number" : "date")}, and count as missing; `demofl data check` "
                    + "lists them. If they are errors, correct the table and remove \"rareAs\"."
            );

    /// <summary>Asks about placeholders that are valid dates.</summary>
    public static SchemaField WithDates(SchemaField field, IEnumerable<string> placeholders) =>
        placeholders.Aggregate(field, (asked, date) =>
            asked.Asking(
                $"Is {date} a date, or a placeholder? It counts as a date. For a placeholder, add \"{date}\" to \"missingValues\"."
            )
        );
}
