namespace DemoFl.Tables;

/// <summary>Infers a schema field from one column, with a question for the owner where the data is inconclusive.</summary>
internal static class FieldDraft
{
    /// <summary>Minimum persons for a category to be listed; a rarer one could identify a person.</summary>
    public const int LeastRows = 10;

    /// <summary>Fraction of cells that decides the type, so that a few stray words or typos do not change it.</summary>
    private const double NearlyAll = 0.9;

    /// <summary>Up to this many distinct values, such as "10 mg" and "&gt;65", are groups rather than measurements.</summary>
    private const int MaxGroups = 10;

    private const string OfEmptyColumn = "It is empty here: say its type if other owners have it, or remove it.";

    /// <param name="column">The column's value counts.</param>
    /// <param name="isTarget">Whether this is the target, which keeps both categories if it is binary.</param>
    public static SchemaField Of(ColumnTally column, bool isTarget)
    {
        var field = NotationDraft.AddTo(Typed(column, isTarget), column);
        return isTarget ? field : FeatureDraft.AddTo(field, column);
    }

    /// <summary>Whether a field is still the draft of a column without values.</summary>
    public static bool IsOfEmptyColumn(SchemaField field) => field is { Type: FieldType.Text, Question: OfEmptyColumn };

    /// <summary>Joins questions; null if there is none.</summary>
    public static string? Asked(IEnumerable<string?> questions) =>
        string.Join(' ', questions.Where(q => !string.IsNullOrEmpty(q))) is [_, ..] all ? all : null;

    public static string Quoted(IEnumerable<string> cells) => string.Join(", ", cells.Select(c => $"'{c}'"));

    private static SchemaField Typed(ColumnTally column, bool isTarget)
    {
        if (column.Problem is { } problem)
        {
            return new SchemaField(column.Name, FieldType.Text) { Question = $"Not read: it {problem}." };
        }

        if (column.Present == 0)
        {
            return new SchemaField(column.Name, FieldType.Text) { Question = OfEmptyColumn };
        }

        if (!isTarget && IdentifierFinder.IsRepeated(column))
        {
            return new SchemaField(column.Name, FieldType.Text).AsIdentifiers();
        }

        var kinds = column.Kinds;
        var missingWords = column.Cells.Where(cell => MissingCodes.IsWord(cell.Text));
        long values = column.Present - missingWords.Sum(cell => (long)cell.Count);
        double enough = NearlyAll * Math.Max(1, values);
        bool declaresGroups = column.Declared is { Values.Length: > 0 and <= MaxGroups };
        if (kinds.Dates >= enough && !isTarget && !declaresGroups)
        {
            return DateDraft.Of(column);
        }

        if (kinds.Numbers >= enough && !AreGroups(column) && column.Declared is null)
        {
            return new NumberDraft(column, isTarget).Field();
        }

        return new CategoryDraft(column, isTarget).Field();
    }

    private static bool AreGroups(ColumnTally column) => column.Cells.Count <= MaxGroups && column.Cells.Any(IsGroup);

    /// <summary>Whether the cell is a frequent limit or quantity with a unit. Money, percentages and durations are measurements.</summary>
    private static bool IsGroup(TalliedCell cell)
    {
        if (cell.Count < LeastRows || cell.Quantity is not { } quantity)
        {
            return false;
        }

        // Text with one colon, such as 1:40, need not be a duration.
        bool isDuration = quantity.IsDuration && cell.Text.Count(letter => letter == ':') != 1;
        bool isMeasurement = quantity.IsMoney || quantity.Symbol == "%" || isDuration;
        return quantity.Censoring != 0 || !isMeasurement;
    }
}
