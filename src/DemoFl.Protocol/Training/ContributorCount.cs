namespace DemoFl.Protocol;

/// <summary>
/// Asks each party to mark the figures that it lacks, such as a metric or a column's mean. Zeros would hide nobody, so such a party sends
/// random words until a round has counted k_min contributors. The task numbers its figures.
/// </summary>
/// <remarks>It is not signed, so earlier nodes can ignore it. No value makes a party replace its figure by one that is known.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ContributorCount
{
    /// <summary>The figures that have enough contributors. A party that lacks one sends zeros.</summary>
    public ValueList<int> Shown { get; init; }

    /// <summary>The figures that no party sends exactly.</summary>
    public ValueList<int> Withheld { get; init; }
}
