namespace DemoFl.Simulation;

/// <summary>What the server keeps on its disk, and what it reads there when it comes back.</summary>
internal sealed class ServerStorage(Federation federation)
{
    private readonly Disk _disk = new(federation.Scenario, federation.Tally);
    private readonly Dictionary<Hash256, (UnfinishedRound Round, ulong[] Sum)> _closings = [];
    private readonly Dictionary<ulong, TrainingHistory> _histories = [];
    private readonly List<PartyRecord> _parties = [];

    /// <summary>The history in the newest commit.</summary>
    public TrainingHistory? History { get; private set; }

    /// <summary>The model of the newest committed round.</summary>
    public Hash256 Model { get; private set; }

    /// <summary>Appends and syncs; false when the server went down on the way, before the write or (true) between write and sync.</summary>
    public bool Append(DiskRecord record, Func<bool, bool> goesDown)
    {
        if (goesDown(false))
        {
            return false;
        }

        _disk.Write(record);
        if (goesDown(true))
        {
            return false;
        }

        _disk.Sync();
        federation.Promises.OnDurable(record);
        Apply(record);
        return true;
    }

    /// <summary>B, and the sum over it, of the round that was closing when the server went down.</summary>
    public (PartySet B, ulong[] Sum)? Recovered { get; private set; }

    /// <summary>The record of a closing whose file, with the sum over B, is durable before it.</summary>
    public DiskRecord RecordOf(UnfinishedRound round, ulong[] sum)
    {
        var content = sum.Aggregate(new CanonicalWriter("closing").Hash(round.Spec.Digest).Hash(round.Intersection.Digest), (w, word) => w.UInt64(word)).ToHash();
        _closings[content] = (round, [.. sum]);
        return new DiskRecord(DiskRecordKind.RoundClosing, round.Spec.Round.Value, content);
    }

    public DiskRecord RecordOf(Round round, Hash256 model, TrainingHistory history)
    {
        _histories[round.Value] = history;
        return new DiskRecord(history.IsEvaluation ? DiskRecordKind.RoundEvaluated : DiskRecordKind.RoundCommitted, round.Value, model);
    }

    public DiskRecord RecordOf(PartyRecord parties)
    {
        _parties.Add(parties);
        return new DiskRecord(DiskRecordKind.PartiesRecorded, (ulong)(_parties.Count - 1), default);
    }

    public static DiskRecord RecordOf(JournalEntry entry) => entry switch
    {
        JournalEntry.TermOpened m => new(DiskRecordKind.TermOpened, m.Term.Value, default),
        JournalEntry.RoundOpened m => new(DiskRecordKind.RoundOpened, m.Round.Value, default),
        JournalEntry.RoundAborted m => new(DiskRecordKind.RoundAborted, m.Round.Value, default),
        _ => throw new ArgumentException($"No record for {entry.GetType().Name}.", nameof(entry)),
    };

    public void FailOver() => _disk.FailOver();

    public void Crash() => _disk.Crash();

    /// <summary>Where the run stands, by the journal.</summary>
    public CoordinatorProgress Recover()
    {
        var progress = new CoordinatorProgress(default, default, 0, federation.Scenario.After(0, default));
        (Model, History) = (default, null);
        ulong ended = 0;
        foreach (var record in _disk.Replay())
        {
            Apply(record);
            progress = record.Kind switch
            {
                // A reorganisation voids the attempt that was closing.
                DiskRecordKind.TermOpened => progress with { LastTerm = new Term(Math.Max(record.Number, progress.LastTerm.Value)), Unfinished = null },
                DiskRecordKind.RoundOpened => progress with { LastRound = new Round(Math.Max(record.Number, progress.LastRound.Value)), Unfinished = null },
                DiskRecordKind.RoundCommitted => progress with
                {
                    CommittedRounds = progress.CommittedRounds + 1, Next = federation.Scenario.After(progress.CommittedRounds + 1, Model, History),
                    Unfinished = null,
                },
                DiskRecordKind.RoundEvaluated =>
                    progress with { Next = federation.Scenario.After(progress.CommittedRounds, Model, History), Unfinished = null },
                DiskRecordKind.PartiesRecorded => progress with { Parties = _parties[(int)record.Number], Unfinished = null },
                DiskRecordKind.RoundAborted => progress with { Unfinished = null },

                // The slow work of a round that was given up in the meantime comes too late.
                DiskRecordKind.RoundClosing when record.Number > ended && record.Number == progress.LastRound.Value =>
                    progress with { Unfinished = _closings[record.Content].Round },
                _ => progress,
            };
            ended = record.Kind is DiskRecordKind.RoundAborted or DiskRecordKind.RoundCommitted or DiskRecordKind.RoundEvaluated
                ? record.Number
                : ended;
            Recovered = progress.Unfinished is { } unfinished ? (unfinished.Intersection, _closings.Values.Last(c => c.Round == unfinished).Sum) : null;
        }

        return progress;
    }

    private void Apply(DiskRecord record)
    {
        if (record.Kind is DiskRecordKind.RoundCommitted or DiskRecordKind.RoundEvaluated)
        {
            (Model, History) = (record.Content, _histories[record.Number]);
        }
    }
}
