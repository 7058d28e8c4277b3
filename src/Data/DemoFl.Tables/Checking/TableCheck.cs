using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// The result of validating a file against a schema: a proposed mapping, and the problems that the owner must resolve. Stays with the
/// owner. Immutable.
/// </summary>
/// <param name="Rows">Number of rows.</param>
/// <param name="WithoutTarget">Number of rows with a missing target, which training skips.</param>
/// <param name="Unused">Columns that the schema does not have.</param>
/// <param name="Mapping">The given mapping with all proposals applied.</param>
/// <param name="Proposals">The proposals and their reasons.</param>
/// <param name="Findings">Remaining violations and their fixes.</param>
internal sealed record TableCheck(
    long Rows,
    long WithoutTarget,
    ImmutableArray<string> Unused,
    TableMapping Mapping,
    ImmutableArray<Proposal> Proposals,
    ImmutableArray<Finding> Findings
)
{
    /// <summary>Whether the file can be used with <see cref="Mapping"/>.</summary>
    public bool Fits => Findings.IsEmpty;

    /// <summary>Every column of the file or schema that yields no feature, except the target, with the reason.</summary>
    public ImmutableArray<(string Column, string Reason)> NotLearned { get; init; } = [];

    /// <summary>Sentences about skipped rows and doubtful values. They do not keep the file from fitting.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>The records behind <see cref="Notes"/>.</summary>
    internal ImmutableArray<Diagnostic> Diagnostics { get; init; } = [];

    /// <summary>Checks a file, which is read twice.</summary>
    /// <param name="path">The file.</param>
    /// <param name="schema">The schema to validate against.</param>
    /// <param name="mapping">The owner's mapping, or null.</param>
    /// <param name="options">Parsing options.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table with a header, or the mapping does not match the schema.</exception>
    public static TableCheck Of(string path, TableSchema schema, TableMapping? mapping = null, TableOptions? options = null) =>
        Survey(path, schema, mapping, options).Check;

    /// <summary>Checks a file, and maps unlisted categories with fewer than ten rows to missing.</summary>
    /// <inheritdoc cref="Of"/>
    public static TableCheck WithRareAsMissing(
        string path,
        TableSchema schema,
        TableMapping? mapping = null,
        TableOptions? options = null
    ) => Survey(path, schema, mapping, options, dropsRare: true).Check;

    internal static (TableCheck Check, FileSurvey Survey) Survey(
        string path,
        TableSchema schema,
        TableMapping? mapping,
        TableOptions? options,
        bool dropsRare = false,
        bool proposesMissing = true
    )
    {
        mapping ??= TableMapping.None;
        options = mapping.Complete(options);
        var draft = new MappingDraft(mapping with { Options = new(Mark: options.Mark, Encoding: options.Encoding, Sheet: options.Sheet) })
        {
            ProposesMissing = proposesMissing,
        };
        var questions = OfColumns(path, schema, draft, options);
        var survey = FileSurvey.Read(path, schema, draft.Mapping, options);
        int columns = draft.Proposals.Count;
        AddOfCells(schema, survey, draft, dropsRare);
        if (draft.Proposals.Count > columns)
        {
            survey = FileSurvey.Read(path, schema, draft.Mapping, options);
        }

        string[] fields = [.. schema.Fields.Select(f => f.Name)];
        var proposals = draft.Proposals.OrderBy(p => Array.IndexOf(fields, p.Field));
        ImmutableArray<Finding> findings = [.. questions, .. ColumnFindings.Of(schema, survey)];
        var empty = schema.Inputs.Where(i => survey.Rows > 0 && !survey.HasValues(i));
        var unexplained = empty.Where(i => !findings.Any(f => f.Field == fields[i]));
        ImmutableArray<Diagnostic> diagnostics = [.. survey.Notes, .. Doubts.Notes(schema, survey)];
        var check = new TableCheck(survey.Rows, survey.WithoutTarget, survey.Unused, draft.Mapping, [.. proposals], findings)
        {
            NotLearned =
            [
                .. schema.NotLearned(),
                .. unexplained.Select(i => (fields[i], "no value in this table")),
                .. survey.Unused.Select(column => (column, "not in the schema")),
            ],
            Diagnostics = diagnostics,
            Notes = [.. diagnostics.Select(diagnostic => diagnostic.Text)],
        };
        return (check, survey);
    }

    private static IReadOnlyList<Finding> OfColumns(string path, TableSchema schema, MappingDraft draft, TableOptions? options)
    {
        using var table = TableReader.Open(path, (options ?? new TableOptions()) with { HasNames = true });
        return new ColumnProposals(schema, table, draft).Add();
    }

    private static void AddOfCells(TableSchema schema, FileSurvey survey, MappingDraft draft, bool dropsRare)
    {
        var misfits = survey.Misfits.WithRare.ToLookup(m => m.Field.Name);
        foreach (var (index, field) in schema.Fields.Index())
        {
            if (field.HasLevels)
            {
                new CategoryProposals(field, draft, level => survey.RowsOf(index, level), dropsRare).Add(
                    misfits[field.Name].Where(m => m.Kind == MisfitKind.NoLevel)
                );
            }
            else if (field.IsNumeric)
            {
                new CodeProposals(field, draft).Add([.. misfits[field.Name]]);
                QuantityProposals.Add(field, misfits[field.Name], survey.HasValues(index), draft);
            }
            else if (survey.MonthFirst(index) is { } monthFirst)
            {
                draft.Propose(field, monthFirst ? "the month comes first" : "the day comes first", "other dates of the column show it", m =>
                    m with
                    {
                        MonthFirst = monthFirst,
                    }
                );
            }

            var noDates = misfits[field.Name].Where(m => m.Kind == MisfitKind.NoDate);
            var words = noDates.Select(m => m.Cell).Where(MissingCodes.IsWord);

            // Other placeholders fit the schema and may be real dates, so they get a note.
            var codes = survey
                .DateCodesOf(index)
                .Where(c => DateCodes.IsUnreadable(c) || (DateCodes.IsRemote(c) && field.Question is null));
            foreach (string code in codes.Concat(words).Except([.. field.Missing, .. draft.Mapping.Of(field.Name).Missing]))
            {
                draft.ProposeMissing(field, code, "a placeholder for an unknown or open date");
            }
        }
    }
}
