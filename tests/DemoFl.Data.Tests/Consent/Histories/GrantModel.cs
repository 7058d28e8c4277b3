using System.Collections.Immutable;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>A version of the project, with the traits of the step that has first proposed it.</summary>
internal sealed record ProposedVersion(int Number, Step Amendment);

/// <summary>The one grant that an owner's decisions on a project's versions add up to. It uses no code of the product.</summary>
/// <param name="Current">The version that she has approved last; null before that, and after the project's end.</param>
/// <param name="Holds">Whether she has not revoked that approval.</param>
/// <param name="Replaced">The versions that she has approved before it, since she last ended the project.</param>
/// <param name="Closed">The numbers of the versions on which she cannot decide until they are proposed again.</param>
internal sealed record GrantModel(ProposedVersion? Current, bool Holds, ImmutableHashSet<int> Replaced, ImmutableHashSet<int> Closed)
{
    public static readonly GrantModel None = new(Current: null, Holds: false, Replaced: [], Closed: []);

    /// <summary>Whether she has ended the project, and has approved no version since.</summary>
    public bool IsEnded { get; private init; }

    /// <summary>The version within which a job of this one is answered and counted; null if it gets no answer.</summary>
    public ProposedVersion? Governing(ProposedVersion version)
    {
        bool goesOn = Replaced.Contains(version.Number) && Current?.Amendment.Has(Trait.Stricter) == false;
        return Holds && (version == Current || goesOn) ? Current : null;
    }

    public GrantModel Approve(ProposedVersion version)
    {
        if (Closed.Contains(version.Number))
        {
            return this;
        }

        int[] earlier = Current is null || Current == version ? [] : [Current.Number];
        return new GrantModel(version, Holds: true, Replaced.Union(earlier).Remove(version.Number), Holds ? Closed.Union(earlier) : Closed);
    }

    public GrantModel Revoke(ProposedVersion version) => this with { Holds = Holds && version != Current };

    public GrantModel Propose(ProposedVersion version) => this with { Closed = Closed.Remove(version.Number) };

    /// <param name="versions">The number of versions so far.</param>
    public static GrantModel Ended(int versions) => None with { Closed = [.. Enumerable.Range(0, versions)], IsEnded = true };
}
