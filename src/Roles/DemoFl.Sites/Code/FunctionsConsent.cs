using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>
/// Puts to the gate the two asks of a job of site functions: that of its code's version, and that of the job itself, which only a project
/// can replace. Until both are given, the server hears only that the party waits or is denied. Thread-safe.
/// </summary>
internal sealed class FunctionsConsent(SiteSettings host, JobConsent consent, FunctionsOffer job) : IFunctionsConsent
{
    private readonly FunctionsReview _review = new(host, job);

    /// <summary>The id of the announcement with which the party has joined; null before that.</summary>
    private volatile string? _joined;

    /// <summary>The id of the announcement that the job's project has approved in place of the owner, or null.</summary>
    private volatile string? _passed;

    public ProjectGrant? Project => consent.Projects.Of(job.Offer);

    public CodePermit Permit =>
        field ??= new CodePermit(IsApproved, LogStart) { ReadNote = () => consent.NoteOf(job.Offer), Workspace = job.Workspace };

    public string[] Disclosures => consent.GrantOf(job.Offer)?.Ask.Disclosures ?? [];

    /// <summary>Null if the job calls the party's own functions.</summary>
    private JobCodeAsk? Code => job.Code is { } code ? new(Store, code, CodeRequest.Of(code, Brief, job.Settings)) : null;

    private V1.JobBrief Brief => job.Offer.Brief;

    private CodeStore Store => new(host.Owner.State, job.DataPath!);

    public bool IsToldOf(string exposed) => Disclosures.Contains(DisclosureKeys.ChangedSites(job.Sites, [exposed]));

    public void RequireToJoin()
    {
        var offer = job.Offer;

        // After a revocation the party still comes, because only its refusal of a round ends the job.
        if (host.Rehearsal is not null || _joined == IdOf(offer))
        {
            return;
        }

        var stored = consent.DecisionOn(offer)?.Ask.Job;
        var request = stored ?? _review.RequestOf(offer);
        bool passes = stored is null && request.FitsProject && IsCoveredByProject();
        _passed = passes ? request.Id : null;
        if (stored is null && Project is not null)
        {
            // Whether the job needs the owner depends on the rows that its filter keeps, so each filter counts like a question.
            consent.Projects.ChargeFilter(offer, job.Request.Where, $"{job.Request.Derive}\n{job.Request.Complete}");
        }

        string uncovered = job.Data.Service is { AsksForEachJob: true } ? "a data service" : "its arguments or text columns";
        string concerns = Project is null || IsCoveredByProject() ? "" : $", because the project does not cover {uncovered}";
        var ofJob = passes ? null : new Section(consent.Jobs, Ask.OfJob(request)) { Cause = concerns };
        consent.RequireJob(offer, ofJob, Code);
        _joined = IdOf(offer);
    }

    public void RequireSites(RoundOrder order)
    {
        string[] named = job.Sites;
        var strangers = QueryLevels.PartiesOf(order).Select(consent.NameOf).OfType<string>().Except(named);
        int fewest = job.Request.MaySettle ? job.Offer.Terms.KMin : named.Length;
        bool hasOtherSize = order.Participants.Length < fewest || order.Participants.Length > named.Length;
        if (named is not [] && (hasOtherSize || strangers.Any()))
        {
            throw new NoAnswerException("the round's parties are not exactly the job's sites, which its owner has approved");
        }
    }

    private string IdOf(JobOffer offer) => JobRequests.IdOf(offer, job.Data.Service);

    private bool IsApproved()
    {
        if (host.Controls?.HoldupOf(job.Offer.Run) is not null)
        {
            return false;
        }

        if (host.Rehearsal is not null)
        {
            return true;
        }

        string id = IdOf(job.Offer);
        bool isJobApproved = _passed == id ? IsCoveredByProject() : consent.GrantOf(job.Offer) is not null;
        return isJobApproved && consent.Projects.Allows(job.Offer) && (Code is not { } code || Gate.Silent.Covers(code.Section));
    }

    /// <summary>Whether the job's project lets these functions run unasked, as its owner has it now.</summary>
    private bool IsCoveredByProject()
    {
        if (job.Data.Service is { AsksForEachJob: true })
        {
            return false;
        }

        try
        {
            return Project?.RequireScope() is { } scope && ArgumentReview.AreCovered(job, scope);
        }
        catch (NoAnswerException)
        {
            return false;
        }
    }

    private void LogStart() => CodeAdmission.LogStart(host, job.Offer, job.Code!, job.DataPath!);
}
