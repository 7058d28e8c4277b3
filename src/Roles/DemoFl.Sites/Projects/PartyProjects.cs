using System.Collections.Concurrent;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay.Jobs;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>
/// Holds one party's jobs to their projects: before it joins one, and again before each answer leaves. The server may have invented the
/// job, so only the announced terms and the owner's own files count. Thread-safe.
/// </summary>
/// <param name="host">The node.</param>
/// <param name="datasets">Its datasets.</param>
/// <param name="party">The party's index.</param>
/// <param name="placeOf">Finds the disclosure log and the requests of a job's dataset.</param>
internal sealed class PartyProjects(SiteSettings host, DatasetCatalog datasets, int party, Func<JobOffer, OwnerTableSource> placeOf)
{
    private const int MaxTables = 64;

    private readonly string _name = host.NameOf(party);

    /// <summary>The table as each job has last read it. Jobs share none, because a file's date does not show every change.</summary>
    private readonly ConcurrentDictionary<(string Project, RunId Run), ReadTable> _tables = new();

    /// <summary>The open jobs that have had an answer, with their numbers.</summary>
    private readonly ConcurrentDictionary<RunId, uint> _begun = new();

    /// <summary>The table with which each training job was joined, until an answer has entered it in the disclosure log.</summary>
    private readonly ConcurrentDictionary<RunId, ProjectTable> _trained = new();

    public ProjectReports Reports { get; } = new(host.Owner.State, host.NameOf(party), host.Clock ?? TimeProvider.System);

    public PartyWorkspaces Workspaces => LazyInitializer.EnsureInitialized(ref field, () => new PartyWorkspaces(host, this, party));

    private TimeProvider Clock => host.Clock ?? TimeProvider.System;

    /// <summary>The job's project, which the owner need not have approved; null if it has none.</summary>
    /// <exception cref="NodeRefusedException">The terms are invalid, or the node cannot keep a project's counts.</exception>
    public ProjectGrant? Of(JobOffer offer)
    {
        if (offer.Project is "")
        {
            return offer.Declaration == ProjectDeclaration.Proposal ? throw Refusal("the proposal has no terms") : null;
        }

        var terms = ProjectTerms.Find(offer.Project) ?? throw Refusal("the project is invalid");
        var entry = new AskedQuestion($"{offer.Run}", offer.Brief.Author, TitleOf(offer), Schema: "");
        return host.KeepsBook
            ? new ProjectGrant(terms, () => placeOf(offer).Place, entry, Clock)
            : throw Refusal("it keeps no disclosure log, in which a project's use is counted");
    }

    /// <summary>Returns if the job has no project, or lies within an approved one. A new project leaves a request.</summary>
    /// <exception cref="NodeRefusedException">The job is refused, or waits for the owner.</exception>
    /// <exception cref="UnreadTableException">The table must be read first.</exception>
    public void RequireToJoin(JobOffer offer, JobConsent consent)
    {
        if (Of(offer) is not { } project)
        {
            return;
        }

        if (ObjectionBeforeAsking(offer, project.Terms) is { } objection)
        {
            throw Refusal(objection);
        }

        try
        {
            // A job that has begun ends with the approval, and does not wait for a new one.
            if (!_begun.ContainsKey(offer.Run))
            {
                RequireApproved(offer, project.Enter(JobOf(offer).IsProposal), consent);
            }

            RequireWithinScope(offer, project);
            if (project.Terms.Schema is { } schema && !JobOf(offer).IsProposal)
            {
                var table = TableAtJoin(offer, project);
                ColumnReadings.AcceptWith(project.Terms.Request, OpenTable(offer), ProjectRows.SchemaOf(schema), table.Fields);
                RequireKnownVersion(offer, project, table);
                KeepForTraining(offer, table);
            }

            Workspaces.RequireToJoin(offer, consent);
        }
        catch (NoAnswerException refusal)
        {
            var seen = Reports.Of(project.Id);
            var holdup = new Holdup(refusal.Message) { IsLifted = () => Reports.Of(project.Id)?.Equals(seen) == false };
            throw holdup.ToException(_name, refusal.Message);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw Unreadable(e);
        }
    }

