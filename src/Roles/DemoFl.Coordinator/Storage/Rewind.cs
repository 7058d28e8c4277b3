using DemoFl.Coordinator.Definitions;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// Discards a failed query's sums in a replicated run, by committing its first state as a round without parties. The log then needs no
/// earlier state, so each member deletes those when it learns of the commit.
/// </summary>
internal static class Rewind
{
    public static bool IsRewind(this V1.RoundCommittedRecord commit) => commit.Parties == 0;

    public static bool IsRewind(this RoundResult result) => result.Parties == 0;

    /// <summary>Uses up a round number, and commits the query's first state under it.</summary>
    public static async Task CommitAsync(IDurableRun durable, RunDefinition query, Round round)
    {
        var start = query.InitialState();
        var step = new SubjectStep(new SubjectState(start.Blob), new RoundTotals(0, 0, 0, 0, 0));
        await durable.KeepAsync(new JournalEntry.RoundOpened(round));
        await durable.CommitAsync(query.CommitOf(round, parties: 0, step).Record, new PartySet([]), start, moments: null);
    }
}
