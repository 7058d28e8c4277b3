using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites;

/// <summary>Words the request for a job of site functions. It describes the owner's rows, and never leaves the site.</summary>
internal sealed class FunctionsReview(SiteSettings host, FunctionsOffer job)
{
    private static readonly RequestFinding OwnTables = new(
        Risk.High,
        "No sum hides a released table, and small counts are not suppressed. With enough calls, the analyst can single out one person.",
        ArgumentReview.Advice
    );

    private volatile Survey? _survey;

    private FunctionsRequest Request => job.Request;

    /// <exception cref="UnreadTableException">The table must first be read, which takes too long for a join.</exception>
    public JobRequest RequestOf(JobOffer offer)
    {
        if (_survey is not { } survey)
        {
            throw new UnreadTableException(null, offer.Terms) { Work = cancellation => _survey = Read(cancellation) };
        }

        // Another announcement of the job is compared with the table as it is then.
        _survey = null;
        var request = JobRequests.Of(offer, job.Data.Service);
        string[] columns = job.Data.Handover?.ColumnNames ?? [];
        var finding = ArgumentReview.FindingOf(job);
        if (Request.Released is not [] && finding.Risk < OwnTables.Risk)
        {
            finding = OwnTables;
        }

        string pair = offer.HasTwoSites ? " Two sites can compute each other's totals." : "";
        request = request with
        {
            Columns = columns,
            Settings = ArgumentReview.ShownOf(request.Settings),
            Functions = ArgumentReview.LinesOf(job),
            Reveals = [.. request.Reveals, .. Details(offer, survey)],
            Summary = new RequestSummary(finding, survey.Persons, columns, AnswersOf(offer), survey.Sites.Summary + pair),
            FitsProject = survey is { Sites.IsHarmless: true, CloseCohort: null, MayProbe: false },
            Guarantee = new OwnerGuarantee(host, job.Site, offer).OfJob(),
        };
        request = survey.Sites.AddTo(ServiceReview.AddTo(request, job.Data.Service), job.Sites);
        return survey.CloseCohort is { } close ? request.With(close) : request;
    }

    private string AnswersOf(JobOffer offer)
    {
        string readers = offer.IsRestricted ? "Its readers and administrators" : "The server's users";
        string limits = $"at most {Request.MaxCalls:N0} calls and {Request.MaxNumbers:N0} numbers.";
        if (Request.Released is [])
        {
            return $"{readers} get exact totals over all sites: {limits}";
        }

        string tables = $"{RequestWords.List(Request.Released, words: 3)} (up to {Prose.Count(Request.ReleasedRows, "row")} each)";
        return $"Your own tables from {tables} leave unmasked, and sums may then reveal your part. {readers} get {limits}";
    }

    private IEnumerable<string> Details(JobOffer offer, Survey survey)
    {
        if (Request.Released is not [])
        {
            yield return $"Released functions: {string.Join(", ", Request.Released)}. You can read each of their tables afterwards.";
        }

        if (Request.MaySettle)
        {
            yield return SmallTable.Notice("cohort", job.MinRows, offer.Terms.KMin);
        }

        if (Request.TextColumns is not [])
        {
            yield return $"The functions also get these identifiers or free texts: {string.Join(", ", Request.TextColumns)}.";
        }

        yield return job.Code is null
            ? "The job calls this party's own functions."
            : $"The job calls the functions of code {job.Code.Hash[..12]}.";
        yield return "A total to which only your site contributes is your site's own. The analyst learns if your site fails or is slow.";
        yield return "Your node enforces the limits, and counts failed and cancelled calls too. Revoking your approval ends the job.";
        if (offer.IsRestricted)
        {
            yield return $"The job's readers are {TextTable.Printable(string.Join(", ", offer.Brief.Readers))}.";
        }

        foreach (string line in survey.Remarks.Concat(survey.Sites.Details))
        {
            yield return line;
        }

        if (Request.Schema is { } schema)
        {
            string oneLine = string.Join(' ', schema.Split('\n', StringSplitOptions.TrimEntries));
            yield return $"Your table is read with this schema, whose bounds and missing values also select rows: {oneLine}";
        }
    }

    private Survey Read(CancellationToken cancellation)
    {
        var survey = new Survey("The whole dataset, whose persons nobody counts", new SiteComparison(Summary: "", Details: []));
        try
        {
            survey = survey with { Sites = SiteComparison.Of(job) };
            if (job.Log.ReadCalls(out _) is [_, ..] calls)
            {
                survey.Remarks.Add($"The job is resumed, and has used {calls.Count:N0} calls and {calls.Sum(c => c.Numbers):N0} numbers.");
            }

            if (job.Data.Handover?.Read(job.Data.Source(), cancellation) is not { } table)
            {
                return survey;
            }

            string persons = table.Share;
            if (table.Persons < job.MinRows)
            {
                string outcome = Request.MaySettle ? "goes on without your site, and gives" : "fails with";
                survey.Remarks.Add($"The cohort has fewer than {job.MinRows} persons. If you approve, the job {outcome} that reason.");
                return survey with { Persons = $"{persons}, too few for this job", MayProbe = HasOwnFilter() || !Request.MaySettle };
            }

            return survey with
            {
                Persons = persons,
                CloseCohort = job.AnswersOn(table)?.FindingForJob(),
            };
        }
        catch (Exception e) when (e is NoAnswerException || Refusals.IsExpected(e))
        {
            survey.Remarks.Add($"Your node cannot read this dataset for the job: {Refusals.Line(e)}");
            return survey with { Persons = "Unknown, because your node cannot read it for this job", MayProbe = true };
        }
    }

    private bool HasOwnFilter() =>
        Request.Where != ProjectTerms.Find(job.Offer.Project)?.Where || !string.IsNullOrWhiteSpace($"{Request.Derive}{Request.Complete}");

    /// <param name="Persons">See <see cref="RequestSummary.Persons"/>.</param>
    /// <param name="Sites">The job's sites against the earlier ones.</param>
    private sealed record Survey(string Persons, SiteComparison Sites)
    {
        public JobFinding? CloseCohort { get; init; }

        /// <summary>Whether the job would fail for its rows, which a filter can make depend on one person.</summary>
        public bool MayProbe { get; init; }

        public List<string> Remarks { get; } = [];
    }
}
