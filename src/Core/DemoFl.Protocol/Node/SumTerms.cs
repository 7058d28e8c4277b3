using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>A leader's sum as it is sent in advance: A_j(B*) + noise + PRG(t_j). The host draws the key t_j, once in a round.</summary>
/// <param name="Parties">B*, the expected parties, sorted by id.</param>
/// <param name="IsFolded">Whether it is added to the leader's own masked vector. Otherwise it is an upload of its own.</param>
internal sealed record LockedSum(ImmutableArray<(NodeId Party, Nonce Nonce)> Parties, bool IsFolded);

/// <summary>The content of one transmission of a leader: a vector as a signed sum of masks, the key t_j, or both.</summary>
/// <param name="Added">The parties whose masks are added.</param>
/// <param name="Subtracted">The parties whose masks are subtracted.</param>
internal sealed record SumTerms(ImmutableArray<(NodeId Party, Nonce Nonce)> Added, ImmutableArray<(NodeId Party, Nonce Nonce)> Subtracted)
{
    /// <summary>The coefficient of PRG(t_j): 1, 0 or -1.</summary>
    public int Lock { get; init; }

    /// <summary>Whether the coordinator adds this to the locked sum. That has the leader's noise, so this has none.</summary>
    public bool CompletesLocked { get; init; }

    /// <summary>Whether t_j is sent, so that the coordinator subtracts PRG(t_j) itself.</summary>
    public bool SendsKey { get; init; }

    /// <summary>False if the key is all that is sent.</summary>
    public bool HasVector => Added.Length + Subtracted.Length > 0;

    /// <summary>The terms of a locked sum.</summary>
    public static SumTerms Of(LockedSum locked) => new(locked.Parties, []) { Lock = 1 };

    /// <summary>The terms that give the coordinator A_j(B), and no other sum of masks.</summary>
    /// <param name="release">The release.</param>
    /// <param name="isUploaded">Whether <see cref="NodeEffect.UploadLocked"/> has succeeded on the present connection.</param>
    public static SumTerms Of(NodeEffect.ReleaseSum release, bool isUploaded)
    {
        // A folded sum is dropped with the vector that carries it.
        var self = release.Leaders.Seats[release.Slot.Index].Holder;
        if (release.Locked is not { } locked || !(locked.IsFolded ? release.Parties.Any(p => p.Party == self) : isUploaded))
        {
            return new SumTerms(release.Parties, []);
        }

        var difference = new SumTerms([.. release.Parties.Except(locked.Parties)], [.. locked.Parties.Except(release.Parties)])
        {
            CompletesLocked = true,
        };

        // With the key, the difference would be the masks of a dropout, whose vector may still arrive.
        return difference.HasVector ? difference with { Lock = -1 } : difference with { SendsKey = true };
    }
}
