using DemoFl.Tables;

namespace DemoFl.Jobs;

// Release 8 accepted as.Date of a time, and schemas with a declaration that has no effect. A new job is refused for either.
internal sealed partial class JobValues
{
    /// <summary>Whether the expressions are those of a job that has already been accepted.</summary>
    internal bool HasStoredExpressions { get; private init; }

    /// <summary>Whether the job's run has begun, and so keeps its reading of the schema.</summary>
    internal bool HasBegun { get; private init; }

    /// <summary>Whether the job continues a ledger of release 3, which read typed durations as seconds.</summary>
    private bool KeepsSeconds { get; init; }

    /// <summary>
    /// The settings that a service has stored. Their expressions are not rewritten: releases 7 and earlier stored some of R's notation with
    /// another meaning, which a retry keeps.
    /// </summary>
    internal JobValues WithStoredExpressions() => new(this) { HasStoredExpressions = true };

    /// <summary>The settings with which to resume a run.</summary>
    /// <exception cref="FormatException">An expression is malformed.</exception>
    internal JobValues ForResuming() => new(SubmittedExpressions.Apply(this)) { HasStoredExpressions = true, HasBegun = true };

    internal JobValues WithDurationsInSeconds() => new(this) { KeepsSeconds = true };

    private TableSchema ReadStoredSchema(string path)
    {
        var schema = TableSchema.ReadStored(path);
        return KeepsSeconds ? schema.WithDurationsInSeconds() : schema;
    }
}
