using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Plans;
using DemoFl.Consent;
using DemoFl.Hosting.Projects;
using DemoFl.Identity;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// Enforces the approvals that one party needs before it joins a job: that of its study plan, or with <c>--require-approval</c> that of the
/// job itself. The server hears only that the party waits or is denied, whatever its table holds.
/// </summary>
internal sealed class JobConsent(NodeHost host, string name, PartyProjects projects)
{
    private static readonly Holdup Waiting = new("it waits for its owner's approval", HoldKind.Approval);

    private readonly Approvals _jobs = new ApprovalPlaces(host.Owner.State).OfJobs(name, request =>
        host.Owner.Notifier?.Call(request.Id, request.Kind, request.Title, request.Author, table: null)
    );

    private readonly Lock _gate = new();
    private readonly WaitingJobs _waiting = new(host.Owner.State, name);

    private Review? _review;

    public PartyProjects Projects => projects;

    /// <summary>The job's plan; null if it has none.</summary>
    /// <exception cref="NodeRefusedException">The plan is invalid, or has tasks that the owner rules out.</exception>
    public PlanOffer? OfferIn(JobOffer job)
    {
        if (job.Declaration.Protection != Protection.Approved)
        {
            return null;
        }

        var plan = StudyPlan.Find(job.Terms.Plan) ?? throw Refusal("the plan is invalid");
        string[] allowed = [.. host.Owner.Subjects.Union(host.Allowed)];
        string? other = allowed.Contains(StudyPlan.Name) ? null : plan.Tasks.Except(allowed).FirstOrDefault();

        // Without a disclosure log there is no place for an approval, and a policy's list of tasks is also a limit.
        if (other is not null && (!host.KeepsBook || host.Owner.Subjects.Count > 0))
        {
            throw Refusal($"its owner has allowed neither '{other}' nor '{StudyPlan.Name}'");
        }

        if (plan.Project is not null && job.Project is "")
        {
            throw Refusal("the plan belongs to a project, and its job does not");
        }

        // In a project every plan is rated and counted, whatever the level.
        bool isAudited = host.Owner.LevelOf(job.Dataset) == ProtectionLevel.Audited;
        bool asksFreely = other is null && isAudited && !host.RequiresApproval && plan.Project is null;
        return new PlanOffer(plan, name) { NeedsApproval = host.KeepsBook && !asksFreely, IsListed = IsListed };
    }

    /// <summary>Returns if the owner has approved the job, or need not be asked.</summary>
    /// <param name="job">The job.</param>
    /// <param name="view">The party's view of the job's dataset, with its plan.</param>
    /// <param name="lastWrite">The time at which the dataset last changed.</param>
    /// <exception cref="NodeRefusedException">The job is refused or denied, or waits for the owner.</exception>
    /// <exception cref="UnreadTableException">The plan must first be evaluated on the table.</exception>
    public void Require(JobOffer job, PartyDataset view, Func<DateTime?> lastWrite)
    {
        if (view.Plan?.Objection(job.Terms.KMin, host.MinRows) is { } objection)
        {
            throw Refusal(objection);
        }

        // The approval of a plan is also that of its job.
        if (view.Plan is { NeedsApproval: true } offer)
        {
            try
            {
                RequirePlan(job, offer, view.LoggedSource(), view.Owner, lastWrite);
            }
            catch (NoAnswerException e)
            {
                throw Refusal(e.Message);
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                throw Unfiled(e);
            }
        }
        else if (NeedsApproval(job))
        {
            var request = Code.ServiceReview.AddTo(JobRequests.Of(job, ServiceOf(job)), ServiceOf(job));
            var summary = request.Summary! with { Also = JobRequests.MissingLimits(job, host.Owner.Policy) };
            RequireJob(job, request with { Summary = summary, Guarantee = new OwnerGuarantee(host, name, job).OfJob() });
        }
    }

    /// <summary>Returns unless the owner has denied or revoked a job that the party has joined. A plan checks that itself.</summary>
    /// <exception cref="NoAnswerException">The approval is withdrawn.</exception>
    public void RequireStillApproved(JobOffer job, PartyDataset view)
    {
        if (NeedsApproval(job) && view.Plan is not { NeedsApproval: true } && !IsApproved(job))
        {
            string note = _jobs.NoteOf(OwnerRequest.OfJob(JobRequests.Of(job, ServiceOf(job))));
            throw new NoAnswerException(DenialNote.AddTo("its owner has withdrawn the job's approval", note));
        }
    }

    /// <summary>Whether a job without a plan is approved, or needs no approval.</summary>
    public bool Allows(JobOffer job) => projects.Allows(job) && (!NeedsApproval(job) || IsApproved(job));

