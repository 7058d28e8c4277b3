namespace DemoFl.Tables;

/// <summary>Adds another owner's categories to a field.</summary>
internal static class CategoryExtension
{
    /// <param name="field">The field.</param>
    /// <param name="survey">The owner's file.</param>
    /// <param name="index">The field's index.</param>
    /// <param name="changes">Receives a line for each change.</param>
    public static SchemaField Of(SchemaField field, FileSurvey survey, int index, ICollection<string> changes)
    {
        // A marker such as NA is judged beside the categories of all tables so far, this one included.
        var known = WithCategories(field, survey, index, markers: [], changes: []);
        var markers = survey
            .UndeclaredMarkers.Where(m => m.Key.Field == index)
            .ToLookup(m => MissingCodes.CouldBeCategory(m.Key.Cell, known), m => (m.Key.Cell, Count: m.Value));
        var wider = WithCategories(field, survey, index, markers[true], changes);
        foreach (string marker in field.Markers.Except(wider.Levels).Where(IsNewlyDoubtful))
        {
            wider = wider.Asking($"'{marker}' counts as missing: move it from \"missingValues\" to \"categories\" if it is a category.");
        }

        // The others are declared, so that this table still fits once later owners have added categories that resemble them.
        return wider with
        {
            Markers = [.. wider.Markers.Union(markers[false].Select(m => m.Cell).Where(m => MissingValue.Is(m)))],
        };

        bool IsNewlyDoubtful(string marker) => MissingCodes.CouldBeCategory(marker, wider) && !MissingCodes.CouldBeCategory(marker, field);
    }

    private static SchemaField WithCategories(
        SchemaField field,
        FileSurvey survey,
        int index,
        IEnumerable<(string Cell, long Count)> markers,
        ICollection<string> changes
    )
    {
        var cells = survey
            .Misfits.WithRare.Where(m => m.Kind == MisfitKind.NoLevel && m.Field.Name == field.Name)
            .GroupBy(
                m => NameKey.Of(m.Cell),
                (_, spellings) => (spellings.MaxBy(m => m.Count)!.Cell, Count: survey.Misfits.CountPersons(spellings))
            )
            .Concat(markers);

        // Cells of another kind are another coding if nothing else fits: numbers for words, words for numbers, or 1 and 2 for a boolean.
        bool fitsOtherwise = field.Type == FieldType.YesNo ? survey.RowsOf(index, 0) > 0 : survey.HasValues(index);
        bool IsSameKind(string cell) =>
            field.Type == FieldType.Category && (IsNumber(cell) ? field.Levels.Any(IsNumber) : !field.Levels.All(IsNumber));
        (string Text, long Count)[] unlisted =
        [
            .. cells
                .Where(c => fitsOtherwise || IsSameKind(c.Cell) || IsMarker(c.Cell))
                .GroupBy(c => NameKey.Of(c.Cell))
                .Select(g => (Accents.Composed(g.MaxBy(c => c.Count).Cell), g.Sum(c => c.Count))),
        ];
        string[] added = [.. unlisted.Where(c => c.Count >= FieldDraft.LeastRows || IsMarker(c.Text)).Select(c => c.Text)];
        if (unlisted.Length == 0 || field.Levels.Length + added.Length >= SchemaField.MaxLevels)
        {
            return field;
        }

        if (field is { Type: FieldType.YesNo, Levels: ["0", "1"] } && unlisted.Any(c => IsNumber(c.Text) && !IsMarker(c.Text)))
        {
            changes.Add($"'{field.Name}' can also be other numbers than 0 and 1");
            return AsNumbers(field, unlisted);
        }

        var wider = field with { Type = FieldType.Category, Notation = FieldNotation.Detected };
        if (added.Length > 0)
        {
            string? question = field.Question?.Replace(CategoryDraft.OnlyOne, "", StringComparison.Ordinal).Trim();
            wider = CategoryOrder.Extended(wider with { Question = FieldDraft.Asked([question]) }, added, survey.DeclaredOf(index));
            wider = DoubtfulValues.WithMarkers(wider, added.Where(IsMarker));
            changes.Add($"'{field.Name}' can also be {FieldDraft.Quoted(wider.Levels.Intersect(added))}");
        }

        if (added.Length < unlisted.Length && field.RareAs is null)
        {
            wider = DoubtfulValues.WithRareCategories(wider);
            changes.Add($"'{field.Name}' has rare categories");
        }

        return field.Type == FieldType.YesNo
            ? wider.Asking("It has more than two values. If it is binary, set its \"type\" back to \"boolean\", and map the others.")
            : wider;

        bool IsMarker(string cell) => MissingValue.Is(cell) || MissingCodes.IsWord(cell) || CategoryProposals.IsMissingCode(field, cell);
    }

    /// <summary>A column of 0 and 1 at one owner may be a count at another.</summary>
    private static SchemaField AsNumbers(SchemaField field, (string Text, long Count)[] cells)
    {
        var numbers = cells.Where(c => IsNumber(c.Text)).Select(c => (CodeProposals.ValueOf(c.Text), c.Count));
        var (minimum, maximum) = Bounds.Of(new NumberSpread([(0, 1), (1, 1), .. numbers]), UnitName.Of(field.Name));
        field = field with
        {
            Type = FieldType.Number,
            Levels = [],
            Notation = FieldNotation.Detected,
            Fill = FillIn.Usual,
            Minimum = minimum,
            Maximum = maximum,
        };
        return DoubtfulValues
            .WithText(field, cells.Where(c => !IsNumber(c.Text)))
            .Asking("It has other numbers than 0 and 1. If it is binary, set its \"type\" back to \"boolean\", and map the others.");
    }

    private static bool IsNumber(string text) => double.IsFinite(CodeProposals.ValueOf(text));
}
