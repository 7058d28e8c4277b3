namespace DemoFl.Tables;

internal static partial class SchemaText
{
    /// <summary>
    /// Appended to the "fill" of a field that release 2 would misread. That release ignores unknown properties, but refuses an unknown fill
    /// and prints it.
    /// </summary>
    private const string VersionGuard = " (needs DemoFl release 3 or later)";

    /// <summary>Likewise for a field with a fixed scale, which release 3 would ignore.</summary>
    private const string FixedScaleGuard = " (center and scale need DemoFl release 4 or later)";

    /// <summary>JSON that parses to an equal schema, but that release 2 refuses.</summary>
    public static string Guarded(TableSchema schema) => Of(schema, field => DocumentOf(field) with { Fill = GuardedFill(field) });

    private static string GuardedFill(SchemaField field) =>
        Fills.First(f => f.Fill == field.Fill).Name + (field.FixedScale is null ? VersionGuard : FixedScaleGuard);

    private static bool NeedsGuard(SchemaField field) =>
        field.Notation.IsDeclared || field is { ExcludesMinimum: true, Minimum: not null } or { ExcludesMaximum: true, Maximum: not null };
}
