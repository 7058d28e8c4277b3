using DemoFl.Coordinator.Sessions;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Presence;

/// <summary>The nodes that stand by at this coordinator, with their listed datasets and the jobs they have not joined. Thread-safe.</summary>
internal sealed class NodePresence
{
    /// <summary>The number of departed nodes whose refusals are remembered.</summary>
    private const int MaxDeparted = 1024;

    private readonly Lock _gate = new();
    private readonly ChangeSignal _change = new();
    private readonly Dictionary<NodeId, (Session Session, OnlineNode Node, bool Stays)> _online = [];
    private readonly OrderedDictionary<NodeId, OnlineNode> _departed = [];
    private readonly Dictionary<NodeId, HashSet<RunId>> _exposures = [];

    /// <summary>The projects of the connected nodes. They are kept apart, because not every reader of the nodes may see them.</summary>
    private readonly Dictionary<NodeId, ProjectStanding[]> _projects = [];
    private long _openings;

    /// <inheritdoc cref="VersionCheck"/>
    public VersionCheck Versions { get; } = new();

    /// <summary>Completes at the next change. Take it before reading.</summary>
    public Task Change => _change.Next;

    /// <summary>Grows when a node comes online or lifts a hold, so that a stalled job may find its parties.</summary>
    public long Openings => Interlocked.Read(ref _openings);

    /// <summary>The connected nodes with data, sorted by name.</summary>
    public IReadOnlyList<OnlineNode> Online => [.. All.Where(node => !node.Left && !node.WithoutData)];

    /// <summary>The names of the connected nodes with data that were started for any number of jobs.</summary>
    public string[] Staying
    {
        get
        {
            lock (_gate)
            {
                return [.. _online.Values.Where(entry => entry.Stays && !entry.Node.WithoutData).Select(entry => entry.Node.Name)];
            }
        }
    }

    /// <summary>The connected nodes and those that left after a refusal, sorted by name. The messages are shared: do not change them.</summary>
    public IReadOnlyList<OnlineNode> All
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _online.Values.Select(entry => entry.Node).Concat(_departed.Values).OrderBy(n => n.Name, StringComparer.Ordinal),
                ];
            }
        }
    }

    /// <summary>The nodes with data that have seen a job and not joined it, with their reasons.</summary>
    public IReadOnlyList<(string Name, JobHold Hold)> HoldsOf(uint job)
    {
        List<(string Name, JobHold Hold)> holds = [];
        foreach (var node in All.Where(node => !node.WithoutData))
        {
            if (node.Holds.FirstOrDefault(hold => hold.Job == job) is { } first)
            {
                holds.Add((node.Name, first));
            }
        }

        return holds;
    }

    /// <summary>The standing of a project at each connected site that reports one, by the site's name.</summary>
    public Dictionary<string, ProjectStanding> StandingsOf(string project)
    {
        using var scope = _gate.EnterScope();
        Dictionary<string, ProjectStanding> standings = [];
        foreach (var (node, projects) in _projects)
        {
            if (Array.Find(projects, standing => standing.Id == project) is { } found)
            {
                standings[_online[node].Node.Name] = found;
            }
        }

        return standings;
    }

    /// <summary>Stores a node's report, closes its older session, and returns the holds that are new.</summary>
    public JobHold[] Report(Session session, NodeReport report)
    {
        lock (_gate)
        {
            bool isKnown = _online.TryGetValue(session.Node, out var before);
            if (isKnown && before.Session.Number > session.Number)
            {
                session.Close();
                return [];
            }

            if (isKnown && before.Session != session)
            {
                before.Session.Close();
            }

            bool hasApproved = isKnown && before.Node.Roster is { Waits: true } && report.Roster is { Waits: false };
            var heldJobs = report.Holds.Select(hold => hold.Job);
            bool hasLiftedHold = isKnown && before.Node.Holds.ExceptBy(heldJobs, hold => hold.Job).Any();
            if (!isKnown || hasApproved || hasLiftedHold)
            {
                Interlocked.Increment(ref _openings);
            }

            var node = new OnlineNode
            {
                Name = session.Credentials.Name,
                Datasets = { report.Datasets },
                Holds = { report.Holds },
                Roster = report.Roster,
                WithoutData = !session.HasData,
                Paused = report.Paused,
            };
            _online[session.Node] = (session, node, report.Stays);
            _projects[session.Node] = [.. report.Projects];
            _departed.Remove(session.Node);
            _change.Raise();
            return [.. report.Holds.Except(isKnown ? before.Node.Holds : [])];
        }
    }

    /// <summary>Ends a session. Its refusals stay, because a node without <c>--stay</c> exits after one.</summary>
    public void Leave(Session session)
    {
        lock (_gate)
        {
            if (!_online.TryGetValue(session.Node, out var entry) || entry.Session != session)
            {
                return;
            }

            _online.Remove(session.Node);
            _projects.Remove(session.Node);
            if (entry.Node.Holds.Where(hold => hold.Kind == HoldKind.Refused).ToArray() is { Length: > 0 } refusals)
            {
                _departed[session.Node] = new OnlineNode
                {
                    Name = entry.Node.Name,
                    Holds = { refusals },
                    Left = true,
                    WithoutData = entry.Node.WithoutData,
                };
                if (_departed.Count > MaxDeparted)
                {
                    _departed.RemoveAt(0);
                }
            }

            _change.Raise();
        }
    }

    /// <summary>Notes a run that has exposed a node, which may be away.</summary>
    public void AddExposure(NodeId node, RunId run)
    {
        lock (_gate)
        {
            _exposures.TryAdd(node, []);
            _exposures[node].Add(run);
        }
    }

    /// <summary>Returns those runs once.</summary>
    public RunId[] TakeExposures(NodeId node)
    {
        lock (_gate)
        {
            return _exposures.Remove(node, out var runs) ? [.. runs] : [];
        }
    }

    /// <summary>Forgets the refusals of a node's earlier process, since it has joined a run.</summary>
    public void Joined(NodeId node)
    {
        lock (_gate)
        {
            if (_departed.Remove(node))
            {
                _change.Raise();
            }
        }
    }
}
