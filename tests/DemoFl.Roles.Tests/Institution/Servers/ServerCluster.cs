using System.Text.Json.Nodes;
using DemoFl.Chaos.Network;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A real server cluster and its nodes in one process. Disposal fails the test if any error was logged.</summary>
internal sealed class ServerCluster : IAsyncDisposable
{
    public const string OperatorsToken = "a token of the operators, long enough";

    private readonly TemporaryFolder _folder = new();
    private readonly LogBook _log = new(LogLevel.Information);
    private readonly IdentityKey[] _keys;
    private readonly List<ServerConnection> _connections = [];
    private readonly List<DemoFl.Tests.Member> _nodes = [];
    private readonly System.Collections.Concurrent.ConcurrentDictionary<int, PeerList> _lists = new();

    private ServerCluster(int servers, Job job, IJobDesk? desk = null)
    {
        Job = job;
        _keys = [.. Enumerable.Range(0, servers).Select(_ => IdentityKey.Create())];
        Streets = new Streets(servers);
        Servers =
        [
            .. Enumerable
                .Range(0, servers)
                .Select(i => new OneOfServers(
                    self => Settings(self, i),
                    (settings, observer) =>
                        desk is null
                            ? ClusterServer.StartAsync(settings, job, observer, _log.Configure, PatientClock.Shared)
                            : ClusterServer.ServeAsync(settings, desk, observer, _log.Configure, PatientClock.Shared)
                )),
        ];
    }

    public IReadOnlyList<LogLine> Log => _log.Lines.All;

    public Job Job { get; }

    public Streets Streets { get; }

    public IReadOnlyList<OneOfServers> Servers { get; }

    public IReadOnlyList<DemoFl.Tests.Member> Nodes => _nodes;

    /// <summary>Adjusts the servers' settings.</summary>
    public Func<ServerSettings, ServerSettings> With { get; set; } = s => s;

    /// <summary>The tasks that nodes answer besides training.</summary>
    public Dictionary<string, IPartySubject> Subjects { get; } = [];

    /// <summary>Index of the running server that reports itself as coordinator.</summary>
    public int Coordinator =>
        Enumerable
            .Range(0, Servers.Count)
            .First(i => Servers[i].IsUp && Servers[i].Events.All.OfType<ClusterEvent.Follows>().LastOrDefault() is { IsSelf: true });

    /// <summary>Index of the server whose journal has the latest round. All must be stopped.</summary>
    public int Furthest =>
        Enumerable
            .Range(0, Servers.Count)
            .MaxBy(i =>
            {
                string journal = Path.Combine(_folder[$"s{i}"], RunFiles.Journal);
                return RunProgress.Replay(Journal.Peek(journal).Records, journal).LastRound.Value;
            });

    /// <summary>Servers that are not started yet.</summary>
    public static ServerCluster Of(int servers, int rounds, int nodes = 3) => new(servers, Rules.JobOf(Rules.Of(nodes, rounds)));

    public static ServerCluster Of(int servers, Job job) => new(servers, job);

    /// <summary>A job service cluster, not yet started.</summary>
    public static ServerCluster Taking(int servers, IJobDesk desk) => new(servers, Rules.JobOf(Rules.Of(nodes: 3, rounds: 1)), desk);

    /// <summary>Asks a server about its jobs, as its operators do.</summary>
    public async Task<T> AskAsync<T>(Uri server, Func<V1.Jobs.JobsClient, CallOptions, AsyncUnaryCall<T>> question)
    {
        using var connection = new ServerConnection(server, tlsAuthority: null);
        return await question(new V1.Jobs.JobsClient(connection.Control), As(OperatorsToken));
    }

    /// <summary>A client's call with an access token.</summary>
    public static CallOptions As(string token) =>
        new(new Metadata { { Wire.VersionHeader.Name, Wire.VersionHeader.Value }, { "authorization", $"Bearer {token}" } });

    /// <summary>Starts all servers and the nodes.</summary>
    public static async Task<ServerCluster> StartAsync(int servers, int rounds, Func<ITrainer>? trainer = null, int nodes = 3)
    {
        var cluster = Of(servers, rounds, nodes);
        await cluster.StartAllAsync();
        cluster.Join(nodes, trainer);
        return cluster;
    }

    public Task StartAllAsync() => Task.WhenAll(Enumerable.Range(0, Servers.Count).Select(StartAsync));

    /// <summary>Gives some servers a version of the list, in place of the one with all servers.</summary>
    public void List(ulong version, int[] members, params int[] servers)
    {
        foreach (int server in servers)
        {
            // A list is passed on, so its owner's address must lead to it, too.
            Peer PeerOf(int i) => new($"s{i}", Streets.AddressOf(i == server ? (i + 1) % _keys.Length : server, i), _keys[i].PublicKey);
            _lists[server] = new PeerList("test", [.. members.Select(PeerOf)]) { Version = version };
        }
    }

