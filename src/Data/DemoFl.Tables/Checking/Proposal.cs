namespace DemoFl.Tables;

/// <summary>A proposed mapping entry that resolves a difference between file and schema, for the owner to review.</summary>
/// <param name="Field">The schema's field.</param>
/// <param name="What">The entry, in words.</param>
/// <param name="Why">The evidence in the file.</param>
internal sealed record Proposal(string Field, string What, string Why);

/// <summary>A schema violation for which no mapping can be proposed.</summary>
/// <param name="Field">The schema's field; null for the whole file.</param>
/// <param name="Text">The problem and its fix, as a sentence.</param>
internal sealed record Finding(string? Field, string Text)
{
    /// <summary>The cells or the missing column behind it, the most frequent first; empty for a finding of another kind.</summary>
    public IReadOnlyList<Misfit> Misfits { get; init; } = [];

    /// <summary>Another unit in which the column's values would fit their bounds; null if there is none.</summary>
    public UnitQuestion? LikelyUnit { get; init; }

    /// <summary>The file's unit, if it differs from the schema's and no conversion is known; otherwise null.</summary>
    public string? UnconvertedUnit { get; init; }
}
