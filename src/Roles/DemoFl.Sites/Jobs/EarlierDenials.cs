using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;

namespace DemoFl.Sites;

/// <summary>
/// Adds to a job's request the owner's denials that outlast a job and a change of her table. The job meets them only in its rounds, so she
/// would otherwise approve a job that fails.
/// </summary>
internal static class EarlierDenials
{
    private const int MaxListed = 10;
    private const string OfFilter = "You have denied its filter, so it fails unless you revoke that.";
    private const string OfOthers = "An earlier denial may stop it; see the details.";

    /// <param name="request">The rated request.</param>
    /// <param name="dataset">The place of the decisions on the job's dataset.</param>
    /// <param name="filter">The filter of its training or trees, or null.</param>
    public static JobRequest AddTo(JobRequest request, ConsentPlace dataset, string? filter)
    {
        var ofFilter = filter is null ? null : Gate.LastDecision(dataset, DatasetConsent.FilterAsk(filter).Id);
        bool deniesFilter = ofFilter is { IsRefusal: true };

        // Whether the job needs one of these shows only once its sites are known and its rows are read.
        string[] kinds = [AskKind.Sites, AskKind.Question, AskKind.Reading, AskKind.Cohort];
        var lasting = kinds.SelectMany(kind => Gate.ReadableDecisions(dataset, kind)).Where(found => found.Ask.Version is "");
        List<Decision> denials = [.. lasting.Where(found => found.IsRefusal).OrderByDescending(found => found.Time).Take(MaxListed)];
        if (deniesFilter)
        {
            denials.Insert(0, ofFilter!);
        }

        if (denials is [])
        {
            return request;
        }

        return request with
        {
            Summary = request.Summary! with { Also = $"{(deniesFilter ? OfFilter : OfOthers)} {request.Summary.Also}".Trim() },
            Denials = [.. denials.Select(denial => $"{denial.Ask.Title}, asked on {denial.Time:yyyy-MM-dd}. Its ID is {denial.Ask.Id}.")],
        };
    }
}
