using System.Collections.Concurrent;
using DemoFl.Analytics;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Sites;

/// <summary>
/// Puts the asks of a job to its <see cref="Gate"/> before one party joins it, and words the verdict as a <see cref="Holdup"/>. The server
/// hears only that the party waits or is denied, whatever its table holds.
/// </summary>
internal sealed class JobConsent(SiteSettings host, string name, PartyProjects projects)
{
    public static readonly Holdup Waiting = new("it waits for its owner's approval", HoldKind.Approval);

    private readonly NodeRequests _requests = new(host.Owner.State, name, request => host.Owner.Notifier?.Announce(request));

    /// <summary>By run. A plan keeps its review until its job ends, because other jobs may have their turns in between.</summary>
    private readonly ConcurrentDictionary<string, Review> _reviews = new();

    private readonly StandingGrants _standing = new(host);

    public PartyProjects Projects => projects;

    public RoundWaits Waits => LazyInitializer.EnsureInitialized(ref field, () => new RoundWaits(_requests, name, HowToReview));

    /// <summary>The place of the decisions on single jobs.</summary>
    public ConsentPlace Jobs { get; } = ConsentPlace.OfJobs(host.Owner.State, name);

    /// <exception cref="NodeRefusedException">The job's project is invalid.</exception>
    public Gate GateOf(JobOffer job) => GateWithoutProject(job) with { Project = projects.Of(job) };

    /// <summary>The gate for the node's own reading of a table, which no project confines.</summary>
    public Gate GateWithoutProject(JobOffer job) =>
        new()
        {
            Author = job.Brief.Author,
            Purpose = job.Brief.Purpose,
            HasTwoSites = job.HasTwoSites,
            Job = new AskingJob($"{job.Run}", job.Brief.Number) { WaitsInRounds = job.WaitsForOwners },
            Requests = _requests,
        };

    /// <summary>Runs the checks before a job is joined, so that the owner gets one request for all that they ask.</summary>
    public void InOneRequest(JobOffer job, Action check)
    {
        var gate = GateWithoutProject(job);
        _requests.Gather(gate.Job!);
        try
        {
            check();
        }
        catch (NodeRefusedException)
        {
            AskForTheRest(gate);
            throw;
        }

        AskForTheRest(gate);
    }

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

