using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Models;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Institution;

/// <summary>Converts the replicated log's state to the progress that a server would read from its journal.</summary>
internal sealed class CommittedProgress(Job job, ModelSnapshot start, ModelShelf models)
{
    /// <param name="state">A state whose last round's files are on the shelf.</param>
    public RunProgress Of(ConsensusSnapshot state)
    {
        var clip = new ClipState(job.Rules.Encoding.Clip, 0);
        var initial = new RunProgress(job.Rules.Run, state.LastTerm, state.LastRound, state.CommittedRounds, start.Hash, clip, null, start)
        {
            Moments = job.Definition.InitialMoments(),
            Parties = state.Parties,
        };
        if (state.Round is not { Result: var result } last)
        {
            return initial;
        }

        return initial with
        {
            ModelHash = result.Model,
            Model = models.Find(result.Model),
            Clip = new ClipState(result.NextClip, result.QuietRounds),
            Moments = result.Moments is { } hash ? job.Definition.MomentsOf(models.Find(hash)!.Blob) : null,
            LastCommit = new RoundCommittedRecord
            {
                Round = last.Round.Value,
                Parties = (uint)result.Parties,
                Totals = Records.ToWire(result.Totals),
                History = TrainingRecords.ToWire(result.History),
                Judged = result.Judged is { } judged ? Records.ToWire(judged) : null,
                Beside = Google.Protobuf.ByteString.CopyFrom(result.Beside.ToArray()),
            },
        };
    }
}
