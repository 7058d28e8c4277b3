using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Studies;

/// <summary>A site's rows for a question, with their entries in its disclosure log.</summary>
/// <param name="Rows">The rows.</param>
/// <param name="Query">The entry for exact answers.</param>
/// <param name="Digest">The entry for noisy answers: a digest of the question and the data that it reads.</param>
internal sealed record RowSelection(StudyRows Rows, TableQuery Query, ulong Digest)
{
    /// <summary>Logs the round, then answers it. A dry run only checks the log.</summary>
    public PartyAnswer Answer(RoundOrder order, StudyRound round, QueryLog log, CancellationToken cancellation)
    {
        log.Earlier.Cancellation = cancellation;
        Rows.Cancellation = cancellation;
        if (round.Objection is { } reason)
        {
            log.RequireApproval(order, Query, reason);
            return log.Blank;
        }

        if (round == StudyRound.DryRun)
        {
            log.Check(order, Query, Digest);
            return log.Blank;
        }

        if (round.IsExact)
        {
            log.Record(order, Query);
        }
        else
        {
            log.RecordNoisy(Digest);
        }

        long[] words = round.Answer(Rows);
        if (round.SignalsPersons)
        {
            words[0] = PersonSignal.AddTo(words[0], Rows.Table);
        }

        return log.Answer(words);
    }
}
