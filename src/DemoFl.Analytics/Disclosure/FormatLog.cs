using System.Text.Json;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The version of a question's rounds. A later one has all protections of an earlier one.</summary>
internal sealed record StudyFormat(int Number, int Revision)
{
    public bool IsWeakerThan(StudyFormat other) => Number < other.Number || (Number == other.Number && Revision < other.Revision);

    public override string ToString() => $"{Number}.{Revision}";
}

/// <summary>The first answer in a format that is better than all before it.</summary>
/// <param name="Sites">The hash of the set of sites.</param>
/// <param name="Format">The format.</param>
/// <param name="Time">The time of that answer.</param>
/// <param name="Run">The id of its run.</param>
internal sealed record AnsweredFormat(string Sites, StudyFormat Format, DateTimeOffset Time, string Run);

/// <summary>
/// The best study format in which a dataset has answered with each set of sites. The server chooses the format, and could otherwise
/// avoid a disclosure rule by claiming that a node is too old for it.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="earlier">Asks its owner.</param>
internal sealed class FormatLog(OwnerTableSource source, EarlierAnswers earlier)
{
    public static string PathOf(string book) => $"{book}.formats";

    /// <summary>Notes a round's format before it is answered. Null stands for one that may yet prove to be the best.</summary>
    /// <exception cref="NoAnswerException">The format is a downgrade that the owner has not approved.</exception>
    public void Enter(RoundOrder order, TableQuery query, StudyFormat? format)
    {
        if (!source.KeepsBook)
        {
            return;
        }

        var better = FindBetterOrAdd(order, format ?? StudyFormats.WithoutSiteChecks);
        if (format is null || !source.AsksOwner || !query.IsRestricted)
        {
            return;
        }

        if (better is not null && !BeganBefore(better, order, query))
        {
            string rule =
                $"the question has study format {format}, which lacks disclosure rules of format {better.Format}, in which these sites "
                + "have answered before; upgrade the server and the nodes, and ask in a new job";
            earlier.RequireApproval(order, query, rule, scope: $"format: {format}\n");
        }
        else if (format == StudyFormats.WithoutLinearTest)
        {
            const string Finding = "a question is answered in the study format of release 3, which lacks the linear test";
            DiagnosticSink.Report(StudyCodes.EarlierFormatAnswered.Of(Finding).Within(source.Path));
        }
    }

    /// <summary>The first answer of these sites in a better format; null if there is none, and this format is now on record.</summary>
    private AnsweredFormat? FindBetterOrAdd(RoundOrder order, StudyFormat format)
    {
        string sites = ExactGroup.Of(order);
        string book = source.Book;
        using var fileLock = OwnerBook.AcquireLock(book);
        var known = JsonLines.Read(PathOf(book), StudyJson.Default.AnsweredFormat, out int length).FindAll(entry => entry.Sites == sites);
        if (known.TrueForAll(entry => entry.Format.IsWeakerThan(format)))
        {
            var best = new AnsweredFormat(sites, format, TimeProvider.System.GetUtcNow(), $"{order.Run}");
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(best, StudyJson.Default.AnsweredFormat));
        }

        return known.Where(entry => format.IsWeakerThan(entry.Format)).MinBy(entry => entry.Time);
    }

    /// <summary>A stored run keeps its format. The run id alone would not show that, because the server chooses it.</summary>
    private bool BeganBefore(AnsweredFormat better, RoundOrder order, TableQuery query)
    {
        string run = $"{order.Run}";
        if (better.Run == run)
        {
            return false;
        }

        var earlierQuestions = QuestionLog.Read(source.Book).Where(logged => logged.Time < better.Time);
        return earlierQuestions.Any(logged => logged.Run == run && logged.Text == query.Text);
    }
}
