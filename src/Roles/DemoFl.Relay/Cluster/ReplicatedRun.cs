using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace DemoFl.Relay.Cluster;

/// <summary>The cluster's replicated state machine: jobs, the current run's journal and its facts. Not thread-safe.</summary>
internal sealed class ReplicatedRun
{
    /// <summary>Space for jobs in a log snapshot, which must also fit <see cref="ReplicatedFacts.MaxAdmissions"/> admissions.</summary>
    public const int MaxJobsBytes = 256 * 1024;

    private const string Source = "The cluster's consensus log";

    private readonly SortedDictionary<string, Arrival> _arrivals = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, RunFact> _facts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<uint, SharedJob> _jobs = [];
    private readonly int _servers;
    private IReadOnlyList<JournalRecord> _records = [];

    private ReplicatedRun(int servers) => _servers = servers;

    /// <summary>Whether the cluster has bootstrapped its initial state.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Progress of the latest run, or null before the first run.</summary>
    public RunProgress? Progress { get; private set; }

    /// <summary>The latest run's job number; 0 in a single-run cluster.</summary>
    public uint Job { get; private set; }

    /// <summary>All unfinished jobs and as many finished ones as fit, oldest first.</summary>
    public IReadOnlyCollection<SharedJob> Jobs => _jobs.Values;

    /// <summary>The numbers of all jobs, including those that no longer fit into <see cref="Jobs"/>.</summary>
    public JobNumbering Numbering { get; private set; } = new();

    /// <summary>Whether the latest run may continue.</summary>
    public bool IsOpen => Progress is not null && (Job == 0 || IsUnfinished(Job));

    /// <summary>The compacted journal: a snapshot up to the last commit, then the later records.</summary>
    public IReadOnlyList<JournalRecord> Journal => _records;

    /// <summary>The facts currently in force.</summary>
    public IReadOnlyCollection<RunFact> Facts => _facts.Values;

    /// <summary>The named access tokens.</summary>
    public IReadOnlyList<AccessToken> Tokens { get; private set; } = [];

    /// <summary>The hashes of the servers' admin tokens, where they differ.</summary>
    public AdminTokens AdminTokens { get; private set; } = new();

    /// <summary>Number of servers that have proposed an initial state.</summary>
    public int Arrived => _arrivals.Count;

    private IEnumerable<RunFact> FactsOfTheRun =>
        _facts.Values.Where(f => f.FactCase is RunFact.FactOneofCase.Removed or RunFact.FactOneofCase.Held);

    /// <param name="content">Output of <see cref="Write"/>; empty before bootstrap.</param>
    /// <param name="servers">The number of founders.</param>
    /// <exception cref="InvalidDataException">The content is malformed.</exception>
    public static ReplicatedRun Read(ReadOnlyMemory<byte> content, int servers)
    {
        var run = new ReplicatedRun(servers);
        var state = Parsed(() => ClusterState.Parser.ParseFrom(content.Span));
        foreach (var arrival in state.Arrivals)
        {
            run._arrivals[KeyOf(arrival.Server)] = arrival;
        }

        foreach (var fact in state.Facts)
        {
            run._facts[KeyOf(fact)] = fact;
        }

        run.Numbering = state.Numbering ?? new JobNumbering { Last = state.Jobs.LastOrDefault()?.Job.Number ?? 0 };
        run.Job = state.Of;
        foreach (var job in state.Jobs)
        {
            run._jobs[job.Job.Number] = job;
        }

        run.Tokens = state.Tokens;
        run.AdminTokens = state.AdminTokens ?? new();
        run.HasBegun = state.HasBegun;
        run.Begin(state.Run, state.Of);
        return run;
    }

    /// <summary>Folds log entries into a snapshot (<see cref="ConsensusRules.Fold"/>).</summary>
    public static ReadOnlyMemory<byte> Fold(int servers, ReadOnlyMemory<byte> content, IEnumerable<Agreement.Noted> notes)
    {
        var run = Read(content, servers);
        foreach (var note in notes)
        {
            run.Take(Parse(note.Content));
        }

        return run.Write();
    }

    /// <exception cref="InvalidDataException">The entry is malformed.</exception>
    public static ClusterNote Parse(ReadOnlyMemory<byte> note) => Parsed(() => ClusterNote.Parser.ParseFrom(note.Span));

    /// <summary>Applies the next log entry.</summary>
    public void Take(ClusterNote note)
    {
        switch (note.NoteCase)
        {
            case ClusterNote.NoteOneofCase.Arrival when !HasBegun:
                _arrivals[KeyOf(note.Arrival.Server)] = note.Arrival;
                BeginIf(_arrivals.Count == _servers);
                break;
            case ClusterNote.NoteOneofCase.Begin when !HasBegun:
                BeginIf(_arrivals.Count > 0);
                break;
            case ClusterNote.NoteOneofCase.Record when Progress is not null && note.Of == Job:
                Progress = Progress.After(note.Record, Source);
                _records =
                    note.Record.RecordCase == JournalRecord.RecordOneofCase.RoundCommitted
                        ? [_records[0], JournalSnapshot.Of(Progress)]
                        : [.. _records, note.Record];
                break;
            case ClusterNote.NoteOneofCase.Tokens when HasBegun:
                Tokens = TokenRules.Apply(Tokens, note.Tokens);
                break;
            case ClusterNote.NoteOneofCase.AdminTokens:
                AdminTokens = note.AdminTokens;
                break;
            case ClusterNote.NoteOneofCase.Fact:
                _facts[KeyOf(note.Fact)] = note.Fact;
                break;
            case ClusterNote.NoteOneofCase.Job when HasBegun:
                Take(note.Job);
                break;
            case ClusterNote.NoteOneofCase.JobDeleted when HasBegun:
                _jobs.Remove(note.JobDeleted);
                Numbering.Delete(note.JobDeleted);
                break;
            case ClusterNote.NoteOneofCase.JobBegun when HasBegun:
                Take(note.JobBegun.Job);
                Begin(note.JobBegun.Run, note.JobBegun.Job.Number);
                break;
        }
    }

