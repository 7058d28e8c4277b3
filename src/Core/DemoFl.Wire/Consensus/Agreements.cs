using DemoFl.Protocol;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace DemoFl.Wire;

/// <summary>What institutions agree on, to and from its messages: in what they say to each other, and on their disks.</summary>
internal static class Agreements
{
    /// <summary>Room for a strategy's weights with 64 KiB beside them, or for the groups, of 31 institutions.</summary>
    private const int MaxBesideBytes = 128 * 1024;

    /// <summary>A place in the log.</summary>
    public static V1.LogPosition ToWire(LogPosition value) => new() { Index = (ulong)value.Index, Ballot = value.Ballot.Value };

    /// <summary>A place in the log.</summary>
    public static LogPosition FromWire(V1.LogPosition? value, string field)
    {
        var present = Field.Present(value, field);
        return new LogPosition(Field.Index(present.Index, $"{field}.index"), Field.Ballot(present.Ballot, $"{field}.ballot"));
    }

    /// <summary>An entry of the log.</summary>
    public static V1.LogEntry ToWire(LogEntry value) => new()
    {
        Position = ToWire(value.Position),
        Agreement = value.Agreement switch
        {
            Agreement.BallotOpened => new V1.Agreement { BallotOpened = new V1.BallotOpened() },
            Agreement.RunEnded m => new V1.Agreement { BallotOpened = new V1.BallotOpened { RunEnded = Field.Of(m.Reason) } },
            Agreement.PartiesRecorded m =>
                new V1.Agreement { BallotOpened = new V1.BallotOpened { Parties = PartyRecords.ToWire(m.Record) } },
            Agreement.TermOpened m => new V1.Agreement { TermOpened = m.Term.Value },
            Agreement.RoundOpened m => new V1.Agreement { RoundOpened = m.Round.Value },
            Agreement.LeadersSeated m => new V1.Agreement { LeadersSeated = Records.ToWire(m.Leaders, default) },
            Agreement.RoundCommitted m => new V1.Agreement { RoundCommitted = ToWire(m) },
            Agreement.DiskAdmitted m => new V1.Agreement { DiskAdmitted = new V1.MemberDisk { Member = Field.Of(m.Member), Disk = m.Disk.Value } },
            Agreement.Noted m => new V1.Agreement { Noted = ByteString.CopyFrom(m.Content.Span) },
            Agreement.Reconfigured m => new V1.Agreement { Reconfigured = Configurations.ToWire(m.Configuration) },
            _ => throw new ArgumentException($"No message for {value.Agreement.GetType().Name}.", nameof(value)),
        },
    };

    /// <summary>An entry of the log.</summary>
    public static LogEntry FromWire(V1.LogEntry value)
    {
        var position = FromWire(value.Position, "entry.position");
        return new LogEntry(position.Index, position.Ballot, FromWire(Field.Present(value.Agreement, "entry.agreement")));
    }

    /// <summary>What a log comes to.</summary>
    public static V1.ConsensusSnapshot ToWire(ConsensusSnapshot value) => new()
    {
        Last = value.Configuration is null ? ToWire(value.Last) : null,
        ConfiguredLast = value.Configuration is null ? null : ToWire(value.Last),
        Configuration = value.Configuration is { } configuration ? Configurations.ToWire(configuration) : null,
        LastTerm = value.LastTerm.Value, LastRound = value.LastRound.Value, CommittedRounds = (uint)value.CommittedRounds,
        Leaders = value.Leaders is { } leaders ? Records.ToWire(leaders, default) : null, Round = value.Round is { } round ? ToWire(round) : null,
        Disks = { ToWire(value.Disks) }, Content = Field.Of(value.Content), Parties = PartyRecords.ToWire(value.Parties),
    };

    /// <summary>With which disks members count.</summary>
    public static IEnumerable<V1.MemberDisk> ToWire(MemberDisks value) => value.All.Select(d => new V1.MemberDisk { Member = Field.Of(d.Key), Disk = d.Value.Value });

    /// <summary>With which disks members count.</summary>
    public static MemberDisks FromWire(RepeatedField<V1.MemberDisk> value, string field)
    {
        var disks = Field.List(value, field, ConsensusRules.MaxMembers, FromWire);
        return disks.DistinctBy(d => d.Member).Count() == disks.Length
            ? MemberDisks.Of(disks.Select(d => KeyValuePair.Create(d.Member, d.Disk)))
            : throw new WireFormatException($"{field} names a member twice.");
    }