    /// <summary>Notes that a job's dataset is opened afresh, and so will be read again.</summary>
    public void Reopen(JobOffer offer) => _trained.TryRemove(offer.Run, out _);

    /// <summary>Counts a filter of a job's code as a question, unless it is the project's cohort.</summary>
    /// <exception cref="NodeRefusedException">The project has no question left.</exception>
    public void ChargeFilter(JobOffer offer, string? filter, string otherTerms)
    {
        try
        {
            if (Of(offer) is { } project && (filter != project.Terms.Where || !string.IsNullOrWhiteSpace(otherTerms)))
            {
                project.ChargeQuestion($"{filter}\n{otherTerms}\n{LastWrite(offer):O}");
            }
        }
        catch (NoAnswerException refusal)
        {
            throw Refusal(refusal.Message);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw Unreadable(e);
        }
    }

    /// <summary>Whether the job has no project, or still lies within it.</summary>
    public bool Allows(JobOffer offer)
    {
        try
        {
            if (Of(offer) is { } project)
            {
                RequireWithinScope(offer, project);
            }

            return true;
        }
        catch (NoAnswerException)
        {
            return false;
        }
    }

    /// <summary>
    /// Null unless a round has a party from outside the job's project. This comes before the answer is computed, because that records the
    /// round's sites, and later jobs would then be compared with a set that was never summed.
    /// </summary>
    public static string? ObjectionToParties(JobOffer offer, JobConsent consent, RoundOrder order)
    {
        if (offer.Project is "")
        {
            return null;
        }

        string[] sites = ProjectTerms.Find(offer.Project)?.Sites ?? [];
        bool hasUnlisted = order.Participants.Any(other => !sites.Any(site => consent.IsListed(site, other)));
        var strangers = order.Participants.Select(other => consent.NameOf($"{other.Value}")).OfType<string>().Except(sites);
        bool hasOthers = hasUnlisted || strangers.Any() || order.Participants.Length > sites.Length;
        return hasOthers ? "the round has a party that is not among the project's sites" : null;
    }

    /// <summary>Checks and counts an answer before it leaves. Questions and calls have been charged before they were computed.</summary>
    /// <returns>The disclosure log with the project's counts, whose head the leaders keep; null outside a project.</returns>
    /// <exception cref="NoAnswerException">The answer lies outside the project, or needs the owner.</exception>
    public OwnerBook? Release(JobOffer offer, RoundOrder order, PartyAnswer answer)
    {
        if (Of(offer) is not { } project)
        {
            return null;
        }

        RequireWithinScope(offer, project);
        Workspaces.Release(offer, order, answer);
        var book = OwnerBook.Open(project.Place.Book);
        var job = JobOf(offer);
        if (project.Terms.Schema is not null && !job.IsProposal)
        {
            bool isExact = answer is not BlankAnswer && answer.Exemption != LogExemption.NoData && offer.Terms.Noise is null;
            if (isExact && _trained.TryGetValue(offer.Run, out var trained))
            {
                RequireKnownVersion(offer, project, trained);
                ExactGroup.Enter(() => book.EnterTable(project.Id, trained.Persons));
                _trained.TryRemove(offer.Run, out _);
            }

            var table = CurrentTable(offer, project) ?? Read(offer, project, CancellationToken.None);
            RequireKnownVersion(offer, project, table);
            if (isExact)
            {
                ExactGroup.Enter(() => book.EnterTable(project.Id, table.Persons));
            }
        }

        if (job.Work == ProjectWork.Training && answer is not BlankAnswer)
        {
            project.Charge(new ProjectCounts(Rounds: 1), key: null);
        }

        _begun[offer.Run] = offer.Brief.Number;
        return book;
    }

    /// <summary>Forgets the jobs that have ended, given by run id and number. One that is resumed can wait for a new approval.</summary>
    public void Close(Func<string, uint, bool> hasEnded)
    {
        foreach (var job in _begun.Where(job => hasEnded($"{job.Key}", job.Value)))
        {
            _begun.TryRemove(job);
        }
    }

