namespace DemoFl.Tables;

// The guards made releases 2 and 3 refuse a schema that they would misread. They are part of the canonical JSON, which stored models hold
// and whose hash identifies runs, ledgers and approvals, so they are still written.
internal static partial class SchemaText
{
    /// <summary>Appended to the "fill" of a field with a declared notation or an exclusive bound.</summary>
    private const string VersionGuard = " (needs DemoFl release 3 or later)";

    /// <summary>Likewise for a field with a fixed scale. Only this guard makes a parsed field apply its centre and scale.</summary>
    private const string FixedScaleGuard = " (center and scale need DemoFl release 4 or later)";

    /// <summary>JSON that parses to an equal schema, with a guard on every field. A model with a filter stores this form.</summary>
    public static string Guarded(TableSchema schema) => Of(schema, field => DocumentOf(field) with { Fill = GuardedFill(field) });

    private static string GuardedFill(SchemaField field) =>
        Fills.First(f => f.Fill == field.Fill).Name + (field.FixedScale is null ? VersionGuard : FixedScaleGuard);

    private static bool NeedsGuard(SchemaField field) =>
        field.Notation.IsDeclared || field is { ExcludesMinimum: true, Minimum: not null } or { ExcludesMaximum: true, Maximum: not null };
}
