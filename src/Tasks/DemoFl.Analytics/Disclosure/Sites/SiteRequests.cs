using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Names sites, and asks a dataset's owner about a job with changed sites. A table's rounds and the record of jobs leave the same
/// request, so one approval covers both.
/// </summary>
/// <param name="source">The dataset.</param>
internal sealed class SiteRequests(OwnerTableSource source)
{
    /// <summary>Stands for the parties of an earlier sum of which only a hash was stored.</summary>
    public const string Unrecorded = "";

    private const int KeyDigits = 8;

    /// <summary>The questions that level strict compares, oldest first.</summary>
    public LoggedQuestion[] Questions => field ??= Array.FindAll(QuestionLog.Read(source.Book), IsCompared);

    /// <summary>The <see cref="ExactAnswers.Group"/> of these parties.</summary>
    public static string GroupOf(string[] parties) => $"{Hash256.Of(Convert.FromHexString(string.Concat(parties)))}";

    /// <summary>The terms of the request to adopt a set of sites for exact answers.</summary>
    public static string AdoptionTerms(string group) => $"sites: {group}\n";

    public static string AdoptionId(string group) => new Ask(AskKind.Sites, AdoptionTerms(group), Title: "").Id;

    /// <summary>Whether a question is about the sites of training.</summary>
    public static bool IsOfTraining(Ask question) => question.Terms.StartsWith("question: training\nsites: ", StringComparison.Ordinal);

    /// <summary>Whether the owner has approved training with these parties, or their adoption.</summary>
    public bool AreApproved(string[] parties) => Array.Exists(IdsOf(parties), source.Consent.IsApproved);

    /// <summary>Requires that approval if the owner has ever given it, because earlier answers of these parties rest on it.</summary>
    /// <exception cref="NoAnswerException">She has revoked it.</exception>
    public void RequireEarlier(string[] parties, bool waitsInQueue)
    {
        string[] ids = IdsOf(parties);
        source.Consent.RequireEarlier(Array.Find(ids, source.Consent.IsApproved) is { } approved ? [approved] : ids, waitsInQueue);
    }

    /// <summary>Requires approval of training or of an evaluation with a changed set of parties.</summary>
    /// <remarks>Training waits for the owner. Its final evaluation does not, because the job can end without it.</remarks>
    /// <exception cref="NoAnswerException">The approval is missing.</exception>
    public void Require(string[] parties, string[] exposed, string[] columns, bool trains, bool waits)
    {
        string work = trains ? "training" : "evaluation";
        string remedy = trains ? "name the same sites, or set an epsilon" : "name the same sites";
        string rule = $"with an earlier job, {work} reveals the totals of {Told(exposed)}; {remedy}";
        string[] names = Array.ConvertAll(exposed, party => party == Unrecorded ? "an earlier site" : ShortNameOf(party));
        var request = RequestOf(parties, work) with
        {
            Details = [$"It is held back: {rule}.", $"An approval covers all {work} with {NamesOf(parties)}."],
            Summary = RequestRatings.OfFit(columns, names),
        };
        if (waits)
        {
            source.Consent.Await(request, rule);
        }
        else
        {
            source.Consent.RequireQuestion(request, rule);
        }
    }

    /// <summary>Requires approval of training with these parties under <c>on-party-lost: continue</c>.</summary>
    /// <exception cref="NoAnswerException">The approval is missing.</exception>
    public void RequireContinuing(string[] parties, string[] columns)
    {
        const string Rule = "training that goes on without a lost site reveals that site's update; leave on-party-lost out";
        var finding = new RequestFinding(
            Risk.High,
            "The job goes on if a site drops out or joins. The sums before and after then show that site's own update and metrics to the "
                + "analyst, the server and the other sites.",
            "Deny and ask for the job without on-party-lost: continue, unless they may see your site's own figures."
        );
        var request = RequestOf(parties, "training that continues without a lost site") with
        {
            Title = $"training that continues without a lost site, among {parties.Length} sites",
            Details = [$"It is held back: {Rule}.", $"An approval covers all such training with {NamesOf(parties)}."],
            Summary = new(finding, DisclosurePreview.Uncounted, columns),
        };
        source.Consent.Await(request, Rule);
    }

    /// <summary>Requires approval of site functions with a changed set. The request has the terms of that for training.</summary>
    /// <inheritdoc cref="Require" path="/exception"/>
    public void RequireForFunctions(string[] parties, string[] exposed)
    {
        string rule = $"with an earlier job, site functions reveal the totals of {Told(exposed)}; name the same sites";
        var request = RequestOf(parties, "training") with
        {
            Title = $"site functions with a changed set of {parties.Length} sites",
            Details = [$"It was refused: {rule}.", $"An approval also covers all training with {NamesOf(parties)}."],
            Summary = new(RequestRatings.OfChangedSites("These functions use rows that were summed with other sites."), Persons: "", []),
        };
        source.Consent.RequireQuestion(request, rule);
    }

    public string? NameOf(string party) =>
        source.NameOfSite(party) ?? Questions.Select(q => q.SiteNames?.GetValueOrDefault(party)).LastOrDefault(name => name is not null);

    public string ShortNameOf(string party) => NameOf(party) ?? party[..KeyDigits];

    /// <summary>The parties in a refusal. The node does not know which earlier jobs this job's readers may see.</summary>
    public string Told(string[] parties) => source.HasPrivateJobs() ? "the sites that are in only one of them" : NamesOf(parties);

    public string NamesOf(string[] parties) =>
        string.Join(
            ", ",
            parties
                .Select(party => party == Unrecorded ? "an earlier site" : $"{NameOf(party) ?? "a site"} (key {party[..KeyDigits]})")
                .Order(StringComparer.Ordinal)
        );

    private static bool IsCompared(LoggedQuestion question) => question.Sites is not [] && question.Level != ProtectionLevel.Audited.Name();

    private static string[] IdsOf(string[] parties) => [RequestOf(parties, "training").Id, AdoptionId(GroupOf(parties))];

    private static Ask RequestOf(string[] parties, string work) =>
        new(AskKind.Question, $"question: {work}\nsites: {GroupOf(parties)}\n", $"{work} with a changed set of {parties.Length} sites");
}
