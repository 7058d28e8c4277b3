namespace DemoFl.Tables;

/// <summary>Warnings about the unsettled parts of a schema: questions, drafted bounds and columns without a type.</summary>
internal static class OpenQuestions
{
    private const int NamesShown = 10;

    /// <summary>One warning for each of the fields that has a question, in the schema's order.</summary>
    /// <param name="schema">The schema.</param>
    /// <param name="fields">Indices of the fields that a result uses, in any order and with repeats.</param>
    internal static IEnumerable<Diagnostic> WarningsFor(TableSchema schema, IEnumerable<int> fields) =>
        from index in fields.Distinct().Order()
        let field = schema.Fields[index]
        where !string.IsNullOrWhiteSpace(field.Question)
        select TableCodes.SchemaQuestionOpen.Of(
            field.Name,
            $"Column '{field.Name}' has an open question in the schema: {field.Question} Remove its \"question\" once it is answered."
        );

    /// <summary>The warnings for a model, which uses the inputs and the target.</summary>
    internal static IEnumerable<Diagnostic> WarningsForModel(TableSchema schema, bool hasEpsilon = false)
    {
        var used = schema.Target is { } target ? schema.Inputs.Add(target) : schema.Inputs;
        return [.. WarningsFor(schema, used), .. OfUnusedColumns(schema), .. OfDraftedBounds(schema, hasEpsilon ? used : [])];
    }

    /// <summary>The warning for a job with an epsilon, if one of these fields still has the bounds that an owner's rows gave it.</summary>
    internal static IEnumerable<Diagnostic> OfDraftedBounds(TableSchema schema, IEnumerable<int> fields)
    {
        var drafted = fields.Select(index => schema.Fields[index]).Where(field => field.IsDrafted);
        string[] names = [.. drafted.Select(field => field.Name)];
        if (names is not [])
        {
            yield return TableCodes.BoundsDrafted.Of(
                $"The bounds and scales of {Listed(names)} were drafted from an owner's rows, which epsilon does not cover. "
                    + "Replace them with public knowledge, and remove each \"drafted\" from the schema. "
                    + "Keep the bounds narrow, because wide ones can leave little but noise."
            );
        }
    }

    /// <summary>Nobody expects a model to learn from an identifier.</summary>
    private static IEnumerable<Diagnostic> OfUnusedColumns(TableSchema schema)
    {
        var texts = schema.Fields.Where(
            (field, index) => field is { Type: FieldType.Text, IsExcluded: false, HoldsIdentifiers: false } && index != schema.Identifier
        );
        string[] names = [.. texts.Select(field => field.Name)];
        if (names is not [])
        {
            yield return TableCodes.TextColumnUnused.Of(
                $"The model does not use {Listed(names)}, which the schema has as text without \"categories\". "
                    + "Give such a column categories or another type, or set \"exclude\": true."
            );
        }
    }

    private static string Listed(string[] names) =>
        FieldDraft.Quoted(names.Take(NamesShown)) + (names.Length > NamesShown ? $" and {names.Length - NamesShown} more" : "");
}
