using DemoFl.Identity;
using DemoFl.Wire;

namespace DemoFl.Measurements.Figures.KeySetup;

/// <summary>Cost of one key agreement.</summary>
/// <param name="NodeMs">Processor time of one node as a party, in milliseconds.</param>
/// <param name="LeaderMs">Processor time of one leader in that role.</param>
/// <param name="TotalMs">Total processor time.</param>
/// <param name="NodeBytes">Traffic per node: all offers, its answers and the first message in each direction.</param>
internal readonly record struct KeySetupCost(double NodeMs, double LeaderMs, double TotalMs, int NodeBytes);

/// <summary>Repeatable key agreement between nodes and leaders; identities and roster are created once.</summary>
internal sealed class KeySetupRun : IDisposable
{
    private readonly SetupNode[] _nodes;
    private readonly RosterTrust _trust;
    private readonly LeaderSet _leaders;

    public KeySetupRun(int nodes, int leaders)
    {
        _nodes = [.. Enumerable.Range(1, nodes).Select(i => new SetupNode($"node-{i}"))];
        _trust = new RosterTrust(Roster.Parse(string.Concat(_nodes.Select(n => $"{n.Entry}\n"))));
        _leaders = new LeaderSet(SetupNode.Run, SetupNode.Term, [.. _nodes.Take(leaders).Select((n, j) => n.SeatIn(new Slot(j)))]);
    }

    /// <summary>Every node, leaders too, agrees a key with every leader. All on one thread, while the process does nothing else.</summary>
    public KeySetupCost Measure()
    {
        Array.ForEach(_nodes, n => n.Begin(_leaders, _trust));
        var (leaders, parties) = (TimeSpan.Zero, TimeSpan.Zero);
        var since = Environment.CpuUsage.TotalTime;
        SignedOffer[] offers = [.. _nodes.Take(_leaders.Seats.Length).Select(n => n.Offer(_leaders))];
        Add(ref leaders);
        var sent = new List<V1.PeerFrame>();
        foreach (var party in _nodes)
        {
            sent.Clear();
            foreach (var (leaderNode, offer) in _nodes.Zip(offers))
            {
                var (answer, confirmation) = party.Answer(offer);
                Add(ref parties);
                var reply = leaderNode.Accept(answer, confirmation);
                Add(ref leaders);
                party.Confirm(leaderNode.Id, reply);
                Add(ref parties);
                sent.AddRange([new V1.PeerFrame { Answer = Records.ToWire(answer) }, confirmation, reply]);
            }
        }

        Array.ForEach(_nodes, n => n.Forget());
        int bytes =
            new V1.OffersPublished { Offers = { offers.Select(Records.ToWire) } }.CalculateSize() + sent.Sum(f => f.CalculateSize());
        return new KeySetupCost(
            parties.TotalMilliseconds / _nodes.Length,
            leaders.TotalMilliseconds / offers.Length,
            (parties + leaders).TotalMilliseconds,
            bytes
        );

        void Add(ref TimeSpan account)
        {
            var now = Environment.CpuUsage.TotalTime;
            account += now - since;
            since = now;
        }
    }

    /// <summary>The same handshake once for each pair of nodes: each offers a key, and all later nodes answer it.</summary>
    /// <returns>Total processor time in milliseconds.</returns>
    public double MeasurePairwise()
    {
        var total = TimeSpan.Zero;
        for (int first = 0; first < _nodes.Length - 1; first++)
        {
            var offering = _nodes[first];
            var alone = new LeaderSet(SetupNode.Run, SetupNode.Term, [offering.SeatIn(new Slot(0))]);
            Array.ForEach(_nodes[first..], n => n.Begin(alone, _trust));
            var since = Environment.CpuUsage.TotalTime;
            var offer = offering.Offer(alone);
            foreach (var peer in _nodes.Skip(first + 1))
            {
                var (answer, confirmation) = peer.Answer(offer);
                peer.Confirm(offering.Id, offering.Accept(answer, confirmation));
            }

            total += Environment.CpuUsage.TotalTime - since;
        }

        Array.ForEach(_nodes, n => n.Forget());
        return total.TotalMilliseconds;
    }

    public void Dispose() => Array.ForEach(_nodes, n => n.Dispose());
}
