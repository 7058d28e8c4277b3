namespace DemoFl.Coordinator.Tests.Storage;

/// <summary>Builders for journal records.</summary>
internal static class Entries
{
    public static readonly ModelSnapshot Start = new(Some.Model.Initialise(5));

    public static JournalRecord TermOpened(ulong term) => new() { TermOpened = new TermOpened { Term = term } };

    public static JournalRecord RoundOpened(ulong round) =>
        new() { RoundOpened = new JournalRecord.Types.RoundOpenedRecord { Round = round } };

    public static JournalRecord RoundAborted(ulong round) =>
        new()
        {
            RoundAborted = new JournalRecord.Types.RoundAborted { Round = round, Reason = "why" },
        };

    /// <summary>The initial model with an offset added to its first value.</summary>
    public static ModelSnapshot Changed(int by) => Start.Changed(parameters => parameters[0] += by);

    public static void Commit(this RunFolder folder, ulong round, ModelSnapshot model) =>
        folder.Commit(
            new RoundCommittedRecord
            {
                Round = round,
                ModelHash = Field.Of(model.Hash),
                NextClip = 0.25,
                QuietRounds = 3,
            },
            Some.Job(),
            model
        );
}
