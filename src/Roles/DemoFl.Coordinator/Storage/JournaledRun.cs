using DemoFl.Learning;
using DemoFl.Coordinator.Rounds;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Storage;

/// <summary>A server's run: everything is kept in its folder.</summary>
internal sealed class JournaledRun(RunFolder folder, Job job) : IDurableRun
{
    public RunId Run => folder.Run;

    public string Folder => folder.Folder;

    bool IDurableRun.KeepsFacts => true;

    public ValueTask KeepAsync(JournalEntry entry)
    {
        folder.Append(RecordOf(entry));
        return ValueTask.CompletedTask;
    }

    /// <summary>The journal has the term, and nobody else seats leaders in it.</summary>
    public ValueTask KeepAsync(LeaderSet leaders) => ValueTask.CompletedTask;

    public ValueTask KeepAsync(CoordinatorEffect.PrepareClosing closing, RingAggregate sum)
    {
        // A round with noise has spent the owners' privacy budgets, so not even a power failure may lose it.
        ulong round = closing.Spec.Round.Value;
        var saved = closing.Spec.Noise is null
            ? folder.SaveClosingUnsynced(round, sum.Vector, sum.Lanes)
            : folder.SaveClosing(round, sum.Vector, sum.Lanes);
        folder.Append(RecordOf(closing, saved));
        return ValueTask.CompletedTask;
    }

    /// <summary>What the journal says of a round that closes.</summary>
    /// <param name="closing">The closing.</param>
    /// <param name="sum">The file with the sum over B.</param>
    public static JournalRecord RecordOf(CoordinatorEffect.PrepareClosing closing, (string Name, Hash256 Hash) sum)
    {
        var record = new V1.RoundClosing
        {
            Round = closing.Spec.Round.Value,
            Attempt = (uint)closing.Attempt.Number,
            Intersection = { Records.ToWire(closing.Intersection) },
            Digests = { closing.Digests.Select(Records.ToWire) },
            SumFile = sum.Name,
            SumHash = Field.Of(sum.Hash),
            Leaders = Records.ToWire(closing.Leaders!, default),
        };
        SubjectOrders.Put(record, closing.Spec);
        return new JournalRecord { RoundClosing = record };
    }

    public ValueTask CommitAsync(RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments)
    {
        folder.Commit(record, job, model, moments);
        return ValueTask.CompletedTask;
    }

    ValueTask IDurableRun.CommitAsync(
        RoundCommittedRecord record, PartySet intersection, ModelSnapshot model, Moments? moments, Task before)
    {
        folder.Commit(record, model, moments, before);
        return ValueTask.CompletedTask;
    }

    public void Consider(Round round, ModelSnapshot model, Judgement judged) => folder.Best.Consider(round, job, model, judged);

    public void Forget(Round round) => folder.ForgetClosing(round.Value);

    /// <summary>What the journal says of what the machine has it keep.</summary>
    public static JournalRecord RecordOf(JournalEntry entry) => entry switch
    {
        JournalEntry.TermOpened m => new JournalRecord { TermOpened = new TermOpened { Term = m.Term.Value } },
        JournalEntry.RoundOpened m => new JournalRecord { RoundOpened = new JournalRecord.Types.RoundOpenedRecord { Round = m.Round.Value } },
        JournalEntry.PartiesRecorded m => new JournalRecord
        {
            RoundOpened = new JournalRecord.Types.RoundOpenedRecord { Parties = PartyRecords.ToWire(m.Record) },
        },
        JournalEntry.RoundAborted m => new JournalRecord
        {
            RoundAborted = new JournalRecord.Types.RoundAborted { Round = m.Round.Value, Reason = m.Reason },
        },
        _ => throw new ArgumentException($"No record for {entry.GetType().Name}.", nameof(entry)),
    };
}
