namespace DemoFl.Protocol;

/// <summary>What institutions agree on (DESIGN section 8). Nothing is true before it is committed.</summary>
internal abstract record Agreement
{
    private Agreement()
    {
    }

    /// <summary>A term number is used up, whether or not a leader set comes of it.</summary>
    public sealed record TermOpened(Term Term) : Agreement;

    /// <summary>A round number is used up, whether or not the round is ever committed.</summary>
    public sealed record RoundOpened(Round Round) : Agreement;

    /// <summary>Replaces the record of the run's parties.</summary>
    public sealed record PartiesRecorded(PartyRecord Record) : Agreement;

    /// <summary>These leaders hold the slots. Only a committed set is used: the vote that made it has no quorum of its own.</summary>
    public sealed record LeadersSeated(LeaderSet Leaders) : Agreement;

    /// <summary>The round is over: H(B) of its intersection, and what came of it.</summary>
    public sealed record RoundCommitted(Round Round, Hash256 Intersection, RoundResult Result) : Agreement;

    /// <summary>The coordinator ended the run after the last committed round. Rounds may follow if the run is resumed.</summary>
    /// <param name="Reason">The hash of the reason that it announces.</param>
    public sealed record RunEnded(Hash256 Reason) : Agreement
    {
        /// <summary>The entry for an announced reason.</summary>
        public static RunEnded For(string reason) => new(Hash256.Of(System.Text.Encoding.UTF8.GetBytes(reason)));
    }

    /// <summary>A note in a journal that institutions keep together, and that is no run's. Snapshots do not have it: whoever reads the journal keeps what it needs.</summary>
    /// <param name="Content">Up to <see cref="MaxBytes"/>.</param>
    public sealed record Noted(ReadOnlyMemory<byte> Content) : Agreement
    {
        /// <summary>Of one note, and of all notes in one message.</summary>
        public const int MaxBytes = 3 * 512 * 1024;

        /// <inheritdoc/>
        public bool Equals(Noted? other) => other is not null && Content.Span.SequenceEqual(other.Content.Span);

        /// <inheritdoc/>
        public override int GetHashCode() => Content.Length;
    }

    /// <summary>This member counts with this disk from now on: its own, or whatever was on it, was lost (thesis section 3.8). Committed by others alone.</summary>
    public sealed record DiskAdmitted(NodeId Member, DiskId Disk) : Agreement;

    /// <summary>The membership changes.</summary>
    public sealed record Reconfigured(Configuration Configuration) : Agreement;

    /// <summary>
    /// A coordinator's first entry, Raft's no-op: when it is committed, so is everything before it, and its proposer knows all that was ever agreed
    /// (section 8 of the paper).
    /// </summary>
    public sealed record BallotOpened : Agreement;
}