    /// <summary>What a log comes to.</summary>
    public static ConsensusSnapshot FromWire(V1.ConsensusSnapshot value) => new(
        FromWire(value.Configuration is null ? value.Last : value.ConfiguredLast, "snapshot.last"),
        Field.Term(value.LastTerm, "snapshot.last_term"), Field.Round(value.LastRound, "snapshot.last_round"),
        Field.Int(value.CommittedRounds, "snapshot.committed_rounds", int.MaxValue - 1), value.Leaders is { } leaders ? Seated(leaders) : null,
        value.Round is { } round ? FromWire(round) : null)
    {
        Disks = FromWire(value.Disks, "snapshot.disks"), Content = Field.Bytes(value.Content, "snapshot.content", WireLimits.MaxSnapshotContent),
        Configuration = value.Configuration is { } configuration ? Configurations.FromWire(configuration) : null,
        Parties = PartyRecords.FromWire(value.Parties),
    };

    private static Agreement FromWire(V1.Agreement value) => value.AgreementCase switch
    {
        V1.Agreement.AgreementOneofCase.BallotOpened when value.BallotOpened.RunEnded is { IsEmpty: false } reason =>
            new Agreement.RunEnded(Field.Hash(reason, "agreement.run_ended")),
        V1.Agreement.AgreementOneofCase.BallotOpened when PartyRecords.FromWire(value.BallotOpened.Parties) is { } parties =>
            new Agreement.PartiesRecorded(parties),
        V1.Agreement.AgreementOneofCase.BallotOpened => new Agreement.BallotOpened(),
        V1.Agreement.AgreementOneofCase.TermOpened => new Agreement.TermOpened(Field.Term(value.TermOpened, "agreement.term_opened")),
        V1.Agreement.AgreementOneofCase.RoundOpened => new Agreement.RoundOpened(Field.Round(value.RoundOpened, "agreement.round_opened")),
        V1.Agreement.AgreementOneofCase.LeadersSeated => new Agreement.LeadersSeated(Seated(value.LeadersSeated)),
        V1.Agreement.AgreementOneofCase.RoundCommitted => FromWire(value.RoundCommitted),
        V1.Agreement.AgreementOneofCase.DiskAdmitted => FromWire(value.DiskAdmitted),
        V1.Agreement.AgreementOneofCase.Noted => new Agreement.Noted(Field.Bytes(value.Noted, "agreement.noted", Agreement.Noted.MaxBytes)),
        V1.Agreement.AgreementOneofCase.Reconfigured => new Agreement.Reconfigured(Configurations.FromWire(value.Reconfigured)),
        _ => throw new WireFormatException($"A log entry of kind {value.AgreementCase} is not expected here."),
    };

    private static Agreement.DiskAdmitted FromWire(V1.MemberDisk value) => new(Field.Node(value.Member, "disk.member"), new DiskId(value.Disk));

    private static LeaderSet Seated(V1.LeaderSet value)
    {
        // The next coordinator counts on from it.
        _ = Field.Term(value.Term, "leader_set.term");
        return Records.FromWire(value);
    }

    private static V1.AgreedRound ToWire(Agreement.RoundCommitted value) => new()
    {
        Round = value.Round.Value, Intersection = Field.Of(value.Intersection), Model = Field.Of(value.Result.Model),
        Moments = value.Result.Moments is { } moments ? Field.Of(moments) : ByteString.Empty, Parties = (uint)value.Result.Parties,
        Totals = Records.ToWire(value.Result.Totals), NextClip = value.Result.NextClip, QuietRounds = (uint)value.Result.QuietRounds,
        Judged = value.Result.Judged is { } judged ? Records.ToWire(judged) : null, History = TrainingRecords.ToWire(value.Result.History),
        Beside = ByteString.CopyFrom(value.Result.Beside.ToArray()),
    };

    private static Agreement.RoundCommitted FromWire(V1.AgreedRound value) => new(
        Field.Round(value.Round, "round_committed.round"), Field.Hash(value.Intersection, "round_committed.intersection"), new RoundResult(
            Field.Hash(value.Model, "round_committed.model"), value.Moments.IsEmpty ? null : Field.Hash(value.Moments, "round_committed.moments"),
            Field.Int(value.Parties, "round_committed.parties", WireLimits.MaxParties), Records.FromWire(value.Totals),
            Field.Between(value.NextClip, "round_committed.next_clip", 1 / WireLimits.MaxClip, WireLimits.MaxClip),
            Field.Int(value.QuietRounds, "round_committed.quiet_rounds", WireLimits.MaxQuietRounds), value.Judged is { } judged ? Records.FromWire(judged) : null)
        {
            History = TrainingRecords.FromWire(value.History),
            Beside = new(Field.Bytes(value.Beside, "round_committed.beside", MaxBesideBytes).ToArray()),
        });
}