    public static ProjectJob JobOf(JobOffer offer)
    {
        var terms = offer.Terms;
        int leaders = terms.Delivery.HasLeaders ? terms.Leaders : 0;
        return new ProjectJob(offer.Declaration, offer.Brief.Dataset, terms.KMin, leaders, terms.Plan, terms.Table);
    }

    private static string? ObjectionTo(JobOffer offer, ProjectTerms terms, ProjectScope scope)
    {
        var rules = new ProjectRules(terms, scope);
        var job = JobOf(offer);
        string? ofUsers = rules.ObjectionToAuthor(offer.Brief.Author) ?? rules.ObjectionToReaders(offer.Brief.Readers);
        return (job.IsProposal ? null : ofUsers) ?? rules.ObjectionTo(job);
    }

    private static void RequireWithinScope(JobOffer offer, ProjectGrant project)
    {
        if (ObjectionTo(offer, project.Terms, project.RequireScope()) is { } objection)
        {
            throw project.Refusal(objection);
        }
    }

    private static string TitleOf(JobOffer offer) =>
        StudyPlan.Find(offer.Terms.Plan) is { } plan ? PlanWords.Title(plan) : TextTable.Printable(offer.Brief.Task);

    /// <summary>The tasks of a project's kinds of work that the policy refuses.</summary>
    private string[] RefusedTasksOf(ProjectScope scope)
    {
        var policy = host.Owner.Policy;
        var tasks = scope.Work.SelectMany(ProjectJob.TasksOf);
        if (policy?.Subjects?.Contains(StudyPlan.Name) == true)
        {
            tasks = tasks.Except(TaskRegistry.All.OfType<StudyTask>().Select(task => task.Name));
        }

        var refused = policy?.Subjects is { } subjects ? tasks.Except(subjects) : [];
        bool refusesTraining = policy is { Trains: false } && scope.Work.Contains(ProjectWork.Training);
        return refusesTraining ? [Declarations.Training, .. refused] : [.. refused];
    }

    /// <summary>An owner is never asked to approve what the policy or the project itself rules out.</summary>
    private string? ObjectionBeforeAsking(JobOffer offer, ProjectTerms terms)
    {
        var policy = host.Owner.Policy;
        var now = Clock.GetUtcNow();
        if (policy is { Projects: false })
        {
            return "its owner's policy accepts no projects";
        }

        if (policy?.MaxProjectDays is { } days && !terms.Scope.HasEndedAt(now.AddDays(days + 1)))
        {
            return "its owner's policy accepts only shorter projects (max-project-days); propose an earlier end";
        }

        if (terms.Scope.HasEndedAt(now))
        {
            return $"the project ended on {terms.Scope.Ends:O}";
        }

        if (!terms.Sites.Contains(_name))
        {
            return "it is not among the project's sites";
        }

        string spec = host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];
        bool isTable = Datasets.IsTable(spec);
        if (terms.Schema is not null && !isTable)
        {
            return "the project has a schema, and its owner does not offer this dataset as a table";
        }

        if (terms.Scope.HasWorkspace && isTable && Tables.QueryFile.IsOne(Datasets.TableOf(spec).Path))
        {
            return "its table is an SQL query, whose rows can change or move unnoticed; "
                + "propose the project without max-workspace and max-kept-columns, or ask its owner to export the table to a file";
        }

