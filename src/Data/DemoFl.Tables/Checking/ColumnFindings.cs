using System.Collections.Immutable;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Explains schema violations and their fixes, once per field and kind.</summary>
internal static class ColumnFindings
{
    private const int CellsShown = 4;

    private const string Extend = "`demofl data describe FILE --with SCHEMA`";

    public static ImmutableArray<Finding> Of(TableSchema schema, FileSurvey survey)
    {
        List<Finding> findings = [];
        foreach (var alike in survey.Misfits.All.GroupBy(m => (m.Field.Name, m.Kind)))
        {
            Misfit[] byFrequency = [.. alike.OrderByDescending(m => m.Count)];
            var field = byFrequency[0].Field;
            bool isOutOfBounds = alike.Key.Kind is MisfitKind.TooSmall or MisfitKind.TooLarge;
            var unit = isOutOfBounds ? UnitQuestion.Of(field, survey.NumbersOf(schema.Fields.IndexOf(field))) : null;
            findings.Add(new Finding(field.Name, Text(survey, byFrequency, unit)) { Misfits = byFrequency, LikelyUnit = unit });
        }

        if (survey.Rows == 0)
        {
            findings.Add(new Finding(null, "There are no rows, only names of columns: add one example a row."));
        }
        else if (schema.Target is { } target && !survey.HasTarget)
        {
            findings.Add(
                new Finding(
                    schema.Fields[target].Name,
                    $"There is no column '{schema.Fields[target].Name}', which is the target: say in MAPPING which it is. New rows to be predicted need none."
                )
                {
                    Misfits = [new Misfit(MisfitKind.NoColumn, schema.Fields[target], Cell: "", Line: 0, survey.Rows)],
                }
            );
        }
        else if (
            schema.Target is { } learned
            && survey.WithoutTarget == survey.Rows
            && !findings.Exists(f => f.Field == schema.Fields[learned].Name)
        )
        {
            findings.Add(
                new Finding(schema.Fields[learned].Name, $"No row has a value of '{schema.Fields[learned].Name}', which is the target.")
            );
        }

        // File-level findings first, then in schema order.
        string[] names = [.. schema.Fields.Select(f => f.Name)];
        return [.. findings.OrderBy(f => Array.IndexOf(names, f.Field))];
    }

