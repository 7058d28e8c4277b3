using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Nodes;
using DemoFl.Consent;
using DemoFl.Hosting.Drivers;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Remote;
using DemoFl.Identity;
using DemoFl.JobCode.Tests;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.V1;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A job service and nodes that allow no task by name, as a kit's do, in one process.</summary>
internal sealed class ProjectService : INodeObserver, IAsyncDisposable
{
    public static readonly string[] Names = ["east", "north", "south", "west"];

    /// <summary>With these, a job has two groups. They are on the roster only if they have a node.</summary>
    private static readonly string[] FurtherNames = ["coast", "hills"];

    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "dose", "type": "number"},
                    {"name": "died", "type": "string", "categories": ["no", "yes"]}], "target": "died"}
        """;

    private static readonly string[] Quick = ["election-window=0ms", "heartbeat=20s"];

    /// <summary>A function that declares nothing, as one needs not that takes only numbers.</summary>
    private static readonly MarkedFunction[] Marks =
    [
        new("ages", IsReleased: false, 0) { Parameters = [new("shift", ParameterKind.Numbers)] },
        new("copy", IsReleased: false, 0) { IsKept = true, Parameters = [] },
        new("keep", IsReleased: false, 0) { IsKept = true, Parameters = [new("shift", ParameterKind.Numbers)] },
    ];

    private readonly CancellationTokenSource _stop = new(Timeouts.Hang);
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly List<Task> _running = [];
    private readonly Dictionary<string, CancellationTokenSource> _nodeStops = [];
    private Func<string, Task> _runNode = null!;
    private JobServer _server = null!;

    private ProjectService() { }

    public TemporaryFolder Folder { get; } = TemporaryFolder.InMemory();

    /// <summary>The sites with a node.</summary>
    public string[] Sites { get; private init; } = [];

    /// <summary>The options with which a command reaches the service.</summary>
    public string[] Connection => ["--server", $"{_server.Address}", "--token-file", Folder["token"], "--proxy", "none"];

    public Uri Pages => _server.Pages!;

    /// <summary>Every request that waits for an owner.</summary>
    public ShownRequest[] Pending => [.. Sites.SelectMany(RequestsAt).Where(request => request.IsPending)];

    /// <summary>Called from a node's loop, with its name.</summary>
    public Action<string, NodeEvent>? Observe { get; set; }

    private bool HasRelativePaths { get; init; }

    /// <param name="sites">The number of sites with a node.</param>
    /// <param name="policy">Every owner's policy.</param>
    /// <param name="hasRelativePaths">Whether the nodes get their tables' paths from the working directory.</param>
    public static async Task<ProjectService> StartAsync(int sites = 3, OwnerPolicy? policy = null, bool hasRelativePaths = false)
    {
        var service = new ProjectService { Sites = [.. Names.Concat(FurtherNames).Take(sites)], HasRelativePaths = hasRelativePaths };
        await service.StartAsync(policy ?? new OwnerPolicy());
        return service;
    }

    /// <summary>The ages of a site's 120 patients. Only north has one of 55.</summary>
    public static int[] AgesAt(string site) =>
        [.. Enumerable.Range(0, 120).Select(i => site == "north" && i == 0 ? 55 : 30 + (2 * (i % 29)))];

    public ShownRequest[] RequestsAt(string site) => ShownRequest.In(Folder[site], new ApprovalPlaces(Folder[site]).All());

    /// <summary>Proposes the project trial, and has every owner approve it.</summary>
    public async Task ApproveAsync(params string[] keys)
    {
        await ProposeAsync(keys);
        await StandingFederation.PollAsync(() => Pending.Length == Sites.Length);
        Assert.All(Pending, request => Assert.Equal(AskKind.Project, request.Approve()!.Ask.Kind));
    }

    public Task<JsonObject> ProposeAsync(params string[] keys)
    {
        string[] usual = ["name=trial", "purpose=A trial", $"sites={string.Join(',', Sites)}", $"schema={Folder["schema.json"]}"];
        string[] set = [.. usual.Append("ends=2999-12-31").Concat(keys).SelectMany(key => new[] { "--set", key })];
        return ProjectCommand.Create().FactsAsync(["propose", .. set, .. Connection]);
    }

    /// <summary>Waits until the service shows this for the project at a site.</summary>
    public async Task UntilStandingAsync(string site, Func<JsonNode, bool> holds)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!holds(await StandingAsync()))
        {
            await pace.WaitForNextTickAsync(_stop.Token);
        }

        async Task<JsonNode> StandingAsync()
        {
            var project = await ProjectCommand.Create().FactsAsync(["show", "trial", .. Connection]);
            return project["standing"]!.AsArray().Single(standing => (string?)standing!["site"] == site)!;
        }
    }

    /// <summary>Creates a user, whose token is in the file of that name.</summary>
    public async Task<JobClient> AddUserAsync(string name, string role)
    {
        string[] line = ["token", "create", name, "--role", role, "--out", Folder[name], .. Connection];
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
        Assert.True(exitCode == 0, error);
        return Connect(Folder[name], _stop.Token);
    }

    public Task StewardAsync(string site, params string[] arguments) =>
        NodeProjectCommand.Create().RunAsync(["trial", .. arguments, "--state", Folder[site]]);

    /// <summary>Submits a job in the project trial, unless the keys set another.</summary>
    public async Task<uint> SubmitAsync(params string[] keys)
    {
        var client = Connect(_stop.Token);
        using var project = await ProjectSubmission.PrepareAsync(() => client, path: null, ["project=trial", .. Quick, .. keys]);
        return (await client.SubmitAsync(JobFile.Read(null, project.Set), "job")).Number;
    }

    public Task<JobEntry> EndOfAsync(uint job, Action<string>? showLine = null) =>
        Connect(_stop.Token).FollowAsync(job, endsAtRefusal: false, (_, line) => showLine?.Invoke(line));

    /// <summary>The result of a job that must succeed.</summary>
    public async Task<string> ResultAsync(uint number)
    {
        var job = await EndOfAsync(number);
        Assert.True(job.State == JobState.Succeeded, job.Reason);
        return await Connect(_stop.Token).ReadAsync(job, RunResults.Text) ?? "";
    }

    /// <summary>Waits for a job that must fail with these words.</summary>
    public async Task FailureAsync(uint number, string words)
    {
        var job = await EndOfAsync(number);
        Assert.Equal(JobState.Failed, job.State);
        Assert.Contains(words, job.Reason, StringComparison.Ordinal);
    }

    public async Task<string> AskAsync(params string[] keys) => await ResultAsync(await SubmitAsync(keys));

    /// <summary>Waits until a job's account of its wait has these words, and returns it.</summary>
    public async Task<string> UntilWaitingAsync(uint number, string words)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            var job = await Connect(_stop.Token).ShowAsync(number);
            Assert.False(JobStore.IsOver(job), job.Reason);
            if (job.Waiting.Contains(words, StringComparison.Ordinal))
            {
                return job.Waiting;
            }

            await pace.WaitForNextTickAsync(_stop.Token);
        }
    }

    /// <summary>Opens a job of site functions in the project.</summary>
    public Task<DriverSession> OpenAsync(params string[] keys)
    {
        var options = new DriverOptions(null, ["project=trial", .. Quick, .. keys])
        {
            Functions = new OwnFunctions(Marks, table => new SumOfAges(table!)),
        };
        return DriverSession.OpenAsync(options, Connect, _stop.Token);
    }

    public async Task<double> CallAsync(DriverSession session, double shift)
    {
        var request = new DriverRequest("ages", new MapValue { ["shift"] = ArrayValue.Of(shift) });
        return FunctionsFederation.NumberIn((await session.CallAsync(request, _stop.Token)).Value);
    }

    /// <summary>Keeps the shifted age as the column later, and whether it is above 60 as old. Returns the key for the new schema.</summary>
    public async Task<string> KeepAsync(double shift, params string[] keys)
    {
        await using var session = await OpenAsync(keys);
        var request = new DriverRequest("keep", new MapValue { ["shift"] = ArrayValue.Of(shift) });
        var result = (MapValue)(await session.CallAsync(request, _stop.Token)).Value;
        string name = $"schema-{session.Job.Number}.json";
        Folder.Write(name, result.Text("schema"));
        return $"schema={Folder[name]}";
    }

    /// <summary>Corrects the dose of north's first patient.</summary>
    public void CorrectOnePatient()
    {
        string[] lines = File.ReadAllLines(Folder["north.csv"]);
        lines[1] = "55,777,no";
        File.WriteAllLines(Folder["next"], lines);
        File.Move(Folder["next"], Folder["north.csv"], overwrite: true);
    }

    /// <summary>Stops a site's node, acts while it is down, and starts another on its folder.</summary>
    public async Task RestartAsync(string site, Action meanwhile)
    {
        int index = Array.IndexOf(Sites, site);
        using var stop = _nodeStops[site];
        await stop.CancelAsync();
        await _running[index].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        meanwhile();
        _running[index] = _runNode(site);
    }

    public void On(string node, NodeEvent happened) => Observe?.Invoke(node, happened);

    public async ValueTask DisposeAsync()
    {
        _server.Stop();
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _server.DisposeAsync();
        _key.Dispose();
        _nodeStops.Values.ToList().ForEach(stop => stop.Dispose());
        _stop.Dispose();
        Folder.Dispose();
    }

    private async Task StartAsync(OwnerPolicy policy)
    {
        Folder.Write("schema.json", Schema);
        var roster = Roster.Empty.With(new RosterEntry("hub", _key.PublicKey, IsServer: true));
        var random = new Random(7);
        foreach (string name in Names.Union(Sites))
        {
            var rows = AgesAt(name).Select(age => $"{age},{random.Next(1, 700)},{(random.Next(2) == 0 ? "no" : "yes")}");
            File.WriteAllLines(Folder[$"{name}.csv"], ["age,dose,died", .. rows]);
            Directory.CreateDirectory(Folder[name]);
            using var key = IdentityKey.LoadOrCreate(Folder[name, $"{name}.key"]);
            roster = roster.With(new RosterEntry(name, key.PublicKey));
        }

        var settings = new ServerSettings
        {
            Key = _key,
            Trust = new RosterTrust(roster),
            AdminToken = AdminToken.LoadOrCreate(Folder["token"]),
            Folder = Directory.CreateDirectory(Folder["server"]).FullName,
            Port = 0,
            HttpPort = 0,
        };
        _server = await JobServer.StartAsync(settings, new JobDesk(), _ => { });
        var levels = policy.Levels ?? new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Strict };
        var owners = policy with { Levels = levels };
        _runNode = RunAsync;
        _running.AddRange(Sites.Select(RunAsync));
        await OnlineNodes.AwaitAsync(_server, _running);

        Task RunAsync(string name)
        {
            var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            _nodeStops[name] = stop;
            return Task.Run(() => RunNodeAsync(name, new RosterTrust(roster), owners, stop.Token));
        }
    }

    private async Task RunNodeAsync(string name, ITrustPolicy trust, OwnerPolicy policy, CancellationToken stop)
    {
        using var owner = new DataOwner(policy, Folder[name]);
        string table = HasRelativePaths ? Path.GetRelativePath(".", Folder[$"{name}.csv"]) : Folder[$"{name}.csv"];
        var data = new DataSettings(new Dictionary<string, string> { [""] = table }, new(), 1);
        var host = new NodeHost([_server.Address], name, owner, data, trust, this)
        {
            Stays = true,
            Messages = TextWriter.Null,
            OwnFunctions = table => new SumOfAges(table!),
            OwnMarks = Marks,
        };
        await host.RunAsync(NullLoggerFactory.Instance, stop);
    }

    private JobClient Connect(CancellationToken cancellation) => Connect(Folder["token"], cancellation);

    private JobClient Connect(string tokenFile, CancellationToken cancellation)
    {
        var connection = new OperatorConnection([_server.Address]) { Proxy = ServerProxy.None, LocalTokenFile = tokenFile };
        return connection.Jobs(TextWriter.Null, cancellation);
    }

    private sealed class SumOfAges(TableValue table) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(string function, bool isReleased, MapValue arguments, MapValue? labels, CancellationToken stop)
        {
            if (function == "copy")
            {
                var copies = table.Columns.Skip(1).Select(column => column with { Name = $"kept_{column.Name[^1]}" });
                return Task.FromResult<CallValue?>(new TableValue(table.Rows, [.. copies]));
            }

            double shift = ((double[])((ArrayValue)arguments["shift"]!).Elements)[0];
            if (function == "keep")
            {
                double[] later = Array.ConvertAll(table.Columns[0].Numbers, age => age + shift);
                var old = new ValueColumn("old", ColumnKind.Boolean) { Numbers = Array.ConvertAll(later, age => age > 60 ? 1.0 : 0) };
                return Task.FromResult<CallValue?>(new TableValue(table.Rows, [new("later", ColumnKind.Number) { Numbers = later }, old]));
            }

            return Task.FromResult<CallValue?>(FunctionsFederation.Number(table.Columns[0].Numbers.Sum(age => age + shift)));
        }
    }
}
