namespace DemoFl.Tables;

/// <summary>
/// Words a failure to read a table for the analyst, who cannot see the owner's log. A reason names at most one field of the analyst's own
/// schema. It has no cell, line, count or path, and does not say which bound is exceeded.
/// </summary>
internal static class TableFailure
{
    private const string Advice = "its owner can see the details with `demofl data check`";

    /// <summary>The reason, as a clause; null if the exception is not about a table or must stay with the owner.</summary>
    /// <param name="failure">Any exception.</param>
    /// <param name="isPrivate">Whether the job has differential privacy, under which no reason may depend on a row.</param>
    public static string? ReasonOf(Exception failure, bool isPrivate)
    {
        if (failure is MisfitException { Told: { } told } refusal)
        {
            return !isPrivate || refusal.IsIndependentOfRows ? told : null;
        }

        return ((failure as MisfitException)?.First ?? failure.Data[nameof(TableFailure)]) switch
        {
            Misfit first when !isPrivate || first.Kind == MisfitKind.NoColumn =>
                $"its table does not fit the schema: the column '{Misfit.Shown(first.Field.Name)}' {Violation(first.Kind)}; {Advice}",
            true when !isPrivate => $"its table is malformed, or it or its mapping cannot be read; {Advice}",
            _ => null,
        };
    }

    /// <summary>Marks an exception that was thrown while a table was read. Callers rely on its type, so it is not wrapped.</summary>
    /// <param name="failure">The exception.</param>
    /// <param name="cause">The violation that it reports, if any.</param>
    public static Exception Mark(Exception failure, Misfit? cause = null)
    {
        failure.Data[nameof(TableFailure)] ??= (object?)cause ?? true;
        return failure;
    }

    private static string Violation(MisfitKind kind) =>
        kind switch
        {
            MisfitKind.NoColumn => "is absent",
            MisfitKind.NoValue => "has a missing value",
            MisfitKind.NoNumber => "has a value that is not a number",
            MisfitKind.Fraction => "has a number that is not an integer",
            MisfitKind.TooSmall or MisfitKind.TooLarge => "has a number outside its bounds",
            MisfitKind.NoLevel => "has a category that the schema lacks",
            MisfitKind.CategoryOrMissing =>
                "has a marker that may be a category or a missing value, which the schema must list in \"categories\" or \"missingValues\"",
            _ => "has a date that cannot be read",
        };
}
