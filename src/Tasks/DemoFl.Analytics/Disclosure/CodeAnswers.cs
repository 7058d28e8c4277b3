using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// A job's code and the disclosure log of the table that it is handed. The node cannot see into code, so the job counts as exact answers
/// about all columns of its cohort. Not thread-safe.
/// </summary>
/// <param name="source">The place of the log and of its requests.</param>
/// <param name="text">The job in one line, which begins as <see cref="CodeEntries"/> says.</param>
/// <param name="cohort">The rows and columns that the code gets.</param>
/// <param name="minRows">The fewest persons who hide each other.</param>
internal sealed class CodeAnswers(OwnerTableSource source, string text, CohortSketch cohort, int minRows)
{
    /// <summary>The level of the entry, as for a study plan.</summary>
    private const string Level = "approved";

    private CloseAnswer[] Close => field ??= new RowHistory(source.Book, minRows).CloseToCode(cohort);

    private RequestFinding Finding => FindingWords.Worst([new DisclosureFinding(FindingKind.CloseCohort, [], [], minRows)])!;

    private string[] Keys => Array.ConvertAll(Close, answer => $"{cohort.Version} {answer.Key}");

    private IEnumerable<string> Details =>
        Close.Select(answer => $"The cohort is close to that of: {TextTable.Printable(answer.Text)}.").Distinct();

    /// <summary>The finding of a close cohort for the job's own request, or null.</summary>
    public JobFinding? FindingForJob() => Close is [] ? null : new JobFinding(Finding, Keys, [.. Details]);

    /// <summary>The request that must be approved before the code gets these rows; null if none is needed.</summary>
    /// <param name="told">The keys of the findings in the approved request for the job.</param>
    /// <param name="persons">See <see cref="RequestSummary.Persons"/>.</param>
    public Ask? RequestBeyond(string[] told, string persons)
    {
        if (!source.AsksOwner || !Keys.Except(told).Any())
        {
            return null;
        }

        string title = TextTable.Printable(text);
        return new Ask(AskKind.Question, $"question: {title}\nmin-rows: {minRows}\n", title)
        {
            Version = cohort.Version,
            Disclosures = Keys,
            Details = [.. Details],
            Summary = new RequestSummary(Finding, persons, [.. cohort.Rows.Columns.Keys])
            {
                Answers = "The analyst and the server's users get the code's results.",
                Also = "Approval covers this code on these rows.",
            },
        };
    }

    /// <summary>Returns if the owner has approved a request of <see cref="RequestBeyond"/>. The server is not told its cause.</summary>
    /// <exception cref="NoAnswerException">The approval is missing.</exception>
    public void Require(Ask request) => source.Consent.RequireFurther(request);

    /// <summary>Logs the job before its first result leaves. Repeating that changes nothing.</summary>
    /// <param name="run">The run's id.</param>
    /// <param name="sites">Its sites; empty if they are unknown, and then only its rows are compared with later jobs.</param>
    /// <exception cref="BookRefusalException">The log is a stale copy.</exception>
    public void Enter(string run, string[] sites)
    {
        var book = OwnerBook.Open(source.Book);
        var names = sites.ToDictionary(site => site, source.NameOfSite);
        var question = new LoggedQuestion(run, source.Author, text, Level, minRows, sites, [cohort.Rows]);
        if (sites is not [])
        {
            book.Enter(ExactAnswers.OfCode(SiteRequests.GroupOf(sites), cohort.Columns), isApproved: true);
        }

        book.EnterQuestion(question with { SiteNames = names.Values.Any(name => name is not null) ? names : null });
    }
}
