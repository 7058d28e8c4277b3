using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>What a node tells the coordinator on its control stream.</summary>
internal abstract record NodeMessage
{
    private NodeMessage()
    {
    }

    /// <summary>The node would hold a slot in <paramref name="Term"/>.</summary>
    public sealed record Recommendation(Term Term) : NodeMessage;

    /// <summary>Whom the node has heard recommend themselves for <paramref name="Term"/>, the first of them first, at most one for each vacant slot.</summary>
    public sealed record Voted(Term Term, ImmutableArray<NodeId> Candidates) : NodeMessage;

    /// <summary>A holder's key offer for its slot.</summary>
    public sealed record OfferMade(SignedOffer Offer) : NodeMessage;

    /// <summary>The node has confirmed pair channels with every holder of the term.</summary>
    public sealed record KeysEstablished(Term Term) : NodeMessage;

    /// <summary>Rotating layout: a leader has acknowledged the party's whole vector.</summary>
    public sealed record VectorDelivered(Round Round, Hash256 NonceHash) : NodeMessage;

    /// <summary>A party sits this round out, and why.</summary>
    public sealed record Declined(Round Round, string Reason) : NodeMessage
    {
        /// <summary>The cause, for decisions.</summary>
        public DeclineCause Cause { get; init; } = DeclineCause.Refused;
    }

    /// <summary>The start of an outage of a party's trainer or disk, with the reason for which it declines; with null, its end.</summary>
    public sealed record Availability(string? Outage) : NodeMessage
    {
        /// <inheritdoc cref="Declined.Cause"/>
        public DeclineCause Cause { get; init; } = DeclineCause.Refused;
    }

    /// <summary>A leader's B_j, within B_0.</summary>
    public sealed record HoldingsReported(Round Round, Attempt Attempt, ImmutableArray<NodeId> Holdings) : NodeMessage;

    /// <summary>A leader's own digest, so that the request to release need not wait for the leaders' exchange.</summary>
    public sealed record DigestSigned(SignedDigest Signed) : NodeMessage;

    /// <summary>A leader holds equal digests of all N_l leaders.</summary>
    public sealed record DigestsReported(Round Round, Attempt Attempt, ImmutableArray<SignedDigest> Digests) : NodeMessage;

    /// <summary>A surviving leader agrees that the lost slot goes to this new holder.</summary>
    public sealed record ReplacementAgreed(Round Round, SignedReplacement Signed) : NodeMessage;

    /// <summary>Every leader of the new term can unmask this party: it has resealed, or announced anew, and they all have acknowledged it.</summary>
    public sealed record Resealed(Round Round, Term Term) : NodeMessage;

    /// <summary>The reply to a roll call: the party has its answer, and holds it back until the run's parties are fixed.</summary>
    public sealed record Ready(Round Round) : NodeMessage;

    /// <summary>For the analyst: the model may have been trained on rows that the party holds out. It says nothing about them.</summary>
    internal sealed record HeldOutSeen : NodeMessage;

    /// <summary>A party gets no answer from the holder of a slot. Removes nobody; the coordinator probes.</summary>
    public sealed record HolderSilent(Round Round, Slot Slot) : NodeMessage;

    /// <summary>The answer to <see cref="ServerMessage.Beat"/>.</summary>
    public sealed record BeatAnswered(ulong Number) : NodeMessage;

    /// <summary>A leader will not go on with this round, and why.</summary>
    public sealed record LeaderRefused(Round Round, string Reason) : NodeMessage;
}
