namespace DemoFl.Protocol;

/// <summary>
/// Asks each party to mark the figures that it lacks, such as a metric or a column's mean. Zeros would hide nobody, so such a party sends
/// random words until a round has counted k_min contributors. The task numbers its figures.
/// </summary>
/// <remarks>
/// Only a <see cref="SubjectOrder"/>'s withheld figures are signed: they get noise, which would show if one party alone added it.
/// </remarks>
internal sealed record ContributorCount
{
    /// <summary>The figures that have enough contributors. A party that lacks one sends zeros.</summary>
    public ValueList<int> Shown { get; init; }

    /// <summary>The figures that no party sends exactly.</summary>
    public ValueList<int> Withheld { get; init; }

    /// <summary>
    /// Whether a party that lacks a metric sends zeros for it. In a run of several groups it never does: the count is of all groups
    /// together, and the sums with and without one group could differ by its only contributor.
    /// </summary>
    public bool Shows(int figure, RoundOrder round) => Shown.Contains(figure) && !round.HasGroups;
}