        return ObjectionTo(offer, terms, terms.Scope);
    }

    private void RequireApproved(JobOffer offer, ProjectGrant project, JobConsent consent)
    {
        var source = placeOf(offer);
        var request = Gate.LastDecision(source.Place, project.Id) is { IsOver: false } known && !IsOvertaken(known) ? known.Ask : null;

        // An approval for one address and account does not hold for another.
        var service = host.Data.ServiceNamed(offer.Dataset);
        string version = service?.Id ?? "";
        if (request is null || request.Version != version)
        {
            var table = project.Terms.Schema is null ? null : TableAtJoin(offer, project);
            var review = new ProjectReview(project, source, table is null ? null : OpenTable(offer), table)
            {
                RunsFunctions = host.Data.TakesCode || host.OwnFunctions is not null,
                RefusedTasks = RefusedTasksOf(project.Terms.Scope),
            };
            request = ServiceReview.AddTo(review.ToRequest(), service) with
            {
                Version = version,
                Author = offer.Brief.Author,
                Guarantee = new OwnerGuarantee(host, _name, offer).OfJob(project.Terms.Sites),
            };
        }

        Reports.Add(Of(offer)!.Id, source.Book);
        consent.RequireGrants(offer, new Section(source.Place, request));
    }

    /// <summary>Whether a request waits that was worded before the owner approved another version, which it would now replace.</summary>
    private static bool IsOvertaken(Decision version)
    {
        bool wouldReplace = version is { State: RequestState.Pending, Project.Current: { } current } && current != version.Ask.Id;
        return wouldReplace && string.IsNullOrEmpty(version.Ask.Summary?.Changed);
    }

    /// <summary>An answer with noise hides a few changed persons, and is bounded by the privacy budget.</summary>
    private void RequireKnownVersion(JobOffer offer, ProjectGrant project, ProjectTable table)
    {
        if (offer.Terms.Noise is null)
        {
            var written = LastWrite(offer);
            table.RequireApproval(placeOf(offer), project, host.MinRows, isOutdated: () => LastWrite(offer) != written);
        }
    }

    /// <summary>Training keeps the rows that it reads when it joins, so its answers are from them whatever the file has later.</summary>
    private void KeepForTraining(JobOffer offer, ProjectTable table)
    {
        if (_trained.Count >= MaxTables)
        {
            _trained.Clear();
        }

        if (offer.Terms.HasWeights)
        {
            _trained.TryAdd(offer.Run, table);
        }
    }

    private ProjectTable TableAtJoin(JobOffer offer, ProjectGrant project)
    {
        return CurrentTable(offer, project) ?? throw new UnreadTableException(null, offer.Terms) { Work = ReadOrRefuse };

        void ReadOrRefuse(CancellationToken cancellation)
        {
            try
            {
                Read(offer, project, cancellation);
            }
            catch (Exception e) when (e is NoAnswerException || Refusals.IsExpected(e))
            {
                throw Unreadable(e);
            }
        }
    }

    private ProjectTable? CurrentTable(JobOffer offer, ProjectGrant project) =>
        _tables.GetValueOrDefault((project.Id, offer.Run)) is { } read && read.Written == LastWrite(offer) ? read.Table : null;

    private ProjectTable Read(JobOffer offer, ProjectGrant project, CancellationToken cancellation)
    {
        var written = LastWrite(offer);
        var table = ProjectTable.Read(OpenTable(offer), project.Terms, cancellation);
        if (_tables.Count >= MaxTables)
        {
            _tables.Clear();
        }

        _tables[(project.Id, offer.Run)] = new ReadTable(written, table);
        return table;
    }

    private OwnerTableSource OpenTable(JobOffer offer) =>
        (datasets.Find(offer.Dataset)!.ViewFor(party, host.MinRows, host.KeepsBook) with { Gate = OwnGateOf(offer) }).LoggedSource();

    /// <summary>The gate for the node's own reading of the table, which no project confines.</summary>
    private Gate OwnGateOf(JobOffer offer) => placeOf(offer).Gate with { Project = null };

    private DateTime? LastWrite(JobOffer offer) => datasets.Find(offer.Dataset)!.LastWrite();

    private NodeRefusedException Refusal(string reason) => new Holdup(reason).ToException(_name, reason);

    private NodeRefusedException Unreadable(Exception cause)
    {
        var holdup = Holdup.OfRecords(cause) ?? (FullDisk.Caused(cause) ? Holdup.DiskFault : Holdup.Unreadable);
        return holdup.ToException(_name, Refusals.Line(cause).TrimEnd('.'));
    }

    private sealed record ReadTable(DateTime? Written, ProjectTable Table);
}
