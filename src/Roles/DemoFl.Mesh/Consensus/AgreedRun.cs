using DemoFl.Mesh.Models;
using DemoFl.Learning;
using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Mesh.Consensus;

/// <summary>A run without a server: what its coordinator must not forget, all institutions agree on.</summary>
/// <param name="run">The run.</param>
/// <param name="folder">This institution's.</param>
/// <param name="models">Where a round's model is safe before its commit is proposed.</param>
/// <param name="agree">Proposes, and is done when it is agreed.</param>
internal sealed class AgreedRun(RunId run, string folder, ModelShelf models, Func<Agreement, Task> agree) : IDurableRun
{
    public RunId Run => run;

    public string Folder => folder;

    bool IDurableRun.RewindsFailedQuery => true;

    /// <summary>That a round was given up changes nothing, and its number is used up already.</summary>
    public async ValueTask KeepAsync(JournalEntry entry)
    {
        Agreement? agreement = entry switch
        {
            JournalEntry.TermOpened m => new Agreement.TermOpened(m.Term),
            JournalEntry.RoundOpened m => new Agreement.RoundOpened(m.Round),
            JournalEntry.PartiesRecorded m => new Agreement.PartiesRecorded(m.Record),
            _ => null,
        };
        await (agreement is null ? Task.CompletedTask : agree(agreement));
    }

    public async ValueTask KeepAsync(Protocol.LeaderSet leaders) => await agree(new Agreement.LeadersSeated(leaders));

    /// <summary>A round that its coordinator does not survive is given up: its leaders may be gone with the coordinator's own node.</summary>
    public ValueTask KeepAsync(CoordinatorEffect.PrepareClosing closing, RingAggregate sum) => ValueTask.CompletedTask;

    public async ValueTask CommitAsync(RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments)
    {
        var round = new Round(record.Round);
        models.Save(round, model, moments is null ? null : new ModelSnapshot(moments.Blob));
        await agree(new Agreement.RoundCommitted(round, intersection.Digest, new RoundResult(
            model.Hash, moments?.Hash, (int)record.Parties, Records.FromWire(record.Totals), record.NextClip, (int)record.QuietRounds,
            record.Judged is { } judged ? new Judgement(judged.Loss, judged.Accuracy) : null)
        {
            History = TrainingRecords.FromWire(record.History), Beside = new(record.Beside),
        }));
    }

    public async ValueTask KeepEndAsync(string reason) => await agree(Agreement.RunEnded.For(reason));

    /// <summary>Every institution judges for itself what was agreed on.</summary>
    public void Consider(Round round, ModelSnapshot model, Judgement judged)
    {
    }

    public void Forget(Round round)
    {
    }
}
