using System.Text.Json.Nodes;
using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.JobCode;
using DemoFl.JobCode.Tests;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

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

/// <summary>Four owners of tables at level strict, who decide on each kind of job. Only training code starts other processes.</summary>
internal sealed class StrictOwners : IAsyncDisposable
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

    private readonly List<Task> _abandoned = [];
    private readonly Lock _deciding = new();
    private readonly HostedFederation _service;
    private readonly TemporaryFolder _folder;
    private readonly Random _random;

    private StrictOwners(HostedFederation service, int seed)
    {
        _service = service;
        _folder = service.Folder;
        _random = new Random(seed);
    }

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

    private JobClient Client => field ??= _service.Client;

    /// <param name="seed">Draws the tables.</param>
    /// <param name="hasRoster">Whether nodes know the sites' keys by name.</param>
    /// <param name="code">The interpreter of training code.</param>
    public static async Task<StrictOwners> StartAsync(int seed, bool hasRoster, CodeSettings code)
    {
        string[] sites = Four.Split(',');
        var settings = new HostedSettings
        {
            Sites = sites,
            Roster = hasRoster ? sites : null,
            Policy = new OwnerPolicy { Levels = new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Strict } },

            // Held-out rows would hide a few changed ones from built-in training.
            Data = path => HostedSettings.TableAt($"{path}.csv,test=0") with { Code = code },
            Node = host =>
                host with
                {
                    TrainsUnasked = true,
                    Floors = new() { AllowPlain = true },
                    Allowed = ["statistics", "table-one", "functions"],
                },
        };
        var service = await HostedFederation.StartServiceAsync(settings);
        var owners = new StrictOwners(service, seed);
        owners.WriteInputs();
        service.StartAll(FunctionSites.WithFunctions(SumAgesAsync));
        await service.UntilOnlineAsync();
        return owners;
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
        await Polling.UntilAsync(() =>
        {
            bool hasEnded = ending.IsCompleted;
            isDeclined = !Decide(approves);
            return hasEnded || isDeclined;
        });
        if (isDeclined && !ending.IsCompleted)
        {
            // The server's end aborts it.
            _abandoned.Add(ending);
            return false;
        }

        return await ending;
    }

    public async ValueTask DisposeAsync()
    {
        await _service.DisposeAsync();
        await Task.WhenAll(_abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static Task<CallValue?> SumAgesAsync(string function, TableValue? table, CancellationToken cancellation) =>
        Task.FromResult<CallValue?>(FunctionSites.Number(table!.Columns[0].Numbers.Sum()));

    private void WriteInputs()
    {
        var header = """{"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}"""u8;
        _folder.Write("start.safetensors", [.. BitConverter.GetBytes((long)header.Length), .. header, 0, 0, 0, 0]);
        _folder.Write("schema.json", Schema);
        _folder.Write("plan.yaml", "task: study\nquestions:\n  ages:\n    task: table-one\n    columns: [age]\n");
        Directory.CreateDirectory(_folder["code"]);
        File.WriteAllText(_folder["code", "trainer.py"], Trainer);
        foreach (string name in _service.Sites)
        {
            File.WriteAllLines(_folder[$"{name}.csv"], ["age,dose,died", .. RowsOf(_random.Next(80, 160))]);
        }
    }

    private string[] RowsOf(int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => $"{_random.Next(30, 90)},{_random.Next(1, 900)},{(_random.Next(2) == 0 ? "no" : "yes")}"),
        ];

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
        foreach (string name in _service.Sites.Where(name => name != Absent))
        {
            foreach (var pending in _service.RequestsAt(name).Where(request => request.IsPending))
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
        await using var job = await DrivenJob.AttachAsync(_service.Connect, number, _service.Stopping);
        try
        {
            var answer = await job.CallAsync(FunctionSites.Summed("ages"), _service.Stopping);
            Total = FunctionSites.NumberIn(answer.Value);
            await job.CloseAsync();
            return true;
        }
        catch (CliException refusal)
        {
            Reason = refusal.Message;
            return false;
        }
    }
}
