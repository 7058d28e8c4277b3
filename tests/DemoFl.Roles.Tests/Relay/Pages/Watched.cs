using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

/// <summary>A view that is told of a federation, a second apart, and what it shows.</summary>
internal sealed class Watched
{
    private static readonly NodeStanding Stranger = new(Keyed: false, null, NodePart.Idle, null, Awaited: false, Silent: false);

    private readonly FederationView _view = new();

    public FederationView View => _view;

    /// <summary>Seconds.</summary>
    public long Now { get; set; }

    public IReadOnlyList<NodeRow> Nodes => _view.Since(0).Nodes;

    public IReadOnlyList<RoundRow> Rounds => _view.Since(0).Rounds;

    public IEnumerable<string> Lines => _view.Since(0).Log.Select(l => l.Text);

    public NodeRow Node(int number) => Nodes.Single(n => n.Id == Some.Node(number).Value.ToString());

    public void Happens(CoordinatorEvent happened) => _view.On(happened, 1000 * Now);

    public void Hears(CoordinatorInput input) => _view.On(input, StandingOf, 1000 * Now);

    /// <summary>How nodes stand with the coordinator, by their numbers.</summary>
    public Dictionary<int, NodeStanding> Standings { get; } = [];

    /// <summary>Somebody looks, while the open round stands so.</summary>
    public void Look(RoundStanding? open = null) => _view.Look(StandingOf, open);

    public void Arrive(int node, long connection = 1) =>
        Hears(new CoordinatorInput.NodeArrived(Some.Node(node), $"n-{node}", new Incarnation((UInt128)node), true, connection));

    public void Depart(int node, long connection = 1) => Hears(new CoordinatorInput.NodeDeparted(Some.Node(node), new Incarnation((UInt128)node), connection));

    public void Reach(RoundStage stage, int parties = 4) => Happens(new CoordinatorEvent.StageReached(new Round(1), stage, parties));

    /// <summary>Nodes 0 to 3, of which 0 and 1 lead, all with keys, in round 1.</summary>
    public static Watched InRound()
    {
        var watched = new Watched();
        int[] nodes = [0, 1, 2, 3];
        Array.ForEach(nodes, n => watched.Arrive(n));
        watched.Happens(new CoordinatorEvent.ElectionStarted(new Term(1)));
        watched.Happens(new CoordinatorEvent.LeadersSeated(Some.Leaders(0, 1), TimeSpan.FromSeconds(1)));
        Array.ForEach(nodes, n => watched.Standings[n] = new NodeStanding(Keyed: true, n < 2 ? new Slot(n) : null, NodePart.Training, null, Awaited: false, Silent: false));
        watched.Happens(new CoordinatorEvent.RoundStarted(Some.Spec()));
        return watched;
    }

    /// <summary>Node 1 has gone, and slot 1 is being filled anew.</summary>
    public static Watched Reorganising()
    {
        var watched = InRound();
        watched.Now = 3;
        watched.Depart(1);
        watched.Happens(new CoordinatorEvent.LeaderLost(new Term(1), new Slot(1), Some.Node(1), "its connection ended"));
        watched.Happens(new CoordinatorEvent.Reorganising(new Round(1), new Term(2), new Slot(1)));
        watched.Happens(new CoordinatorEvent.ElectionStarted(new Term(2)));
        return watched;
    }

    public static string[] StagesOf(RoundRow round) => [.. round.Stages.Select(s => $"{s.Name} {s.At / 1000}")];

    private NodeStanding StandingOf(NodeId node) => Standings.FirstOrDefault(s => Some.Node(s.Key) == node).Value ?? Stranger;
}