    public ReadOnlyMemory<byte> Write() =>
        new ClusterState
        {
            Arrivals = { _arrivals.Values },
            Run = { _records },
            Facts = { _facts.Values },
            Tokens = { Tokens },
            AdminTokens = AdminTokens.Tokens.Count > 0 ? AdminTokens : null,
            HasBegun = HasBegun,
            Of = Job,
            Jobs = { _jobs.Values },
            Numbering = Numbering,
        }.ToByteArray();

    /// <summary>Orders the proposed initial states: a greater one is more advanced.</summary>
    private static (bool GoesOn, int Jobs, ulong LastRound, int Tokens) Rank(Arrival arrival)
    {
        ulong lastRound = arrival.Run.Count == 0 ? 0 : RunProgress.Replay(arrival.Run, Source).LastRound.Value;
        return (arrival.GoesOn, arrival.Jobs.Count, lastRound, arrival.Tokens.Count);
    }

    private bool IsUnfinished(uint number) => _jobs.TryGetValue(number, out var job) && !JobStore.IsOver(job.Job);

    /// <summary>Bootstraps from the most advanced existing state proposed, or else from the first fresh one.</summary>
    private void BeginIf(bool isTime)
    {
        if (!isTime)
        {
            return;
        }

        var first = _arrivals.Values.MaxBy(Rank)!;
        HasBegun = true;
        Tokens = first.Tokens;
        foreach (var job in first.Jobs)
        {
            Take(job);
        }

        Numbering = first.Numbering ?? Numbering;
        Begin(first.Run, first.Jobs.FirstOrDefault(j => !JobStore.IsOver(j.Job))?.Job.Number ?? 0);
        _arrivals.Clear();
    }

    private void Begin(RepeatedField<JournalRecord> run, uint job)
    {
        if (run.Count == 0)
        {
            return;
        }

        if (job != Job)
        {
            SwitchTo(job);
        }

        _records = [.. run];
        Job = job;
        Progress = RunProgress.Replay(_records, Source);
    }

    /// <summary>Stores the open run with its job, and restores the next job's facts. Only admissions apply to all jobs.</summary>
    private void SwitchTo(uint job)
    {
        if (IsOpen && _jobs.TryGetValue(Job, out var suspended))
        {
            _jobs[Job] = new SharedJob
            {
                Job = suspended.Job,
                Run = { _records[0], JournalSnapshot.Of(Progress!) },
                Facts = { FactsOfTheRun },
            };
        }

        var outdated = _facts.Where(fact => fact.Value.FactCase != RunFact.FactOneofCase.Admission).ToArray();
        foreach (var fact in outdated)
        {
            _facts.Remove(fact.Key);
        }

        if (_jobs.TryGetValue(job, out var resumed))
        {
            _jobs[job] = new SharedJob { Job = resumed.Job };
            foreach (var fact in resumed.Facts)
            {
                _facts[KeyOf(fact)] = fact;
            }
        }
    }

    private void Take(JobEntry job)
    {
        var known = _jobs.GetValueOrDefault(job.Number) ?? new SharedJob();
        var latest = job.Number == Job ? Progress : null;
        if (!JobStore.IsOver(job))
        {
            // The latest run's journal is not kept with its job, also after a resumption.
            Take(latest is null ? new SharedJob(known) { Job = job } : new SharedJob { Job = job });
            return;
        }

        var finished = new SharedJob { Job = job };
        if (job.State != JobState.Succeeded)
        {
            // A server's own copy may lag behind, and a resumed run must not use a round number twice.
            finished.Run.AddRange(latest is null ? known.Run : [_records[0], JournalSnapshot.Of(latest)]);
            finished.Facts.AddRange((latest is null ? known.Facts : FactsOfTheRun).Where(f => f.FactCase == RunFact.FactOneofCase.Removed));
        }

        Take(finished);
    }

    private void Take(SharedJob job)
    {
        _jobs[job.Job.Number] = job;
        Numbering.Last = Math.Max(Numbering.Last, job.Job.Number);
        for (
            int length = _jobs.Values.Sum(j => j.CalculateSize());
            length > MaxJobsBytes && _jobs.Values.FirstOrDefault(j => JobStore.IsOver(j.Job)) is { } oldest;

        )
        {
            length -= oldest.CalculateSize();
            _jobs.Remove(oldest.Job.Number);
        }
    }

    /// <summary>A fact supersedes earlier facts with the same key.</summary>
    private static string KeyOf(RunFact fact) =>
        fact.FactCase switch
        {
            RunFact.FactOneofCase.Removed => $"removed {KeyOf(fact.Removed)}",
            RunFact.FactOneofCase.Admission => $"admitted {fact.Admission.Name}",
            var other => $"{other}",
        };

    private static string KeyOf(ByteString id) => Convert.ToHexStringLower(id.Span);

    private static T Parsed<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException($"{Source} contains a malformed entry: {e.Message}", e);
        }
    }
}
