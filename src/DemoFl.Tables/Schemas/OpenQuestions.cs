namespace DemoFl.Tables;

/// <summary>Warnings for results that use a field whose <see cref="SchemaField.Question"/> nobody has answered.</summary>
internal static class OpenQuestions
{
    /// <summary>One warning for each of the fields that has a question, in the schema's order.</summary>
    /// <param name="schema">The schema.</param>
    /// <param name="fields">Indices of the fields that a result uses, in any order and with repeats.</param>
    internal static IEnumerable<string> WarningsFor(TableSchema schema, IEnumerable<int> fields) =>
        from index in fields.Distinct().Order()
        let field = schema.Fields[index]
        where !string.IsNullOrWhiteSpace(field.Question)
        select $"Column '{field.Name}' has an open question in the schema: {field.Question} Remove its \"question\" once it is answered.";

    /// <summary>The warnings for a model, which uses the inputs and the target.</summary>
    internal static IEnumerable<string> WarningsForModel(TableSchema schema) =>
        WarningsFor(schema, schema.Target is { } target ? schema.Inputs.Add(target) : schema.Inputs);
}