    /// <summary>
    /// Deletes the requests about the jobs that have ended, given by run and number, and withdraws those about their plans and code.
    /// Thread-safe.
    /// </summary>
    public void Forget(Func<string, uint, bool> hasEnded)
    {
        using var scope = _gate.EnterScope();
        OwnerRequest[] ended = [.. _jobs.All.Where(request => hasEnded(request.Job!.Run, request.Job.Job))];
        _jobs.RemoveAll(request => Array.Exists(ended, other => other.Id == request.Id));
        foreach (var request in ended.Where(request => request is { State: RequestState.Pending, Job.Job: > 0 }))
        {
            TellOfWithdrawal(name, request, request.Job!.Job);
        }

        _waiting.End(hasEnded, (wait, request) => TellOfWithdrawal(wait.Place, request, wait.Job));
        foreach (var request in ended.Where(request => request.State == RequestState.Approved))
        {
            _jobs.Ended.Submit(request);
        }
    }

    /// <summary>Returns if the owner has approved this version of a job's code for its dataset.</summary>
    /// <exception cref="NodeRefusedException">The code is denied, or waits for the owner.</exception>
    public void RequireCode(CodeRun run) => RequireCode(run.Offer, run.Terms.Store, run.Terms.Code, run.Terms.Request);

    /// <inheritdoc cref="RequireCode(CodeRun)"/>
    public void RequireCode(JobOffer job, CodeStore store, CodeArchive code, OwnerRequest request) =>
        Storing(() =>
        {
            store.Keep(code);
            RequireApproved(job, ApprovalPlace.Of(store with { Arrived = Notify }), request, isOutdated: () => false);

            void Notify(OwnerRequest asked) => host.Owner.Notifier?.Call(asked.Id, asked.Kind, asked.Title, asked.Author, store.Data);
        });

    /// <summary>Returns if the owner has approved this announcement of a job.</summary>
    /// <exception cref="NodeRefusedException">The job is denied, or waits for the owner.</exception>
    public void RequireJob(JobOffer job, JobRequest request, string concerns = "") =>
        Storing(() => RequireApproved(job, new ApprovalPlace(name, _jobs), OwnerRequest.OfJob(request), isOutdated: () => false, concerns));

    private DataService? ServiceOf(JobOffer job) => host.Data.ServiceNamed(job.Dataset);

    private bool IsApproved(JobOffer job) => _jobs.StateOf(JobRequests.IdOf(job, ServiceOf(job))) == RequestState.Approved;

    private bool NeedsApproval(JobOffer job)
    {
        // A data service cannot be compared with its state at an earlier answer. Site functions have a request of their own.
        bool trainsWithCode = job.Terms.CodeSha256 is not "" && !job.Declaration.CallsFunctions();
        if (trainsWithCode && ServiceOf(job) is { } service && (service.AsksForEachJob || job.Project is ""))
        {
            return true;
        }

        if (job.Project is not "")
        {
            return false;
        }

        bool isAllowed = host.Owner.Subjects.Union(host.Allowed).Contains(job.Declaration.Task);
        bool asksFreely = isAllowed && (!host.KeepsBook || host.Owner.LevelOf(job.Dataset) == ProtectionLevel.Audited);
        return host.RequiresApproval || (job.Declaration.NeedsApproval && !asksFreely);
    }

    private void TellOfWithdrawal(string place, OwnerRequest request, uint job)
    {
        string title = $"The request for {Path.GetFileName(place)}: {request.Title}";
        var now = TimeProvider.System.GetUtcNow();
        DecisionLog.Post(host.Owner.State, new(place, request.Id, title, "withdrawn", $"the end of job {job}", Note: "", now));
        host.Tell($"Job {job} has ended, so its request to {name} is withdrawn and needs no decision.");
    }

    private void Storing(Action submit)
    {
        try
        {
            submit();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            var holdup = new Holdup("it cannot store the request for approval") { MayPass = true };
            throw holdup.ToException(name, Refusals.Line(e).TrimEnd('.'));
        }
    }

