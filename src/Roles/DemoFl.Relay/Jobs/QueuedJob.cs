using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// The queue's memory of an unfinished job, from one of its turns to the next. It is not stored, so a new coordinator begins with an empty
/// one. So does a job that has ended and is resumed. Not thread-safe.
/// </summary>
internal sealed class QueuedJob(JobEntry entry)
{
    private readonly long _resumed = entry.ResumedUnixMs;
    private bool _wasQueued;

    public uint Number { get; } = entry.Number;

    /// <summary>The end of the job's last turn; null until it has yielded to another job.</summary>
    public LastTurn? LastTurn { get; set; }

    /// <summary>The time at which a driven or blocked job last yielded. It then queues behind the other queries.</summary>
    public DateTimeOffset? Yielded { get; set; }

    /// <summary>Not null exactly if the job's last turn ended because it was blocked, so that the job is set aside.</summary>
    public Setback? Setback { get; set; }

    /// <summary>The account of its wait that was published last; null if it has made progress since.</summary>
    public WaitAccount? Wait { get; set; }

    /// <summary>The names of the sites that are known to have joined the job. It only grows, so that a lost site can be named.</summary>
    public HashSet<string> Sites { get; } = [];

    /// <summary>The staying sites that have joined the job or asked their owners about it, or that it does not need.</summary>
    public HashSet<string> ShownTo { get; } = [];

    /// <inheritdoc cref="SiteReads"/>
    public SiteReads Reads { get; } = new();

    /// <summary>The sites that were present as its last round opened; null until this coordinator has seen such a turn end.</summary>
    public string[]? LastParties { get; set; }

    /// <inheritdoc cref="CarriedState"/>
    public CarriedState Carried { get; } = new();

    /// <summary>The start of the outage at parties in which the last turn ended, or null. The gather-deadline counts from it.</summary>
    public DateTimeOffset? OutageBegan { get; set; }

    /// <summary>The consecutive aborts that had counted when the last turn ended. The next run counts on from them.</summary>
    public int Aborts { get; set; }

    /// <summary>When its sites were last found to have left their clusters' queues. The gather-deadline counts from it.</summary>
    public DateTimeOffset QueuesLeft { get; private set; }

    /// <summary>Notes whether a site waits in its cluster's queue. The job may have had no turn since the last look.</summary>
    public void NoteQueues(bool isQueued, DateTimeOffset now)
    {
        QueuesLeft = _wasQueued ? now : QueuesLeft;
        _wasQueued = isQueued;
    }

    /// <summary>Whether the entry is this job's, and the job has not ended and been resumed since.</summary>
    public bool IsOf(JobEntry job) => job.Number == Number && job.ResumedUnixMs == _resumed;
}

/// <param name="Parties">The number of parties that the next turn waits for; 0 if the run has not begun.</param>
/// <param name="EndedAtCommit">Whether the job yielded at a commit, as it does with a time slice.</param>
internal sealed record LastTurn(int Parties, bool EndedAtCommit);

/// <summary>The conditions on which a job that is set aside gets another turn. Any one of them is enough.</summary>
/// <param name="Misses">The number of turns in a row that ended blocked. Each doubles the time until the retry.</param>
/// <param name="Retry">The time of the next attempt.</param>
/// <param name="Version">The <see cref="SiteCensus.Version"/> when it yielded. Any other means that its parties may be back.</param>
/// <param name="Deadline">Its gather-deadline, or null. A job fails only during a turn, so it needs one then.</param>
internal sealed record Setback(int Misses, DateTimeOffset Retry, long Version, DateTimeOffset? Deadline);
