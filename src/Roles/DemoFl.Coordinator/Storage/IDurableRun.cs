using DemoFl.Learning;
using DemoFl.Coordinator.Rounds;
using DemoFl.V1;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// What must outlive a coordinator, so that whoever coordinates the run next can go on. What a method has returned from is kept; when one throws, nothing may
/// follow that depends on it. One call at a time for each round's work, another for the machine's entries.
/// </summary>
/// <exception cref="OperationCanceledException">This process coordinates no more.</exception>
internal interface IDurableRun
{
    RunId Run { get; }

    /// <summary>This process's, for what need not be kept.</summary>
    string Folder { get; }

    /// <summary>Whether a failed query needs a <see cref="Rewind"/>. A single server and a job queue delete its sums themselves.</summary>
    internal bool RewindsFailedQuery => false;

    /// <summary>Whether a commit has room for its <see cref="RoundFacts"/>. A replicated one has not.</summary>
    internal bool KeepsFacts => false;

    /// <summary>Keeps what the machine journals.</summary>
    ValueTask KeepAsync(JournalEntry entry);

    /// <summary>Keeps who leads, so that no other set can be used in the term.</summary>
    ValueTask KeepAsync(LeaderSet leaders);

    /// <summary>Keeps the closing of a round before any leader is asked for its sum.</summary>
    ValueTask KeepAsync(CoordinatorEffect.PrepareClosing closing, RingAggregate sum);

    /// <summary>Keeps the model of a round and the server optimiser's state, then the commit itself.</summary>
    ValueTask CommitAsync(RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments);

    /// <summary>Likewise, while other work is under way that must be durable before the commit is.</summary>
    internal async ValueTask CommitAsync(
        RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments, Task before)
    {
        await before;
        await CommitAsync(record, intersection, model, moments);
    }

    /// <summary>Records the end of the run before nodes hear of it, for hosts whose peers need it.</summary>
    ValueTask KeepEndAsync(string reason) => ValueTask.CompletedTask;

    /// <summary>Keeps a committed model as the best one, if it is.</summary>
    void Consider(Round round, ModelSnapshot model, Judgement judged);

    /// <summary>A round is over: what was kept to finish it is of no use any more.</summary>
    void Forget(Round round);
}
