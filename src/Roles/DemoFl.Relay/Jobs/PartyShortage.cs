using DemoFl.Consent;
using DemoFl.Relay.Hosting;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Relay.Jobs;

/// <summary>One look at a run that lacks nodes: the sites that it waits for, and whether any of them is about to join.</summary>
internal sealed class PartyShortage
{
    private readonly Job _job;
    private readonly LiveRun _run;
    private readonly CoordinatorEvent _lack;
    private readonly SiteReasons _reasons;
    private readonly IReadOnlyDictionary<string, string> _refusals;

    /// <summary>The sites with data that are connected to the run.</summary>
    private readonly HashSet<string> _present;

    /// <summary>The sites that the run awaits by name before it elects leaders, and that are not present.</summary>
    private readonly string[] _expected;

    /// <summary>The sites that are not present, among those that the job names, or else among those in contact with the server.</summary>
    private readonly string[] _absent;

    public PartyShortage(Job job, LiveRun run, CoordinatorWait wait, SiteReasons reasons, IReadOnlyDictionary<string, string> refusals)
    {
        _job = job;
        _run = run;
        _lack = wait.Lack!;
        _reasons = reasons;
        _refusals = refusals;
        _present = [.. run.Sessions.All.Where(session => session.HasData).Select(session => session.Credentials.Name)];
        bool awaitsMembers = wait.Phase == CoordinatorPhase.Gathering || run.Members.NeedsAll;
        _expected = awaitsMembers ? [.. run.Members.Expected.Except(_present)] : [];
        _absent = [.. (NamesSites ? job.Description.Sites : reasons.InContact).Except(_present)];
    }

    /// <summary>Whether a site is online, and at most has to read its dataset or start the job's code.</summary>
    public bool ExpectsSite => _absent.Any(IsAboutToJoin);

    /// <summary>Whether that holds for every absent site.</summary>
    public bool ExpectsAllSites => _absent is not [] && _absent.All(IsAboutToJoin);

    /// <summary>The sites that are about to join, or that are connected and may not be counted yet.</summary>
    public ArrivingSite[] Arrivals =>
        [.. _absent.Where(IsAboutToJoin).Union(Uncounted).Select(name => new ArrivingSite(name, _present.Contains(name)))];

    /// <summary>Whether a site that is about to join was a party before the job was resumed.</summary>
    public bool ExpectsReturn => _run.Members.AwaitsReturn && _expected.Any(IsAboutToJoin);

    /// <summary>Whether a new job has enough parties, and gives the other members a few seconds.</summary>
    public bool IsBrief => LacksOnlyExpected && !_run.Members.AwaitsReturn && !_run.Members.NeedsAll;

    private bool LacksOnlyExpected => _expected is not [] && _lack is CoordinatorEvent.WaitingForNodes(var have, var need) && have >= need;

    private IEnumerable<string> Uncounted =>
        _lack switch
        {
            CoordinatorEvent.WaitingForNodes(var counted, _) when counted < _present.Count => _present,
            CoordinatorEvent.WaitingForParties(var missing) => missing.Select(_run.Names.Of).Intersect(_present),
            _ => [],
        };

    private bool NamesSites => _job.Description.Sites.Count > 0;

    private bool IsBeginning => _run.Loop.Status is { Term: 0, Round: 0 };

    /// <summary>Without named sites, a few refusals may come from nodes that the job is not meant for.</summary>
    private bool IsRefused =>
        IsBeginning
        && _present.Count == 0
        && _absent.All(_reasons.Refuses)
        && _absent.Length >= Math.Min(_job.Rules.MinimumNodes, _job.Rules.KMin);

    /// <summary>The account without its deadlines.</summary>
    /// <param name="earlierSites">The sites that have been in the job.</param>
    public WaitAccount ToAccount(IReadOnlyCollection<string> earlierSites)
    {
        string[] awaited = Awaited(earlierSites);
        return new WaitAccount(LackOf(awaited), Array.ConvertAll(awaited, Describe)) { IsRefused = IsRefused, Remedy = RemedyFor(awaited) };
    }