    /// <summary>Returns if the owner has approved the job and its training code, or need not be asked.</summary>
    /// <param name="job">The job.</param>
    /// <param name="view">The party's view of the job's dataset, with its plan.</param>
    /// <param name="code">Its training code, or null.</param>
    /// <param name="lastWrite">The time at which the dataset last changed.</param>
    /// <param name="dataset">Opens the decisions on its dataset; null if the node keeps none.</param>
    /// <param name="ofRows">Gives the section about the job's rows, or null. It is told whether the job has a request anyway.</param>
    /// <exception cref="NodeRefusedException">The job is refused or denied, or waits for the owner.</exception>
    /// <exception cref="UnreadTableException">The plan must first be evaluated on the table.</exception>
    public void Require(
        JobOffer job,
        PartyDataset view,
        TrainingTerms? code,
        Func<DateTime?> lastWrite,
        Func<ConsentPlace>? dataset = null,
        Func<bool, Section?>? ofRows = null
    )
    {
        if (view.Plan?.Objection(job.Terms.KMin, host.MinRows) is { } objection)
        {
            throw Refusal(objection);
        }

        // The approval of a plan is also that of its job.
        if (view.Plan is not { NeedsApproval: true } offer)
        {
            var ofCode = code is null ? null : new JobCodeAsk(code.Store, code.Code, code.Request);
            RequireJob(job, _standing.Cover(job) ? null : new Section(Jobs, AskOf(job, dataset)), ofCode, ofRows);
            return;
        }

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

    /// <summary>Returns if the owner has approved an announcement of a job and a version of its code. Either can be null.</summary>
    /// <exception cref="NodeRefusedException">One is denied, or waits for the owner.</exception>
    public void RequireJob(JobOffer job, Section? ofJob, JobCodeAsk? code, Func<bool, Section?>? ofRows = null)
    {
        try
        {
            code?.Store.Keep(code.Archive);
            Section?[] sections = [ofJob, code?.Section, ofRows?.Invoke(ofJob is not null)];
            RequireGrants(job, [.. sections.OfType<Section>()]);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            var holdup = Holdup.OfRecords(e) ?? new Holdup("it cannot store the request for approval") { MayPass = true };
            throw holdup.ToException(name, Refusals.Line(e).TrimEnd('.'));
        }
    }

    /// <summary>Without a grant for each section, the party stays away until a decision changes or a section is outdated.</summary>
    /// <exception cref="NodeRefusedException">One is denied, or waits for the owner.</exception>
    public void RequireGrants(JobOffer job, params Section[] sections)
    {
        var verdict = GateOf(job).Decide(sections);
        if (verdict.Blocking is not { Section: var section } objection)
        {
            return;
        }

        var ask = section.Ask;
        if (objection.IsDenial)
        {
            string? closed = objection.Decision.State switch
            {
                RequestState.Ended => ProjectGrant.Ended,
                RequestState.Replaced => ProjectGrant.Replaced,
                _ => null,
            };
            string denied = ask.Job?.Title ?? $"the {ask.Noun} {objection.Decision.Ask.Id}";
            var refused = new Holdup(closed ?? objection.WithNote($"its owner has denied the {ask.Noun}"));
            throw (refused with { IsLifted = verdict.IsOutdated }).ToException(name, closed ?? $"its owner has denied {denied}");
        }

        string title = ask.Job?.Title ?? $"the {ask.Noun}";
        string subject = ask.Kind switch
        {
            _ when job.Project is "" => "",
            AskKind.Plan => " of this question",
            AskKind.Figures => " of its own figures",
            _ => $" of {title}",
        };
        var waiting = Waiting with { Told = Waiting.Told + subject + section.Cause, IsLifted = verdict.IsOutdated };
        throw waiting.ToException(name, $"{(ask.IsOptional ? ask.Subject : title)} waits for approval; {HowToReview(verdict)}");
    }

    /// <summary>Returns unless the owner has denied or revoked a job that the party has joined. A plan checks that itself.</summary>
    /// <exception cref="NoAnswerException">The approval is withdrawn.</exception>
    public void RequireStillApproved(JobOffer job, PartyDataset view)
    {
        if (view.Plan is not { NeedsApproval: true } && !IsGranted(job))
        {
            throw new NoAnswerException(DenialNote.AddTo("its owner has withdrawn the job's approval", NoteOf(job)));
        }

        _standing.Use(job);
    }

    /// <summary>Returns unless the owner has denied or revoked a finding on whose approval the job relies.</summary>
    /// <inheritdoc cref="RequireStillApproved" path="/exception"/>
    public void RequireUsedApprovals(JobOffer job)
    {
        if (GateWithoutProject(job).DecideOnUsed().Blocking is not { } objection)
        {
            return;
        }

        const string Revoked = DatasetConsent.Withdrawn;
        string refusal = objection.IsDenial ? objection.WithNote(Revoked) : $"{Revoked}; {objection.Section.Ask.HowToApprove}";

        // A job that continued without this site would reveal its update, so the decline ends the run.
        bool mayExpose = SiteRecord.Covers(job.Terms) && !job.Terms.HasFixedParties;
        throw new NoAnswerException(refusal) { Cause = mayExpose ? DeclineCause.ChangedSites : DeclineCause.Refused };
    }

    /// <summary>Whether a job without a plan is approved, or needs no approval.</summary>
    public bool Allows(JobOffer job) => projects.Allows(job) && IsGranted(job);

    /// <summary>The owner's grant for this announcement of a job, or null.</summary>
    public Grant? GrantOf(JobOffer job) => Gate.Silent.GrantOf(Jobs, JobRequests.IdOf(job, ServiceOf(job)));

    /// <summary>Her decision on it, unless that is void; or null.</summary>
    public Decision? DecisionOn(JobOffer job) =>
        Gate.LastDecision(Jobs, JobRequests.IdOf(job, ServiceOf(job))) is { IsOver: false } decision ? decision : null;

    /// <summary>The note with which she has denied it, or empty.</summary>
    public string NoteOf(JobOffer job) => DecisionOn(job)?.Note ?? "";

    /// <summary>Ends the requests of the jobs that have ended, given by run and number, and tells the owner. Thread-safe.</summary>
    public void Forget(Func<string, uint, bool> hasEnded)
    {
        foreach (var (run, _) in _reviews.Where(kept => hasEnded(kept.Key, kept.Value.Number)))
        {
            _reviews.TryRemove(run, out _);
        }

        var withdrawn = _requests.Close(hasEnded).Where(ended => ended.Job > 0);
        foreach (var ofJob in withdrawn.GroupBy(ended => ended.Job, ended => ended.Section))
        {
            foreach (var (place, decision) in ofJob)
            {
                string title = $"The request for {Path.GetFileName(place.Name)}: {decision.Ask.Title}";
                string cause = $"the end of job {ofJob.Key}";
                var now = TimeProvider.System.GetUtcNow();
                DecisionLog.Post(host.Owner.State, new(place.Name, decision.Ask.Id, title, "withdrawn", cause, Note: "", now));
            }

            host.Tell($"Job {ofJob.Key} has ended, so its request to {name} is withdrawn and needs no decision.");
        }
    }

    private bool IsGranted(JobOffer job) => _standing.Cover(job) || GrantOf(job) is not null;

    private DataService? ServiceOf(JobOffer job) => host.Data.ServiceNamed(job.Dataset);

    private Ask AskOf(JobOffer job, Func<ConsentPlace>? dataset)
    {
        bool acceptsAudited = host.Owner.LevelOf(job.Dataset) == ProtectionLevel.Audited;
        var request = ServiceReview.AddTo(JobRequests.Of(job, ServiceOf(job), acceptsAudited), ServiceOf(job));
        var summary = request.Summary! with { Also = JobRequests.MissingLimits(job, host.Owner.Policy) };
        request = request with { Summary = summary, Guarantee = new OwnerGuarantee(host, name, job).OfJob() };
        try
        {
            return Ask.OfJob(dataset is null ? request : EarlierDenials.AddTo(request, dataset(), job.Terms.Filter));
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The job meets the same fault when it uses the dataset, and reports it.
            return Ask.OfJob(request);
        }
    }

    private string HowToReview(Verdict verdict) => $"review it with {new RequestNumbers(host.Owner.State).CommandFor(verdict.Request!)}";

    /// <summary>Puts the optional asks to the owner that no request has taken along.</summary>
    private void AskForTheRest(Gate gate)
    {
        try
        {
            gate.Decide(_requests.TakeHeld(gate.Job));
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // No job depends on them, and the next reading of the table asks again.
        }
    }

    private void RequirePlan(JobOffer job, PlanOffer offer, OwnerTableSource source, SiteOwner owner, Func<DateTime?> lastWrite)
    {
        var written = lastWrite();
        if (!_reviews.TryGetValue($"{job.Run}", out var review) || (review.Job, review.Written) != (job.Digest, written))
        {
            throw new UnreadTableException(null, job.Terms) { Work = Evaluate };
        }

        var plan = new Section(source.Place, review.Request)
        {
            Cause = ProjectRows.EarlierQuestionsOf(source, review.Request),
            IsOutdated = () => lastWrite() != written,
        };
        if (source.Project is { } project)
        {
            project.Charge(new ProjectCounts(Questions: offer.Own.Count()), $"{review.Request.Id}\n{review.Request.Version}");
            plan = DeniedQuestions.AppliedTo(plan, offer.Plan, project);
        }

        // A project's question may pass at once, which would leave the owner no time to decide on her own figures.
        bool asksForFigures = job.Brief.Settings.Contains($"{SiteRelease.Key}=true");
        var ofFigures = asksForFigures ? PlanSheets.RequestOf(offer.Plan, review.Request.Version, parties: "") : null;
        var figures = ofFigures is null ? null : owner.Of(source).SectionOf(ofFigures);
        RequireGrants(job, figures is null ? [plan] : [plan, figures with { IsAwaited = source.Project is not null }]);

        void Evaluate(CancellationToken cancellation)
        {
            try
            {
                var request = new PlanReview(offer, source, cancellation).ToRequest();
                string[] guarantee = new OwnerGuarantee(host, name, job).OfPlan(offer.Plan.Sites);
                _reviews[$"{job.Run}"] = new Review(job.Digest, job.Brief.Number, written, request with { Guarantee = guarantee });
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                throw Unfiled(e);
            }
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
            _ when Holdup.OfRecords(cause) is { } ofRecords => ofRecords,
            IOException or UnauthorizedAccessException => Holdup.DiskFault,
            _ => Waiting with { MayPass = true },
        };
        return holdup.ToException(name, $"it cannot ask for the plan's approval: {Refusals.Line(cause).TrimEnd('.')}");
    }

    /// <summary>The request for one announcement and one version of the dataset.</summary>
    private sealed record Review(Hash256 Job, uint Number, DateTime? Written, Ask Request);
}

/// <summary>A version of a job's code for one dataset, with its ask.</summary>
internal sealed record JobCodeAsk(CodeStore Store, CodeArchive Archive, Ask Ask)
{
    public Section Section => new(Store.Place, Ask);
}
