using System.Diagnostics;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>
/// Join, election and key agreement of real nodes. Leaders run in one process and parties, which may not lead, in another: so the
/// CPU time of each is known.
/// </summary>
internal sealed class SetUpCosts : IDisposable
{
    private const int Leaders = 3;

    /// <summary>Nodes of one program, where there are more than a machine's processes may have connections for.</summary>
    private const int Hosted = 10;
    private const double MostOfBare = 1.5;

    /// <summary>The time for each node in the largest set-up, against that in the usual one.</summary>
    private const double MostGrowth = 1.5;
    private const double Straight = 0.99;

    private readonly Worker _server = Worker.Start(WorkerHost.Server);
    private readonly Worker _leaders = Worker.Start(WorkerHost.Nodes);
    private readonly Worker _parties = Worker.Start(WorkerHost.Nodes, isCrowd: true);
    private readonly Worker _bare = Worker.Start(WorkerHost.Bare, isCrowd: true);

    public static async Task<IReadOnlyList<Row>> MeasureAsync(ScaleEffort effort)
    {
        using var costs = new SetUpCosts();
        return [.. await costs.OfManyAsync(effort), .. await costs.GrowthAsync(effort)];
    }

    public void Dispose()
    {
        _bare.Dispose();
        _parties.Dispose();
        _leaders.Dispose();
        _server.Dispose();
    }

    private async Task<IReadOnlyList<Row>> OfManyAsync(ScaleEffort effort)
    {
        // The first two compile the code.
        var (n, costs, bare) = (effort.SetUpNodes, new List<SetUp>(), new List<double>());
        for (int i = -2; i < effort.SetUps.ByNodes; i++)
        {
            var cost = await TakeAsync(n, Leaders, perConnection: 1);
            double least = await TakeBareAsync(n - Leaders);
            if (i < 0) continue;
            costs.Add(cost);
            bare.Add(least);
        }

        // A party agrees a key with each leader, and a leader with each node.
        double[] bareLeader = [.. bare.Select(party => n * party / Leaders)];
        return
        [
            Row.Figure($"setup-{n}", "s", [.. costs.Select(c => c.Seconds)]),
            Row.Compare($"setup-{n}-party-cpu", "ms", [.. costs.Select(c => c.PartyCpuMs)], bare, Budget.AtMost(MostOfBare)),
            Row.Compare($"setup-{n}-leader-cpu", "ms", [.. costs.Select(c => c.LeaderCpuMs)], bareLeader, Budget.AtMost(MostOfBare)),
        ];
    }

    private async Task<IReadOnlyList<Row>> GrowthAsync(ScaleEffort effort)
    {
        var byNodes = await SweepAsync([.. effort.GrowingNodes.Select(n => (n, Leaders))], effort.SetUps.ByNodes, s => s.Nodes);
        var byLeaders = await SweepAsync([.. effort.GrowingLeaders.Select(l => (effort.NodesOfLeaders, l))], effort.SetUps.ByLeaders, s => s.Leaders);

        Row Line(string name, List<(double X, SetUp Y)> points, Func<SetUp, double> of) => Row.Compare(
            $"setup-growth-{name}", "R²", [LinearFit.Of([.. points.Select(p => (p.X, of(p.Y)))]).RSquared], [1], Budget.AtLeast(Straight));
        var most = byNodes[^1];
        var usual = byNodes.Single(point => point.X == effort.SetUpNodes);
        return
        [
            Row.Compare(
                "setup-growth-nodes-time", "ms/node", [1000 * most.Y.Seconds / most.X], [1000 * usual.Y.Seconds / usual.X],
                Budget.AtMost(MostGrowth)),
            Line("nodes-bytes", byNodes, c => c.Bytes),
            Line("leaders-time", byLeaders, c => c.Seconds), Line("leaders-bytes", byLeaders, c => c.Bytes),
        ];
    }

    /// <summary>The median cost of each size, measured in turns: a machine that slows down for a while slows every size a little.</summary>
    private async Task<List<(double X, SetUp Y)>> SweepAsync((int Nodes, int Leaders)[] sizes, int turns, Func<(int Nodes, int Leaders), double> at)
    {
        var costs = sizes.ToDictionary(s => s, _ => new List<SetUp>());
        for (int turn = 0; turn < turns; turn++)
        {
            foreach (var size in sizes) costs[size].Add(await TakeAsync(size.Nodes, size.Leaders, Hosted));
        }

        return [.. sizes.Select(s => (at(s), costs[s].OrderBy(c => c.Seconds).ElementAt(turns / 2)))];
    }

    /// <summary>From the first connection to the last node's keys.</summary>
    private async Task<SetUp> TakeAsync(int nodes, int leaders, int perConnection)
    {
        var server = await _server.AskAsync<Uri>("open", new FederationOrder(nodes, leaders, Fraction: 1.0 / nodes));
        await _leaders.TellAsync("gather", leaders);
        await _parties.TellAsync("gather", nodes - leaders);
        await _parties.TellAsync("clean");
        var (leaderCpu, partyCpu) = (await _leaders.CpuSecondsAsync(), await _parties.CpuSecondsAsync());
        long begin = Stopwatch.GetTimestamp();
        await _leaders.TellAsync("join", new NodesRole.Crowd(server, leaders, CanLead: true, PerConnection: 1));
        await _parties.TellAsync("join", new NodesRole.Crowd(server, nodes - leaders, CanLead: false, perConnection));
        long bytes = await _server.AskAsync<long>("keys");
        double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        var cost = new SetUp(
            seconds, bytes, 1000 * (await _parties.CpuSecondsAsync() - partyCpu) / (nodes - leaders),
            1000 * (await _leaders.CpuSecondsAsync() - leaderCpu) / leaders);
        await _parties.TellAsync("leave");
        await _leaders.TellAsync("leave");
        await _server.TellAsync("close");
        return cost;
    }

    /// <summary>CPU milliseconds of a party that does nothing but exchange the fewest words and compute its keys.</summary>
    private async Task<double> TakeBareAsync(int parties)
    {
        var server = await _server.AskAsync<Uri>("twin");
        await _bare.TellAsync("clean");
        double before = await _bare.CpuSecondsAsync();
        double after = await _bare.AskAsync<double>("join", new BareRole.Crowd(server, parties, Leaders));
        await _server.TellAsync("close");
        return 1000 * (after - before) / parties;
    }

    private sealed record SetUp(double Seconds, double Bytes, double PartyCpuMs, double LeaderCpuMs);
}