    private static string Text(FileSurvey survey, Misfit[] misfits, UnitQuestion? unit)
    {
        var kind = misfits[0].Kind;
        var field = misfits[0].Field;
        string has = $"'{field.Name}' has {Cells(misfits)}";
        return kind switch
        {
            MisfitKind.NoColumn =>
                $"There is no column '{field.Name}', and none is like it{Free(survey)}: name it in MAPPING, as \"column\".",
            MisfitKind.NoNumber when NumberParser.Read(misfits[0].Cell) is not null && field.Notation.Mark != DecimalMark.Unknown =>
                $"{has}, against the schema's decimalChar and groupChar: correct it, or say in MAPPING \"decimal\": "
                    + "\"point\" or \"comma\".",
            MisfitKind.NoNumber
                when ColumnProposals.UnitOf(field) is null
                    && DurationCell.SecondsIn(QuantityText.Read(misfits[0].Cell)?.Symbol) is not null =>
                $"{has}, but its unit is not stated, so other owners' durations count in seconds: add its \"unit\" to the schema.",
            MisfitKind.NoNumber when QuantityText.Read(misfits[0].Cell) is { Symbol.Length: > 0 } =>
                $"{has}, but its unit is {ColumnProposals.UnitOf(field) ?? "not stated"}: "
                    + "write the column in one unit, and give that in MAPPING as \"symbol\", with a \"factor\" if it needs one.",
            MisfitKind.NoNumber => $"{has}, which {Is(misfits)} not a number: correct it, or put it into MAPPING as \"missing\".",
            MisfitKind.Fraction => $"{has}, and only integers are expected: correct it, or have the field made a number by {Extend}.",
            MisfitKind.TooSmall when misfits.All(m => CodeProposals.ValueOf(m.Cell) == 0) =>
                $"{has}, {Beyond(field, kind)}: a value, or a missing value? Have the bounds widened by {Extend}, "
                    + "or put it into MAPPING as \"missing\".",
            MisfitKind.TooSmall or MisfitKind.TooLarge =>
                $"{has}, {Beyond(field, kind)}: {unit?.ToString()
                ?? $"correct it, put it into MAPPING as \"missing\", or have the bounds widened by {Extend}."}",
            MisfitKind.CategoryOrMissing => $"{has}: a category, or a missing value? "
                + "Add it to the schema's \"categories\", or put it into MAPPING as \"missing\".",
            MisfitKind.NoLevel when Array.Exists(misfits, m => MissingCodes.IsWord(m.Cell) || m.Cell == "-1") =>
                $"{has}, but its categories are {Levels(field)}: a category, or a missing value? "
                    + "Add it to the schema's \"categories\", or put it into MAPPING as \"codes\" or \"missing\".",
            MisfitKind.NoLevel when field.Type == FieldType.Category && misfits[0].Count < FieldDraft.LeastRows =>
                $"{has}, too rare for `data describe` to publish: add to the schema's \"categories\" those that may be public, "
                    + "merge them into another by \"codes\" in MAPPING, or pass --rare-as-missing.",
            MisfitKind.NoLevel when misfits.All(m => double.IsFinite(CodeProposals.ValueOf(m.Cell))) =>
                $"{has}, but its categories are {Levels(field)}: which is which? Say so in MAPPING: \"codes\": {{{string.Join(", ", Codes(field, misfits).Select(c => $"\"{c}\": \"...\""))}}}.",
            MisfitKind.NoLevel =>
                $"{has}, which matches no category ({Levels(field)}): map it in MAPPING as \"codes\", or have it added to the schema by {Extend}.",
            MisfitKind.NoDate => $"{has}, which {Is(misfits)} not a date{(field.Notation.Format is { } f ? $" in the format {f}" : "")}: "
                + "write it as 2026-12-31, or give its \"format\" in MAPPING, such as \"%d/%m/%y\".",
            _ =>
                $"{has}, and no date shows whether the day or the month comes first: say so in MAPPING: \"dates\": \"day-first\" or \"month-first\".",
        };
    }

    /// <summary>The codes to map. If a boolean column contains 2, then 1 need not mean yes.</summary>
    private static IEnumerable<string> Codes(SchemaField field, Misfit[] misfits)
    {
        var cells = misfits.Take(CellsShown).Select(m => m.Cell);
        return field.Type == FieldType.YesNo && Array.Exists(misfits, m => m.Cell == "2") ? cells.Prepend("1") : cells;
    }

    private static string Is(Misfit[] misfits) => misfits.Length == 1 ? "is" : "are";

    /// <summary>As in 'East' in 40 rows, 'West' in 2 rows and 7 others.</summary>
    public static string Cells(Misfit[] misfits)
    {
        string[] cells =
        [
            .. misfits
                .Take(CellsShown)
                .Select(m =>
                    string.Create(CultureInfo.InvariantCulture, $"'{m.Cell}' in {(m.Count == 1 ? $"line {m.Line}" : $"{m.Count} rows")}")
                ),
        ];
        if (misfits.Length > CellsShown)
        {
            return $"{string.Join(", ", cells)} and {misfits.Length - CellsShown} more";
        }

        if (cells.Length == 1)
        {
            return cells[0];
        }

        return $"{string.Join(", ", cells[..^1])} and {cells[^1]}";
    }

    public static string Beyond(SchemaField field, MisfitKind kind) =>
        kind == MisfitKind.TooSmall
            ? $"{(field.ExcludesMinimum ? "not above the exclusiveMinimum" : "below the minimum")} of {MissingCodes.Text(field.Minimum!.Value)}"
            : $"{(field.ExcludesMaximum ? "not below the exclusiveMaximum" : "above the maximum")} "
                + $"of {MissingCodes.Text(field.Maximum!.Value)}";

    public static string Rows(long count) => count == 1 ? "1 row" : string.Create(CultureInfo.InvariantCulture, $"{count} rows");

    public static string Levels(SchemaField field) =>
        string.Join(", ", field.Levels.Take(CellsShown + 4)) + (field.Levels.Length > CellsShown + 4 ? ", ..." : "");

    private static string Free(FileSurvey survey) =>
        survey.Unused.IsEmpty
            ? ""
            : $" ({string.Join(", ", survey.Unused.Take(CellsShown + 4).Select(c => $"'{c}'"))}{(survey.Unused.Length > CellsShown + 4 ? ", ..." : "")} {(survey.Unused.Length == 1 ? "is" : "are")} not used)";
}
