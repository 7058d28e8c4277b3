using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>Replicated run storage: each record is on the disks of a majority before the coordinator continues.</summary>
internal sealed class ClusterRun(ReplicatedJob job, RunId run, ClusterFiles files, Func<ClusterNote, Task> agree) : IDurableRun
{
    /// <summary>
    /// Enough for about 4,000 parties. Must fit in a log snapshot together with <see cref="ReplicatedFacts.MaxAdmissions"/> admissions.
    /// </summary>
    public const int MaxClosingBytes = 512 * 1024;

    /// <summary>Enough for about 1,000 parties. The snapshot holds this record, too.</summary>
    private const int MaxPartiesBytes = 64 * 1024;

    public RunId Run => run;

    public string Folder => job.Folder;

    bool IDurableRun.RewindsFailedQuery => job.Number == 0;

    /// <summary>Replicates an entry, except a record of parties that is too large for the log.</summary>
    public async ValueTask KeepAsync(JournalEntry entry)
    {
        var record = JournaledRun.RecordOf(entry);
        if (entry is JournalEntry.PartiesRecorded && record.CalculateSize() > MaxPartiesBytes)
        {
            string text = $"run {run} has too many parties for the cluster's log, so a failover loses their fixed set or their groups";
            DiagnosticSink.Report(ServerCodes.PartiesNotReplicated.Of($"{run}", text));
            return;
        }

        await KeepAsync(record);
    }

    /// <summary>Does nothing: the journal has the term, and no other coordinator seats leaders in that term.</summary>
    public ValueTask KeepAsync(LeaderSet leaders) => ValueTask.CompletedTask;

    /// <summary>Replicates a closing round, so that the next coordinator can finish it.</summary>
    /// <remarks>A record that is too large for the log is skipped. A failover then aborts the round.</remarks>
    public async ValueTask KeepAsync(CoordinatorEffect.PrepareClosing closing, RingAggregate sum)
    {
        var record = JournaledRun.RecordOf(closing, files.Save(job, closing.Spec.Round.Value, sum.Vector, sum.Lanes));
        if (record.CalculateSize() <= MaxClosingBytes)
        {
            await KeepAsync(record);
        }
    }

    public async ValueTask CommitAsync(RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments)
    {
        files.Save(job, record, model, moments);
        await KeepAsync(new JournalRecord { RoundCommitted = record });
    }

    /// <summary>Replicates an evaluation, best effort. Each server keeps its own best model, so a failure loses only that file.</summary>
    public void Consider(Round round, ModelSnapshot model, Judgement evaluated) =>
        _ = agree(
                new ClusterNote
                {
                    Fact = new RunFact
                    {
                        Judged = new JudgedRound { Round = round.Value, Judged = Wire.Records.ToWire(evaluated) },
                    },
                }
            )
            .ContinueWith(t => t.Exception, TaskScheduler.Default);

    /// <summary>Does nothing: each server cleans up when it learns the round's outcome.</summary>
    public void Forget(Round round) { }

    private async ValueTask KeepAsync(JournalRecord record) => await agree(new ClusterNote { Record = record, Of = job.Number });
}