    private string[] Awaited(IReadOnlyCollection<string> earlierSites)
    {
        if (_lack is CoordinatorEvent.WaitingForParties(var missing))
        {
            return [.. missing.Select(_run.Names.Of).Distinct()];
        }

        if (LacksOnlyExpected)
        {
            return [.. _absent.Union(_expected)];
        }

        if (NamesSites || IsRefused)
        {
            return _absent;
        }

        // Any site would do. Until the job has sites of its own, the roster says which there are.
        var members = IsBeginning || earlierSites.Count == 0 ? _run.Members.Members : [];
        return [.. _absent.Union(earlierSites).Union(members).Except(_present)];
    }

    private bool IsAboutToJoin(string name) => Describe(name).Cause is JobWait.NotJoined or JobWait.Loading;

    private JobWait Describe(string name)
    {
        if (_present.Contains(name))
        {
            return new JobWait(name, JobWait.NotJoined, _run.Obstacles.Of(name) ?? "connected, but has no keys with the leaders yet");
        }

        var site = _reasons.Of(name);
        if (site.Cause is not (JobWait.NotJoined or JobWait.Offline))
        {
            return site;
        }

        if (_refusals.TryGetValue(name, out string? refusal))
        {
            return new JobWait(name, JobWait.Refused, refusal) { IsFromRun = true };
        }

        return _run.Obstacles.RejectionOf(name) is { } rejection ? site with { Reason = rejection, IsFromRun = true } : site;
    }

    private string LackOf(string[] awaited)
    {
        if (IsBrief)
        {
            return "the job waits a few seconds for the other members";
        }

        if (LacksOnlyExpected)
        {
            return _run.Members.AwaitsReturn ? "the job waits for its sites to join again" : "the job needs every member";
        }

        return _lack switch
        {
            CoordinatorEvent.WaitingForNodes(_, var needed) => $"{_present.Count} of {needed} parties joined",
            CoordinatorEvent.WaitingForCandidates { Reason: { } reason } => reason,
            CoordinatorEvent.WaitingForCandidates(var processes, var needed) => $"{processes} processes can lead, and {needed} are needed",
            CoordinatorEvent.WaitingForParties { AtMost: not null } =>
                $"the next round waits a while for {SiteClauses.Names(awaited)} to return",
            _ when _job.Rules.OnPartyLost == PartyLossPolicy.Continue => "the next round waits for the owners' decisions",
            _ => "the next round needs a fixed set of parties",
        };
    }

    private string? RemedyFor(string[] awaited)
    {
        if (!IsBeginning)
        {
            return null;
        }

        if (LacksOnlyExpected && _run.Members.NeedsAll && !ExpectsSite)
        {
            return "to do without a member, stop the job and submit it with sites set to the others' names, or to any";
        }

        int members = _run.Members.Members.Count();
        if (_run.Members.NeedsRoster && members >= _job.Rules.KMin && members < _job.Rules.MinimumNodes)
        {
            string roster = $"the roster has only {Prose.Count(members, "site")}";
            return $"{roster}: add sites, or stop the job and submit it with parties set to {members}";
        }

        bool fewerWouldDo = _present.Count >= _job.Rules.KMin && _present.Count < _job.Rules.MinimumNodes;
        if (fewerWouldDo && !NamesSites && !ExpectsSite)
        {
            string fewer = _expected is not [] && _run.Members.NeedsAll ? "sites set to any and " : "";
            return $"start more nodes, or stop the job and submit it with {fewer}parties set to {_present.Count}";
        }

        bool knowsOnlyTwo = _present.Count == TwoSites.Count && awaited is [];
        return knowsOnlyTwo && _job.Rules.KMin > _present.Count
            ? $"if there are only two sites, stop the job, and {TwoSites.Remedy}"
            : null;
    }
}
