using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// A schema extended by another owner's file with new categories, wider bounds and new columns. It takes values as written, and
/// asks about doubtful ones. Immutable.
/// </summary>
/// <param name="Schema">The schema, extended.</param>
/// <param name="Changes">One line per change; empty if the file adds nothing.</param>
internal sealed record SchemaExtension(TableSchema Schema, ImmutableArray<string> Changes)
{
    /// <summary>Findings for the owner about skipped rows and assumptions.</summary>
    internal ImmutableArray<Diagnostic> Diagnostics { get; init; } = [];

    /// <summary>Extends a schema by a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="schema">The current schema.</param>
    /// <param name="mapping">The owner's mapping, to which the proposals of <see cref="TableCheck"/> are added.</param>
    /// <param name="options">Parsing options.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table with a header, or the mapping does not match the schema.</exception>
    public static SchemaExtension Of(string path, TableSchema schema, TableMapping? mapping = null, TableOptions? options = null)
    {
        var (check, survey) = TableCheck.Survey(path, schema, mapping, options, proposesMissing: false);
        var changes = ImmutableArray.CreateBuilder<string>();
        var fields = schema.Fields.ToBuilder();
        foreach (var (index, field) in schema.Fields.Index().Where(f => f.Item.Type != FieldType.Text))
        {
            fields[index] = field.HasLevels
                ? CategoryExtension.Of(field, survey, index, changes)
                : WithText(field.IsNumeric ? NumberExtension.Of(field, survey, index, changes) : field, survey, index, changes);
            if (index == schema.Target && field.Levels.Length == 1)
            {
                fields[index] = CategoryDraft.AskingForEvent(fields[index]);
            }
        }

        DraftEmptyColumns(fields, path, mapping?.Complete(options) ?? options, changes);
        foreach (var (index, field) in schema.ForModels().Fields.Index())
        {
            if (field.FixedScale is { } given && FeatureDraft.Widened(fields[index], given, survey.NumbersOf(index)) is { } wider)
            {
                fields[index] = wider.AsDrafted();
                changes.Add($"'{field.Name}' spreads more widely than its \"scale\" said");
            }
        }

        if (!survey.Unused.IsEmpty)
        {
            string[] lacking = [.. survey.Misfits.All.Where(m => m.Kind == MisfitKind.NoColumn).Select(m => $"'{m.Field.Name}'")];
            string question =
                lacking.Length == 0
                    ? "Not every owner's file has it: remove it unless all do."
                    : $"Not every owner's file has it: remove it unless all do, or if it is {string.Join(" or ", lacking.Take(3))} by another name.";
            var columns = ColumnTally.Read(path, mapping?.Complete(options) ?? options).Where(c => survey.Unused.Contains(c.Name));
            fields.AddRange(
                TableDescription.Of(columns).Select(f => f with { Question = f.Question is null ? question : $"{question} {f.Question}" })
            );
            changes.AddRange(survey.Unused.Select(c => $"'{c}' is a new column"));
        }

        var extended = schema.WithFields(fields);
        var findings = check.Fits ? [] : TableCheck.Of(path, extended, mapping, options).Findings;
        Diagnostic[] needs = check.Proposals.IsEmpty
            ? []
            : [TableCodes.MappingNeeded.Of("This table needs a mapping, which `demofl data check --out` writes.")];
        var remaining = findings
            .GroupBy(finding => finding.Field ?? "", finding => finding.Text)
            .Select(texts => TableCodes.TableDoesNotFit.Of(texts.Key, $"This table does not fit yet: {string.Join(" ", texts)}"));
        return new SchemaExtension(extended, changes.ToImmutable()) { Diagnostics = [.. survey.Notes, .. needs, .. remaining] };
    }

    /// <summary>Drafts the columns that had no values in the earlier files, and have some in this one.</summary>
    private static void DraftEmptyColumns(
        ImmutableArray<SchemaField>.Builder fields,
        string path,
        TableOptions? options,
        ImmutableArray<string>.Builder changes
    )
    {
        var empty = fields.Index().Where(field => FieldDraft.IsOfEmptyColumn(field.Item)).ToDictionary(field => field.Item.Name);
        if (empty.Count == 0)
        {
            return;
        }

        var filled = ColumnTally.Read(path, options).Where(column => column.Present > 0 && empty.ContainsKey(column.Name));
        foreach (var drafted in TableDescription.Of(filled))
        {
            fields[empty[drafted.Name].Index] = drafted;
            changes.Add($"'{drafted.Name}' has its first values");
        }
    }

    /// <summary>Accepts text and placeholders among numbers or dates. A column with much other text needs a mapping instead.</summary>
    private static SchemaField WithText(SchemaField field, FileSurvey survey, int index, ImmutableArray<string>.Builder changes)
    {
        var misfits = survey.Misfits.All.Where(m => m.Field.Name == field.Name);
        Misfit[] text = [.. misfits.Where(m => MisfitList.IsPlainText(m.Kind, m.Cell))];
        bool IsMarker(Misfit m) => MissingCodes.IsWord(m.Cell) || DateCodes.IsUnreadable(m.Cell);
        bool isLittle = text.Where(m => !IsMarker(m)).Sum(m => m.Count) <= MisfitList.RareText * survey.Rows;
        var wider = DoubtfulValues.WithText(
            field,
            text.Where(m => isLittle || IsMarker(m)).Select(m => (m.Cell, survey.Misfits.CountPersons(m)))
        );
        wider = DoubtfulValues.WithDates(wider, survey.DateCodesOf(index).Where(c => !DateCodes.IsUnreadable(c)));
        if (wider != field)
        {
            changes.Add($"'{field.Name}' has cells that may be no {(field.IsNumeric ? "numbers" : "dates")}");
        }

        return wider;
    }
}
