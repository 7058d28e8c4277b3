using System.Collections.Concurrent;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests.Nodes;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.JobCode.Tests;

/// <summary>A job service and nodes with owners, in one process. Each site has the ages 1 to 20, times its number.</summary>
internal sealed class FunctionsFederation : INodeObserver, IAsyncDisposable
{
    public static readonly string[] Names = ["east", "north", "south"];

    private const string Schema = """
        {"fields": [{"name": "id", "type": "string"}, {"name": "age", "type": "number"}, {"name": "secret", "type": "number"}],
         "primaryKey": "id"}
        """;

    private readonly TemporaryFolder _folder;
    private readonly CancellationTokenSource _stop = new(Timeouts.Hang);
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly Dictionary<string, (CancellationTokenSource Stop, Task Running)> _nodes = [];
    private readonly List<DrivenJob> _drivers = [];
    private JobServer _server = null!;

    private FunctionsFederation(TemporaryFolder folder) => _folder = folder;

    public string State => _folder["state"];

    /// <summary>The nodes as they were last started.</summary>
    public ConcurrentDictionary<string, NodeHost> Hosts { get; } = [];

    /// <summary>The functions of the nodes that start from now on.</summary>
    public Func<string, TableValue?, CancellationToken, Task<CallValue?>>? Functions { get; set; }

    public CodeSettings Code { get; set; } = new();

    public ShownRequest[] Requests => ShownRequest.In(State, new ApprovalPlaces(State).All());

    public JobClient Client => Connect(_stop.Token);

    public static async Task<FunctionsFederation> StartAsync(TemporaryFolder folder)
    {
        var federation = new FunctionsFederation(folder);
        foreach (var (index, name) in Names.Index())
        {
            folder.Write(
                $"{name}.csv",
                "id,age,secret\n" + string.Concat(Enumerable.Range(1, 20).Select(i => $"p{i},{i * (index + 1)},7\n"))
            );
        }

        folder.Write("schema.json", Schema);
        var settings = new ServerSettings
        {
            Key = federation._key,
            Trust = new FirstUseTrust(),
            AdminToken = AdminToken.LoadOrCreate(folder["token"]),
            Folder = Directory.CreateDirectory(folder["server"]).FullName,
            Port = 0,
        };
        federation._server = await JobServer.StartAsync(settings, new JobDesk(), _ => { });
        return federation;
    }

    /// <summary>A call whose result is one float.</summary>
    public static CallRequest Summed(string function) => new(function, new MapValue(), ResultLayout.Of(Number(0), maxRows: 0));

    public static MapValue Number(double value) => new() { [""] = ArrayValue.Of(value) };

    public static double NumberIn(CallValue? value) => ((double[])((ArrayValue)((MapValue)value!)[""]!).Elements)[0];

    public void StartAll(OwnerPolicy? policy = null) => Array.ForEach(Names, name => Start(name, policy));

    public void Start(string name, OwnerPolicy? policy = null)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var data = new DataSettings(new Dictionary<string, string> { [""] = _folder[$"{name}.csv"] }, new(), 1) { Code = Code };
        var functions = Functions;
        _nodes[name] = (stop, Task.Run(RunAsync));

        async Task RunAsync()
        {
            using var owner = new DataOwner(policy, _folder["keys"], State);
            Hosts[name] = new NodeHost([_server.Address], name, owner, data, new FirstUseTrust(), this)
            {
                Stays = true,
                TrainsUnasked = true,
                Allowed = ["functions"],
                Messages = TextWriter.Null,
                OwnFunctions = functions is null ? null : table => new Own(table, functions),
            };
            await Hosts[name].RunAsync(NullLoggerFactory.Instance, stop.Token);
        }
    }

    public async Task RestartAsync(string name)
    {
        await StopAsync(name);
        Start(name);
    }

    public async Task<DrivenJob> OpenAsync(params string[] keys)
    {
        string[] common = ["task=functions", $"schema={_folder["schema.json"]}", "parties=3", "election-window=50ms"];
        var job = await Client.SubmitAsync(JobFile.Read(null, [.. common, .. keys]), "pilot");
        return await AttachAsync(job.Number);
    }

    public async Task<DrivenJob> AttachAsync(uint number)
    {
        _drivers.Add(await DrivenJob.AttachAsync(Connect, number, _stop.Token));
        return _drivers[^1];
    }

    /// <summary>Waits until this many requests are pending.</summary>
    public async Task<ShownRequest[]> PendingAsync(int count)
    {
        var pending = StandingFederation.PollAsync(() => Requests.Count(request => request.IsPending) == count);
        await await Task.WhenAny([pending, .. _nodes.Values.Select(node => node.Running)]);
        return Array.FindAll(Requests, request => request.IsPending);
    }

    public async Task ApproveAsync(int count = 3)
    {
        foreach (var request in await PendingAsync(count))
        {
            CodeReview.Of(request);
            request.Approve();
        }
    }

    public CallHistory HistoryOf(string name) => CallHistory.In(State, node => node == name)[^1];

    public void On(string node, NodeEvent happened) { }

    public async ValueTask DisposeAsync()
    {
        _server.Stop();
        await _stop.CancelAsync();
        await Task.WhenAll([.. _nodes.Keys.Select(StopAsync), .. _drivers.Select(driver => driver.DisposeAsync().AsTask())]);
        await _server.DisposeAsync();
        _key.Dispose();
        _stop.Dispose();
    }

    private JobClient Connect(CancellationToken cancellation) =>
        new OperatorConnection([_server.Address]) { Proxy = ServerProxy.None, LocalTokenFile = _folder["token"] }.Jobs(
            TextWriter.Null,
            cancellation
        );

    private async Task StopAsync(string name)
    {
        using var stop = _nodes[name].Stop;
        await stop.CancelAsync();
        await _nodes[name].Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class Own(TableValue? table, Func<string, TableValue?, CancellationToken, Task<CallValue?>> call) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(
            string function,
            bool isReleased,
            MapValue arguments,
            MapValue? labels,
            CancellationToken cancellation
        ) => call(function, table, cancellation);
    }
}
