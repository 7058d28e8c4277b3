using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay.Presence;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Tests;

/// <summary>The nodes, and the requests to their owners.</summary>
internal sealed partial class HostedFederation : INodeObserver
{
    private readonly List<HostedNode> _nodes = [];

    /// <summary>The nodes as they were last started.</summary>
    public Dictionary<string, NodeHost> Hosts { get; } = [];

    /// <summary>Called with a node's name and each of its events, before that node continues.</summary>
    public Action<string, NodeEvent>? Observe { get; set; }

    /// <summary>Whether the nodes that start from now on compare the rows of their datasets, as the command's do.</summary>
    public bool ComparesDatasets { get; set; }

    /// <summary>The state folder of nodes that share one.</summary>
    public string State => Folder["state"];

    /// <summary>The requests to all owners.</summary>
    public ShownRequest[] Requests => [.. Sites.Select(StateOf).Distinct().SelectMany(RequestsIn)];

    /// <summary>Every request that waits for an owner.</summary>
    public ShownRequest[] Pending => Array.FindAll(Requests, request => request.IsPending);

    public ShownRequest[] RequestsAt(string site) => RequestsIn(StateOf(site));

    /// <summary>Starts a node. The task ends with it.</summary>
    public Task Start(string name, Func<NodeHost, NodeHost>? change = null, OwnerPolicy? policy = null)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
        var running = RunNodeAsync(name, change, policy, stop.Token);
        _nodes.Add(new HostedNode(name, change, policy, stop, running));
        return running;
    }

    /// <summary>Starts a node for each site.</summary>
    public void StartAll(Func<NodeHost, NodeHost>? change = null, OwnerPolicy? policy = null) =>
        Array.ForEach(Sites, site => Start(site, change, policy));

    /// <summary>Stops a node, acts while it is down, and starts another with the same options and folders.</summary>
    public async Task RestartAsync(string name, Action? meanwhile = null)
    {
        var node = _nodes.FindLast(node => node.Name == name)!;
        _nodes.Remove(node);
        await node.StopAsync();
        meanwhile?.Invoke();
        _ = Start(name, node.Change, node.Policy);
    }

    /// <summary>
    /// Waits until the server sees all nodes, or throws the exception of one that fails. Before that, a node would exit if its table were
    /// rewritten, and its start would count against a job's deadlines.
    /// </summary>
    public async Task UntilOnlineAsync()
    {
        var online = UntilAsync(presence => presence.Online.Count >= _nodes.Count);
        var first = await Task.WhenAny([online, .. _nodes.Select(node => node.Running)]);
        await first;
        Assert.True(first == online, "A node has ended before it was online.");
    }

    public async Task UntilAsync(Func<NodePresence, bool> holds)
    {
        for (var change = Current.Presence.Change; !holds(Current.Presence); change = Current.Presence.Change)
        {
            await change.WaitAsync(Stopping);
        }
    }

    /// <summary>Waits for the first site's hold on a job, and returns its reason.</summary>
    public async Task<string> HoldAsync(uint job, V1.HoldKind kind)
    {
        V1.JobHold? hold = null;
        await UntilAsync(presence =>
        {
            hold = presence.HoldsOf(job).FirstOrDefault(held => held.Name == Sites[0]).Hold;
            return hold?.Kind == kind;
        });
        return hold!.Reason;
    }

    /// <summary>Waits until this many requests are pending, or throws the exception of a node that fails.</summary>
    public async Task<ShownRequest[]> PendingAsync(int count)
    {
        var pending = Polling.UntilAsync(() => Pending.Length == count);
        await await Task.WhenAny([pending, .. _nodes.Select(node => node.Running)]);
        return Pending;
    }

    /// <summary>Waits for a request at each site, and has its owner review and approve it.</summary>
    public async Task ApproveAllAsync()
    {
        foreach (var request in await PendingAsync(Sites.Length))
        {
            CodeReview.Of(request);
            request.Approve();
        }
    }

    void INodeObserver.On(string node, NodeEvent happened) => Observe?.Invoke(node, happened);

    private static ShownRequest[] RequestsIn(string state) => ShownRequest.In(state, new ApprovalPlaces(state).All());

    private string KeysOf(string site) => Folder[_settings.SharesFolders ? "keys" : site];

    private string StateOf(string site) => _settings.SharesFolders ? State : Folder[site];

    private async Task RunNodeAsync(string name, Func<NodeHost, NodeHost>? change, OwnerPolicy? policy, CancellationToken stop)
    {
        var data = _settings.Data(Folder[name]);
        using var owner = new DataOwner(policy ?? _settings.Policy, KeysOf(name), StateOf(name))
        {
            Logs = ComparesDatasets ? data.LogsOf(name, StateOf(name), _ => { }) : [],
        };
        var usual = _settings.Node(
            new NodeHost([Address], name, owner, data, NewTrust(), this) { Stays = true, Messages = TextWriter.Null }
        );
        var host = change?.Invoke(usual) ?? usual;
        Hosts[name] = host;
        await host.RunAsync(NullLoggerFactory.Instance, stop);
    }

    private Task StopNodesAsync() => Task.WhenAll(_nodes.Select(node => node.StopAsync()));

    private sealed record HostedNode(
        string Name,
        Func<NodeHost, NodeHost>? Change,
        OwnerPolicy? Policy,
        CancellationTokenSource Stop,
        Task Running
    )
    {
        public async Task StopAsync()
        {
            await Stop.CancelAsync();
            await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Stop.Dispose();
        }
    }
}
