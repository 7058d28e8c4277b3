namespace DemoFl.Protocol;

/// <summary>
/// What all committed entries up to <paramref name="Last"/> come to (section 7 of the paper): all that a run goes on from, but for the model, which is
/// fetched by its hash. A number is used up by whatever names it: its opening, a leader set, a committed round.
/// </summary>
/// <param name="Last">The last entry that it stands for.</param>
/// <param name="LastTerm">The highest term that is used up; 0 before the first.</param>
/// <param name="LastRound">The highest round that is used up; 0 before the first.</param>
/// <param name="CommittedRounds">How many rounds were committed.</param>
/// <param name="Leaders">Seated last, or null when none ever were.</param>
/// <param name="Round">Committed last, or null when none ever was.</param>
internal sealed record ConsensusSnapshot(
    LogPosition Last, Term LastTerm, Round LastRound, int CommittedRounds, LeaderSet? Leaders, Agreement.RoundCommitted? Round)
{
    /// <summary>Nothing agreed yet.</summary>
    public static readonly ConsensusSnapshot Empty = new(default, default, default, 0, null, null);

    /// <summary>What the notes up to <see cref="Last"/> come to, by <see cref="ConsensusRules.Fold"/>; empty where nobody folds them. Only of a snapshot that was saved, or is sent: with later entries it stays as it is.</summary>
    public ReadOnlyMemory<byte> Content { get; init; }

    /// <summary>The disks that took the place of lost ones, each member's last.</summary>
    public MemberDisks Disks { get; init; } = MemberDisks.None;

    /// <summary>The last record of the run's parties, or null.</summary>
    public PartyRecord? Parties { get; init; }

    /// <summary>The latest configuration; null while the founders are the members.</summary>
    public Configuration? Configuration { get; init; }

    /// <summary>
    /// With the next entry. Terms and rounds never decrease (promise C1): a number, a leader set or a round that is not above the last one changes nothing,
    /// as when two coordinators proposed it one after the other.
    /// </summary>
    /// <exception cref="ArgumentException">It is not the next entry.</exception>
    public ConsensusSnapshot With(LogEntry entry)
    {
        if (entry.Index != Last.Index + 1)
        {
            throw new ArgumentException($"Entry {entry.Index} does not follow {Last.Index}.", nameof(entry));
        }

        var next = this with { Last = entry.Position };
        return entry.Agreement switch
        {
            Agreement.TermOpened m => next.Using(m.Term),
            Agreement.RoundOpened m => next.Using(m.Round),
            Agreement.LeadersSeated m when Leaders is null || m.Leaders.Term > Leaders.Term => next.Using(m.Leaders.Term) with { Leaders = m.Leaders },
            Agreement.RoundCommitted m when Round is null || m.Round > Round.Round =>
                next.Using(m.Round) with { Round = m, CommittedRounds = CommittedRounds + (m.Result.Counts ? 1 : 0) },
            Agreement.PartiesRecorded m => next with { Parties = m.Record },
            Agreement.DiskAdmitted m => next with { Disks = Disks.With(m.Member, m.Disk) },
            Agreement.Reconfigured { Configuration: var m } =>
                next with { Configuration = m, Disks = MemberDisks.Of(Disks.All.Where(d => m.All.Contains(d.Key))) },
            _ => next,
        };
    }

    private ConsensusSnapshot Using(Term term) => term > LastTerm ? this with { LastTerm = term } : this;

    private ConsensusSnapshot Using(Round round) => round > LastRound ? this with { LastRound = round } : this;
}