    private void RequirePlan(JobOffer job, PlanOffer offer, OwnerTableSource source, SiteOwner owner, Func<DateTime?> lastWrite)
    {
        var written = lastWrite();
        if (_review is not { } review || (review.Job, review.Written) != (job.Digest, written))
        {
            throw new UnreadTableException(null, job.Terms) { Work = Evaluate };
        }

        var place = new ApprovalPlace(Path.GetFullPath(source.Path), source.Approvals);
        if (source.Project is { } project)
        {
            project.Charge(new ProjectCounts(Questions: offer.Own.Count()), $"{review.Request.Id}\n{review.Request.Version}");
            source.Consent.DecideByProject(review.Request);
        }

        string concerns = source.Project?.EarlierQuestionsOf(review.Request) ?? "";
        RequireApproved(job, place, review.Request, isOutdated: () => lastWrite() != written, concerns);

        // A project's question may have passed at once, which left the owner no time for this request. Either decision ends the wait.
        if (source.Project is not null && review.Figures is { } figures && owner.Of(source).Decide(figures) == SiteConsent.Pending)
        {
            var waiting = Waiting with { Told = $"{Waiting.Told} of its own figures" };
            waiting = waiting with { IsLifted = () => HasChanged(place.Approvals, figures, RequestState.Pending) };
            throw waiting.ToException(name, $"{figures.Subject} waits for approval; review it with `demofl approve {figures.Id} --show`");
        }

        void Evaluate(CancellationToken cancellation)
        {
            try
            {
                var request = new PlanReview(offer, source, cancellation).ToRequest();
                OwnerRequest? figures = null;
                if (job.Brief.Settings.Contains($"{SiteRelease.Key}=true"))
                {
                    // Outside a project the job will not wait for this request, so the owner gets it before the plan's.
                    figures = PlanSheets.RequestOf(offer.Plan, request.Version, parties: "");
                    owner.Of(source).Decide(figures);
                }

                string[] guarantee = new OwnerGuarantee(host, name, job).OfPlan(offer.Plan.Sites);
                _review = new Review(job.Digest, written, request with { Guarantee = guarantee }, figures);
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                throw Unfiled(e);
            }
        }
    }

    /// <summary>Submits a request. Without approval, the party stays away until the decision changes or the request is outdated.</summary>
    /// <param name="job">The job.</param>
    /// <param name="place">The place of the request.</param>
    /// <param name="request">The request.</param>
    /// <param name="isOutdated">Whether the request must be worded again.</param>
    /// <param name="concerns">A further clause for the analyst, or empty.</param>
    public void RequireApproved(JobOffer job, ApprovalPlace place, OwnerRequest request, Func<bool> isOutdated, string concerns = "")
    {
        var approvals = place.Approvals;
        var state = approvals.Submit(request);
        if (request.Kind != RequestKind.Job)
        {
            _waiting.Set(job, place, request, waits: state != RequestState.Approved);
        }

        if (state == RequestState.Approved)
        {
            return;
        }

        if (state == RequestState.Denied)
        {
            string note = approvals.NoteOf(request);
            var denied = new Holdup(DenialNote.AddTo($"its owner has denied the {request.Noun}", note))
            {
                IsLifted = () => IsLifted() || approvals.NoteOf(request) != note,
            };
            throw denied.ToException(name, $"its owner has denied {request.Job?.Title ?? $"the {request.Noun} {request.Id}"}");
        }

        string review = $"review it with {new RequestNumbers(host.Owner.State).CommandFor(place.Name, approvals.Find(request) ?? request)}";
        string title = request.Job?.Title ?? $"the {request.Noun}";
        string subject = job.Project is "" ? "" : $" of {(request.Kind == RequestKind.Plan ? "this question" : title)}";
        var waiting = Waiting with { Told = Waiting.Told + subject + concerns, IsLifted = IsLifted };
        throw waiting.ToException(name, $"{title} waits for approval; {review}");

        bool IsLifted() => isOutdated() || HasChanged(approvals, request, state);
    }

    /// <summary>Whether a request has left this state, or cannot be read.</summary>
    public static bool HasChanged(Approvals approvals, OwnerRequest request, RequestState state)
    {
        try
        {
            return approvals.StateOf(request.Id) != state || approvals.IsWithdrawn(request);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return true;
        }
    }

    /// <summary>The roster's name for a party's id, or null.</summary>
    public string? NameOf(string party) =>
        (host.Trust as RosterTrust)?.Roster.Entries.FirstOrDefault(entry => $"{Hash256.Of(entry.PublicKey.Span)}" == party)?.Name;

    /// <summary>Whether the roster gives a party this name, or cannot tell.</summary>
    public bool IsListed(string site, NodeId party)
    {
        if (host.Trust is not RosterTrust trust)
        {
            return true;
        }

        if (trust.Roster.Find(site) is not { } entry)
        {
            // A member with a certificate of the CA needs no entry.
            return trust.Authority is not null;
        }

        return Hash256.Of(entry.PublicKey.Span) == party.Value;
    }

    private NodeRefusedException Refusal(string reason) => new Holdup(reason).ToException(name, reason);

    /// <summary>A fault of the rows looks like a wait, because it depends on the data. A fault of the machine does not.</summary>
    private NodeRefusedException Unfiled(Exception cause)
    {
        var holdup = cause switch
        {
            _ when SharedLogs.IsLoss(cause) => Holdup.DiskFault with { Told = DropReasons.LogLost },
            IOException or UnauthorizedAccessException => Holdup.DiskFault,
            _ => Waiting with { MayPass = true },
        };
        return holdup.ToException(name, $"it cannot ask for the plan's approval: {Refusals.Line(cause).TrimEnd('.')}");
    }

    /// <summary>The request for one announcement and one version of the dataset, and that for the site's own figures, if any.</summary>
    private sealed record Review(Hash256 Job, DateTime? Written, OwnerRequest Request, OwnerRequest? Figures);
}