    /// <summary>Starts or restarts a server.</summary>
    public async Task StartAsync(int server) => Streets.Lead(server, await Servers[server].StartAsync());

    public IdentityKey KeyOf(int server) => _keys[server];

    /// <summary>A server's standalone settings.</summary>
    public ServerSettings Alone(int server) =>
        new()
        {
            Key = _keys[server],
            Trust = new FirstUseTrust(),
            Folder = _folder[$"s{server}"],
            Port = Servers[server].Address?.Port ?? 0,
            HttpPort = 0,
            AdminToken = new AdminToken(OperatorsToken),
        };

    /// <summary>Starts nodes configured with all servers.</summary>
    public void Join(int nodes, Func<ITrainer>? trainer = null) => JoinAt([.. Servers.Select(s => s.Address!)], nodes, trainer);

    /// <summary>Sends an operator command to the coordinator.</summary>
    public async Task OperateAsync(string operation)
    {
        var (status, text) = await OperateAtAsync(Coordinator, operation);
        Assert.True(status == 202, text);
    }

    /// <summary>Sends an operator command to a server's console, and returns the answer.</summary>
    public async Task<(int Status, string Text)> OperateAtAsync(int server, string operation)
    {
        using var operators = new HttpClient();
        operators.DefaultRequestHeaders.Authorization = new("Bearer", OperatorsToken);
        using var answer = await operators.PostAsync(new Uri(Servers[server].Server.Pages!, $"operate/{operation}"), content: null);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Starts nodes configured with these servers.</summary>
    public void JoinAt(Uri[] addresses, int nodes, Func<ITrainer>? trainer = null)
    {
        for (int i = 0; i < nodes; i++)
        {
            ServerConnection[] ways = [.. addresses.Select(a => new ServerConnection(a, tlsAuthority: null))];
            _connections.AddRange(ways);
            var options = new NodeOptions
            {
                Server = ways[0].Address,
                Servers = new ServerGroup(ways, _log.CreateLogger<ServerGroup>(), PatientClock.Shared),
                Name = $"n-{_nodes.Count}",
                Key = IdentityKey.Create(),
                Trust = new FirstUseTrust(),
                Trainer = trainer?.Invoke() ?? StubTrainer.Steady(),
                Incarnation = DemoFl.Tests.Member.NewIncarnation(),
                Policy = new NodePolicy(),
                Subjects = Subjects,
                Patience = 2 * Timeouts.Hang,
            };
            _nodes.Add(new DemoFl.Tests.Member(options, _log, clock: null));
        }
    }

    /// <summary>Waits until a server's page shows its run in this phase.</summary>
    public async Task ShowsAsync(int server, string phase)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        using var pages = new HttpClient();
        while (
            JsonNode
                .Parse(await pages.GetStringAsync(new Uri(Servers[server].Server.Pages!, "console.json"), late.Token))!["run"]
                ?["phase"]?.GetValue<string>() != phase
        )
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), late.Token);
        }
    }

    /// <summary>Waits for the run to end at these servers and asserts success.</summary>
    public async Task CompleteAsync(params IEnumerable<int> servers)
    {
        foreach (int server in servers)
        {
            var completion = Servers[server].Server.Completion;
            var (succeeded, reason) = await completion.WaitAsync(Timeouts.Hang);
            Assert.True(succeeded, reason);
        }
    }

    /// <summary>Asserts that every parameter moved one fixed step per round: no round was lost or applied twice.</summary>
    public void AssertMoved(int server, int rounds) =>
        Assert.All(Safetensors.Read(Servers[server].Server.NewestCheckpoint!).Values.Zip(Rules.Model.Initialise(1)), p =>
            Assert.InRange(p.First - p.Second - (rounds * StubTrainer.Step), -1e-5, 1e-5)
        );

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(n => n.DisposeAsync().AsTask()));
        await Task.WhenAll(Servers.Select(s => s.DisposeAsync().AsTask()));
        _connections.ForEach(c => c.Dispose());
        await Streets.DisposeAsync();
        Array.ForEach(_keys, k => k.Dispose());
        _folder.Dispose();
        Assert.True(_log.Errors.Length == 0, string.Join('\n', _log.Errors));
    }

    private ClusterSettings Settings(OneOfServers self, int server) =>
        new()
        {
            Server = With(Alone(server) with { Port = self.Address?.Port ?? ReservedPorts.ForRestarts() }),
            Servers = _lists.GetValueOrDefault(server)
                ?? new PeerList("test", [.. _keys.Select((key, i) => new Peer($"s{i}", Streets.AddressOf(server, i), key.PublicKey))]),
            Newest = _lists.GetValueOrDefault(server) is null ? null : () => _lists[server],
            HasChangedList = _lists.GetValueOrDefault(server)?.Version > 1,
            Port = 0,
            Heartbeat = TimeSpan.FromMilliseconds(200),
            Farewell = TimeSpan.FromSeconds(5),
        };
}
