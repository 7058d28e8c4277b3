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
        var undeclared = survey.UndeclaredMarkers.Where(marker => marker.Key.Field == index);
        var counted = undeclared.Select(marker => (Text: marker.Key.Cell, Count: marker.Value));
        var byResemblance = counted.ToLookup(marker => MissingCodes.CouldBeCategory(marker.Text, known));
        var wider = WithCategories(field, survey, index, byResemblance[true], changes);
        foreach (string marker in field.Markers.Except(wider.Levels).Where(IsNewlyDoubtful))
        {
            wider = wider.Asking($"'{marker}' counts as missing: move it from \"missingValues\" to \"categories\" if it is a category.");
        }

        // The others are declared, so that this table still fits once later owners have added categories that resemble them.
        var others = byResemblance[false].Select(marker => marker.Text);
        var missingValues = others.Where(marker => MissingValue.Is(marker));
        return wider with { Markers = [.. wider.Markers.Union(missingValues)] };

        bool IsNewlyDoubtful(string marker) => MissingCodes.CouldBeCategory(marker, wider) && !MissingCodes.CouldBeCategory(marker, field);
    }

    private static SchemaField WithCategories(
        SchemaField field,
        FileSurvey survey,
        int index,
        IEnumerable<(string Text, long Count)> markers,
        ICollection<string> changes
    )
    {
        var unlisted = UnlistedCells(field, survey, index, markers);
        var publishable = unlisted.Where(cell => cell.Count >= FieldDraft.LeastRows || IsMarker(field, cell.Text));
        string[] added = [.. publishable.Select(cell => cell.Text)];
        if (unlisted.Length == 0 || field.Levels.Length + added.Length >= SchemaField.MaxLevels)
        {
            return field;
        }

        bool isZeroOrOne = field is { Type: FieldType.YesNo, Levels: ["0", "1"] };
        if (isZeroOrOne && unlisted.Any(cell => IsNumber(cell.Text) && !IsMarker(field, cell.Text)))
        {
            changes.Add($"'{field.Name}' can also be other numbers than 0 and 1");
            return AsNumbers(field, unlisted);
        }

        var wider = field with { Type = FieldType.Category, Notation = FieldNotation.Detected };
        if (added.Length > 0)
        {
            string? question = field.Question?.Replace(CategoryDraft.OnlyOne, "", StringComparison.Ordinal).Trim();
            wider = CategoryOrder.Extended(wider with { Question = FieldDraft.Asked([question]) }, added, survey.DeclaredOf(index));
            wider = DoubtfulValues.WithMarkers(wider, added.Where(cell => IsMarker(field, cell)));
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
    }

    /// <summary>The values that the field could gain as categories, each in its most frequent spelling, with its count.</summary>
    private static (string Text, long Count)[] UnlistedCells(
        SchemaField field,
        FileSurvey survey,
        int index,
        IEnumerable<(string Text, long Count)> markers
    )
    {
        var misfits = survey.Misfits.WithRare.Where(m => m.Kind == MisfitKind.NoLevel && m.Field.Name == field.Name);
        List<(string Text, long Count)> cells = [];
        foreach (var spellings in misfits.GroupBy(misfit => NameKey.Of(misfit.Cell)))
        {
            string usual = spellings.MaxBy(misfit => misfit.Count)!.Cell;
            cells.Add((usual, survey.Misfits.CountPersons(spellings)));
        }

        cells.AddRange(markers);

        // Cells of another kind are another coding if nothing else fits: numbers for words, words for numbers, or 1 and 2 for a boolean.
        bool fitsOtherwise = field.Type == FieldType.YesNo ? survey.RowsOf(index, 0) > 0 : survey.HasValues(index);
        var candidates = cells.Where(cell => fitsOtherwise || IsSameKind(field, cell.Text) || IsMarker(field, cell.Text));
        List<(string Text, long Count)> unlisted = [];
        foreach (var spellings in candidates.GroupBy(cell => NameKey.Of(cell.Text)))
        {
            string usual = spellings.MaxBy(cell => cell.Count).Text;
            unlisted.Add((Accents.Composed(usual), spellings.Sum(cell => cell.Count)));
        }

        return [.. unlisted];
    }

    /// <summary>Whether the cell is a number or a word, like one of the field's categories.</summary>
    private static bool IsSameKind(SchemaField field, string cell)
    {
        if (field.Type != FieldType.Category)
        {
            return false;
        }

        return IsNumber(cell) ? field.Levels.Any(IsNumber) : !field.Levels.All(IsNumber);
    }

    private static bool IsMarker(SchemaField field, string cell) =>
        MissingValue.Is(cell) || MissingCodes.IsWord(cell) || CategoryProposals.IsMissingCode(field, cell);

    /// <summary>A column of 0 and 1 at one owner may be a count at another.</summary>
    private static SchemaField AsNumbers(SchemaField field, (string Text, long Count)[] cells)
    {
        var numbers = cells.Where(c => IsNumber(c.Text)).Select(c => (CodeProposals.ValueOf(c.Text), c.Count));
        var withZeroAndOne = new NumberSpread([(0, 1), (1, 1), .. numbers]);
        var (minimum, maximum) = Bounds.Of(withZeroAndOne, UnitName.Of(field.Name));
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
