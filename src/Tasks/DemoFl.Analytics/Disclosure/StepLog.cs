using System.Text.Json;
using DemoFl.Analytics.Migration;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>An entry of the <see cref="StepLog"/>.</summary>
/// <param name="Question">A digest of the question's text, level and sites, and this site's values of its columns.</param>
/// <param name="Run">The run's id.</param>
/// <param name="Round">The round number, which keeps lines distinct when logs are merged.</param>
/// <param name="Step">The step's position in the question, or 0 where the run has begun the fit again.</param>
/// <param name="State">The hash of the state that was answered; empty for step 0.</param>
internal sealed record AnsweredStep(string Question, string Run, ulong Round, int Step, string State)
{
    /// <summary>The <see cref="StudyState.CurrentRevision"/> of the node that hashed the state.</summary>
    public int Revision { get; init; }
}

/// <summary>
/// A dataset's own durable count of each fit's steps. The server supplies the state, so it could otherwise present one step again
/// and again with other coefficients, and never reach a fit's limit. A state that was answered before is always answered again.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="earlier">Asks its owner.</param>
internal sealed class StepLog(OwnerTableSource source, EarlierAnswers earlier)
{
    /// <summary>
    /// The different fits of one question that unchanged rows answer unasked, and for each approval. A site cannot tell forged sums from
    /// another site's new rows.
    /// </summary>
    public const int MaxFits = 10;

    public static string PathOf(string book) => $"{book}.steps";

    /// <summary>Counts a study's round before it is answered. The rounds before its first fit are step 0.</summary>
    /// <exception cref="NoAnswerException">The state does not continue the last one, or the fit needs an approval.</exception>
    public void Enter(RoundOrder order, TableQuery query, Study study)
    {
        var state = study.State;
        int step = study.Sums.HasBegunFit ? state.Sums.Length : 0;
        Enter(order, query, step, () => HashAt(step), follows: last => HashAt(last.Step) == last.State);

        string HashAt(int at) => $"{(state with { Sums = state.Sums[..at], BySite = null }).ToState().Hash}";
    }

    /// <summary>Counts a step whose state does not have the earlier ones, so that only its number can show that it follows them.</summary>
    /// <inheritdoc cref="Enter(RoundOrder, TableQuery, Study)" path="/exception"/>
    public void Enter(RoundOrder order, TableQuery query, int step, SubjectState state) =>
        Enter(order, query, step, () => $"{state.Hash}", follows: _ => true);

    private void Enter(RoundOrder order, TableQuery query, int step, Func<string> hash, Func<AnsweredStep, bool> follows)
    {
        if (!source.KeepsBook)
        {
            return;
        }

        string question = Ask.IdOf($"{query.Text}\n{query.IsRestricted}\n{ExactGroup.Of(order)}\n{query.Version}");
        var entry = new AnsweredStep(question, $"{order.Run}", order.Round.Value, step, step == 0 ? "" : hash())
        {
            Revision = StudyState.CurrentRevision,
        };
        string book = source.Book;

        // Asking the owner can take long, so it happens outside the lock. Another node on this dataset may add a step meanwhile.
        int length;
        do
        {
            var answered = Read(book, out length).FindAll(other => other.Question == question);
            var last = answered.FindLast(other => other.Run == entry.Run);
            bool isUnderWay = last is { Step: > 0 };
            bool isNew = step == 0 ? isUnderWay : !answered.Exists(other => other.State == entry.State);
            if (!isNew)
            {
                return;
            }

            if (step > 0 && isUnderWay && (step <= last!.Step || !follows(last)))
            {
                throw new NoAnswerException("the server's sums contradict a step that this node has answered; ask in a new job");
            }

            RequireRoom(order, query, fits: step == 0 ? 0 : answered.Count(other => other.Step == step));
        } while (!TryAppend(book, entry, length));
    }

    private void RequireRoom(RoundOrder order, TableQuery query, int fits)
    {
        if (fits >= MaxFits && source.AsksOwner && query.IsRestricted)
        {
            int used = fits - (fits % MaxFits);
            string rule =
                $"its rows have fitted this model {used} times with different sums from the server, and more could expose single "
                + "rows; use an earlier result";
            earlier.RequireApproval(order, query, rule, scope: $"fits: {used + MaxFits}\n");
        }
    }

    private static List<AnsweredStep> Read(string book, out int length) =>
        JsonLines.Read(PathOf(book), StudyJson.Default.AnsweredStep, out length).ConvertAll(StudyMigration.Step);

    /// <summary>False if the file has changed since it had this length.</summary>
    private static bool TryAppend(string book, AnsweredStep entry, int length)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        Read(book, out int now);
        if (now == length)
        {
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(entry, StudyJson.Default.AnsweredStep));
        }

        return now == length;
    }
}
