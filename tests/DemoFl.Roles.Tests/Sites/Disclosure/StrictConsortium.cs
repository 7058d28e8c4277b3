using System.Text.Json.Nodes;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests.Nodes;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.JobCode.Tests;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Wire.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>The ways of asking a table.</summary>
internal enum JobKind
{
    Question,
    Plan,
    Training,
    Functions,
    Code,
}

/// <summary>A job service and four nodes with tables at level strict, in one process. Only training code starts others.</summary>
internal sealed class StrictConsortium : INodeObserver, IAsyncDisposable
{
    public const string Four = "north,east,south,west";
    public const string Three = "north,east,south";

    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "dose", "type": "number"},
                    {"name": "died", "type": "string", "categories": ["no", "yes"]}], "target": "died"}
        """;

    private const string Trainer = """
        import demofl
        class trainer:
            def describe(self, job): return {"w": (1,)}
            def train(self, parameters, plan): return demofl.Update({"w": parameters["w"] + 1}, 1, 0, 0, 1)
        """;

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();
    private readonly CancellationTokenSource _stop = new(Timeouts.Hang);
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly List<Task> _nodes = [];
    private readonly Lock _deciding = new();
    private readonly Random _random;
    private JobServer _server = null!;

    private StrictConsortium(int seed) => _random = new Random(seed);

    /// <summary>The last job's reason for ending.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>The result of the last job that has one.</summary>
    public JsonNode Result =>
        JsonNode.Parse(
            File.ReadAllText(Directory.GetFiles(_folder["server"], RunResults.Json, SearchOption.AllDirectories).Order().Last())
        )!;

    /// <summary>The total of the last call.</summary>
    public double Total { get; private set; }

    /// <summary>The questions that north has answered exactly.</summary>
    public LoggedQuestion[] Answered => QuestionLog.Read(_folder["north.csv.book"]);

    /// <summary>The site whose owner decides nothing, so that the jobs which need that owner wait; or null.</summary>
    public string? Absent { get; set; }

    /// <summary>The purpose of the job whose requests north's owner leaves undecided; or null.</summary>
    public string? Postponed { get; set; }

    /// <summary>Whether north has read its table for a job.</summary>
    public bool IsAsked => AskedQuestion.Read(_folder["north.csv.book"]) is not [];

    private JobClient Client => field ??= Connect(_stop.Token);

    /// <param name="seed">Draws the tables.</param>
    /// <param name="hasRoster">Whether nodes know the sites' keys by name.</param>
    /// <param name="code">The interpreter of training code.</param>
    public static async Task<StrictConsortium> StartAsync(int seed, bool hasRoster, CodeSettings code)
    {
        var consortium = new StrictConsortium(seed);
        await consortium.StartAsync(hasRoster, code);
        return consortium;
    }

    /// <summary>Adds rows to north's table, or with a negative number removes drawn ones.</summary>
    public void ChangeRows(int count)
    {
        List<string> lines = [.. File.ReadAllLines(_folder["north.csv"]), .. RowsOf(Math.Max(count, 0))];
        for (int removed = 0; removed < -count; removed++)
        {
            lines.RemoveAt(_random.Next(1, lines.Count));
        }

        File.WriteAllLines(_folder["next"], lines);
        File.Move(_folder["next"], _folder["north.csv"], overwrite: true);
    }

    /// <summary>Cuts a site's table down to its first rows.</summary>
    public void Keep(string site, int rows)
    {
        File.WriteAllLines(_folder["next"], File.ReadAllLines(_folder[$"{site}.csv"]).Take(1 + rows));
        File.Move(_folder["next"], _folder[$"{site}.csv"], overwrite: true);
    }

    /// <summary>Runs a job while the owners decide. It is left as it is at the first request that north's owner does not approve.</summary>
    /// <returns>Whether the job has its result.</returns>
    public async Task<bool> RunAsync(JobKind kind, string sites, Func<Ask, bool> approves, params string[] more)
    {
        string[] keys = [$"schema={_folder["schema.json"]}", $"sites={sites}", "election-window=0ms", "heartbeat=20s", .. more];
        var job = await Client.SubmitAsync(ValuesOf(kind, keys), "pair");
        var ending = kind == JobKind.Functions ? CallAsync(job.Number) : FollowAsync(job.Number);
        bool isDeclined = false;
        await StandingFederation.PollAsync(() =>
        {
            bool hasEnded = ending.IsCompleted;
            isDeclined = !Decide(approves);
            return hasEnded || isDeclined;
        });
        if (isDeclined && !ending.IsCompleted)
        {
            // The server's end aborts it.
            _nodes.Add(ending);
            return false;
        }

        return await ending;
    }

    public void On(string node, NodeEvent happened) { }

    public async ValueTask DisposeAsync()
    {
        _server.Stop();
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _server.DisposeAsync();
        _key.Dispose();
        _stop.Dispose();
        _folder.Dispose();
    }

    private async Task StartAsync(bool hasRoster, CodeSettings code)
    {
        WriteInputs();
        var roster = Roster.Empty.With(new RosterEntry("hub", _key.PublicKey, IsServer: true));
        foreach (string name in Four.Split(','))
        {
            File.WriteAllLines(_folder[$"{name}.csv"], ["age,dose,died", .. RowsOf(_random.Next(80, 160))]);
            Directory.CreateDirectory(_folder[name]);
            using var key = IdentityKey.LoadOrCreate(_folder[name, $"{name}.key"]);
            roster = roster.With(new RosterEntry(name, key.PublicKey));
        }

        var settings = new ServerSettings
        {
            Key = _key,
            Trust = Trust(),
            AdminToken = AdminToken.LoadOrCreate(_folder["token"]),
            Folder = Directory.CreateDirectory(_folder["server"]).FullName,
            Port = 0,
        };
        _server = await JobServer.StartAsync(settings, new JobDesk(), _ => { });
        _nodes.AddRange(Four.Split(',').Select(name => Task.Run(() => RunNodeAsync(name, Trust(), code))));
        await OnlineNodes.AwaitAsync(_server, _nodes);

        ITrustPolicy Trust() => hasRoster ? new RosterTrust(roster) : new FirstUseTrust();
    }

    private void WriteInputs()
    {
        var header = """{"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}"""u8;
        _folder.Write("start.safetensors", [.. BitConverter.GetBytes((long)header.Length), .. header, 0, 0, 0, 0]);
        _folder.Write("schema.json", Schema);
        _folder.Write("plan.yaml", "task: study\nquestions:\n  ages:\n    task: table-one\n    columns: [age]\n");
        Directory.CreateDirectory(_folder["code"]);
        File.WriteAllText(_folder["code", "trainer.py"], Trainer);
    }

    private string[] RowsOf(int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => $"{_random.Next(30, 90)},{_random.Next(1, 900)},{(_random.Next(2) == 0 ? "no" : "yes")}"),
        ];

    private async Task RunNodeAsync(string name, ITrustPolicy trust, CodeSettings code)
    {
        var policy = new OwnerPolicy { Levels = new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Strict } };
        using var owner = new DataOwner(policy, _folder[name]);

        // Held-out rows would hide a few changed ones from built-in training.
        string spec = _folder[$"{name}.csv"] + ",test=0";
        var data = new DataSettings(new Dictionary<string, string> { [""] = spec }, new(), 1) { Code = code };
        var host = new NodeHost([_server.Address], name, owner, data, trust, this)
        {
            Stays = true,
            TrainsUnasked = true,
            Floors = new() { AllowPlain = true },
            Allowed = ["statistics", "table-one", "functions"],
            Messages = TextWriter.Null,
            OwnFunctions = table => new SumOfAges(table!),
        };
        await host.RunAsync(NullLoggerFactory.Instance, _stop.Token);
    }

    private JobValues ValuesOf(JobKind kind, string[] keys) =>
        kind switch
        {
            JobKind.Question => JobFile.Read(null, ["task=statistics", .. keys]),
            JobKind.Plan => JobFile.Read(_folder["plan.yaml"], keys),
            JobKind.Training => JobFile.Read(null, ["model=linear", "solver=sgd", "rounds=1", "evaluate=false", .. keys]),
            JobKind.Functions => JobFile.Read(null, ["task=functions", .. keys]),
            _ => JobFile.Read(null, [$"code={_folder["code"]}", $"start={_folder["start.safetensors"]}", "rounds=1", .. keys]),
        };

    private bool Decide(Func<Ask, bool> approves)
    {
        using var scope = _deciding.EnterScope();
        foreach (string name in Four.Split(',').Where(name => name != Absent))
        {
            var requests = ShownRequest.In(_folder[name], new ApprovalPlaces(_folder[name]).All());
            foreach (var pending in requests.Where(request => request.IsPending))
            {
                if (name == "north" && Postponed is { } purpose && pending.Ask.Purpose == purpose)
                {
                    continue;
                }

                if (name == "north" && !approves(pending.Ask))
                {
                    return false;
                }

                CodeReview.Of(pending);
                pending.Approve();
            }
        }

        return true;
    }

    private async Task<bool> FollowAsync(uint number)
    {
        var job = await Client.FollowAsync(number, endsAtRefusal: false, (_, _) => { });
        Reason = job.Reason;
        return job.State == V1.JobState.Succeeded;
    }

    private async Task<bool> CallAsync(uint number)
    {
        await using var job = await DrivenJob.AttachAsync(Connect, number, _stop.Token);
        try
        {
            var answer = await job.CallAsync(FunctionsFederation.Summed("ages"), _stop.Token);
            Total = FunctionsFederation.NumberIn(answer.Value);
            await job.CloseAsync();
            return true;
        }
        catch (CliException refusal)
        {
            Reason = refusal.Message;
            return false;
        }
    }

    private JobClient Connect(CancellationToken cancellation)
    {
        var connection = new OperatorConnection([_server.Address]) { Proxy = ServerProxy.None, LocalTokenFile = _folder["token"] };
        return connection.Jobs(TextWriter.Null, cancellation);
    }

    private sealed class SumOfAges(TableValue table) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(
            string function,
            bool isReleased,
            MapValue arguments,
            MapValue? labels,
            CancellationToken cancellation
        ) => Task.FromResult<CallValue?>(FunctionsFederation.Number(table.Columns[0].Numbers.Sum()));
    }
}
