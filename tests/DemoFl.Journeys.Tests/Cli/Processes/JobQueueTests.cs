using DemoFl.Cli.Tests.Errors;
using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>Self-contained jobs, their results and a queue that moves, with real servers and nodes.</summary>
[Slow]
public sealed class JobQueueTests : IDisposable
{
    private const string Calm = "--set heartbeat=10s --set election-window=0s";
    private const string Schema = """
        {"fields": [{"name": "x", "type": "number"}, {"name": "ill", "type": "string", "categories": ["no", "yes"]}], "target": "ill"}
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly List<RunningProgram> _started = [];
    private string _servers = "";
    private string _token;

    public JobQueueTests() => _token = Bad.Secret(_folder, new string('t', 40));

    private string[] Access => ["--server", _servers, "--token-file", _token];

    public void Dispose()
    {
        _started.ForEach(process => process.Dispose());
        _folder.Dispose();
    }

    [Long]
    [LinuxFact]
    public async Task Cluster_JobFromElsewhere_OutlivesAQueryItsCoordinatorAndALostDisk()
    {
        using var ports = new ReservedPorts(6);
        int[] all = [0, 1, 2];
        await LocalAsync("keys ca --name study --out", _folder["ca"]);
        foreach (int i in all)
        {
            await LocalAsync($"keys server --name s{i} --host localhost --ca", _folder["ca"], "--out", _folder[$"k{i}"]);
        }

        var peers = all.Select(i => $"{_folder[$"k{i}", $"s{i}.pub"]}=https://127.0.0.1:{ports[3 + i]}");
        await LocalAsync("keys peers --run study --out", [_folder["servers.yaml"], .. peers]);
        var servers = Array.ConvertAll(all, Member);
        await Task.WhenAll(servers.Select(server => server.EventAsync("follows")));
        _servers = string.Join(',', all.Select(AddressOf));

        // The paths are relative to a folder that the servers never see, and that is emptied after the submission.
        Directory.CreateDirectory(_folder["desk"]);
        var model = JobFactory.Make(JobFile.Read(null, ["model=linear", $"schema={_folder.Write("desk/schema.json", Schema)}"]));
        CheckpointFile.Write(_folder["desk/start.safetensors"], model.Parameters, () => model.Start.Span, model.Facts);
        _folder.Write(
            "desk/job.yaml",
            "schema: schema.json\nstart: start.safetensors\nmodel: linear\nsolver: sgd\nrounds: 30\nsites: [a, b, c]"
        );
        var submit = Started.Command(Started.Host, [TestedProgram.Path, .. $"job submit job.yaml --wait {Calm}".Split(' '), .. Access]);
        submit.WorkingDirectory = _folder["desk"];
        var waiting = Keep(new Started(submit));
        await waiting.ErrorLineAsync(line => line.StartsWith("Job 1 is submitted", StringComparison.Ordinal));
        Array.ForEach(Directory.GetFiles(_folder["desk"]), File.Delete);

        // A frozen node holds the training in a round, so that it cannot finish early.
        var log = Keep(Demofl.Start("job logs 1 --json", Access));
        var frozen = Keep(Demofl.StartProcess(NodeLine("a")));
        Node("b");
        Node("c");
        await log.EventAsync("round");
        frozen.Signal("STOP");
        await AskAsync($"job submit --set task=histogram --set column=x {Calm}");
        frozen.Signal("CONT");
        await AskAsync("job logs 2");
        frozen.Signal("STOP");
        await log.EventAsync("suspended");
        int coordinator = servers[0].Events("follows")[^1].Text("coordinator")[1] - '0';
        servers[coordinator].Dispose();
        _started.Remove(servers[coordinator]);
        frozen.Signal("CONT");

        Assert.Contains("30 rounds committed", await waiting.EndAsync().SucceededAsync(), StringComparison.Ordinal);
        Assert.Contains("Retrying", waiting.Text, StringComparison.Ordinal);
        await log.EndAsync().SucceededAsync();
        Assert.Single(log.Events("finished"));
        Assert.Distinct(log.Events("round").Select(round => round.Number("round")));
        await AskAsync("job download 1 --out", _folder["before"]);
        Assert.Contains("""{"event":"round","round":1,""", File.ReadAllText(_folder["before/events.jsonl"]), StringComparison.Ordinal);

        int emptied = (coordinator + 1) % 3;
        await Member(coordinator).EventAsync("follows");
        servers[emptied].Dispose();
        _started.Remove(servers[emptied]);
        Directory.Delete(_folder[$"s{emptied}"], recursive: true);
        await Member(emptied).EventAsync("counts");
        _servers = AddressOf(emptied);
        await AskAsync("job download 1 --out", _folder["after"]);
        Assert.All(["model.safetensors", "report.json", "inputs/schema.json", "inputs/start.safetensors"], name =>
            Assert.Equal(File.ReadAllBytes(_folder["before", name]), File.ReadAllBytes(_folder["after", name]))
        );
        Assert.NotEqual(model.Start.ToArray(), Safetensors.Read(_folder["after/model.safetensors"]).Values);
        Assert.Equal("histogram", (string?)JsonNode.Parse(await AskAsync("job show 2 --json"))!["result"]!["task"]);

        string AddressOf(int i) => $"http://127.0.0.1:{ports[i]}";
        Started Member(int i)
        {
            string[] membership = ["--cluster", _folder["servers.yaml"], "--key", _folder[$"k{i}", $"s{i}.key"]];
            return Keep(Demofl.StartProcess(ServerLine($"s{i}", ports[i], membership)));
        }
    }

    [Fact]
    public async Task Service_JobThatLacksParties_SaysWhyAndLetsOthersRun()
    {
        await ServeAsync("hub");
        _ = (Node("a"), Node("b"), Node("c", "--policy", _folder.Write("policy.yaml", "models: [linear]")));
        string schema = $"schema={_folder.Write("schema.json", Schema)}";
        await AskAsync($"job submit {Calm} --set model=mlp:2 --set sites=a,b,c,d --set", schema);
        var log = Keep(Demofl.Start("job logs 1 --json", Access));
        const string Wait = @"^2 of 4 parties joined; c \(refused: .*\); d \(offline\); it fails after .*Z \(gather-deadline\)$";
        await log.EventAsync("waiting", e => Matches(e.Text("reason"), Wait));

        await AskAsync($"job submit --wait {Calm} --set model=linear --set parties=3 --set rounds=1 --set", schema);
        string result = await AskAsync($"stats histogram --column x {Calm} --page", _folder["page.html"]);
        Assert.Equal(File.ReadAllText(_folder["hub/jobs/0003/result.txt"]), result);
        Assert.Equal(File.ReadAllText(_folder["hub/jobs/0003/result.html"]), File.ReadAllText(_folder["page.html"]));
        Assert.EndsWith(result, await AskAsync("job show 3"), StringComparison.Ordinal);
        Assert.DoesNotContain("model", await AskAsync("job download 3 --out", _folder["answer"]), StringComparison.Ordinal);
        Assert.Contains("d (offline)", await AskAsync("job list"), StringComparison.Ordinal);

        var (exitCode, _, error) = await RunAsync("stats histogram --column x --set sites=a,b,e --set gather-deadline=1s");
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Matches(@"Job 4 failed: gather-deadline passed: \d of 3 parties joined; .*e \(offline\)", error);

        // A backup has results and inputs, and the deleted job's number stays used.
        File.Delete(_folder["schema.json"]);
        await AskAsync("job delete 4");
        await LocalAsync("backup create", _folder["hub"], _folder["backup.tar"]);
        await LocalAsync("backup restore", _folder["backup.tar"], _folder["again"]);
        await ServeAsync("again");
        await AskAsync("job download 2 --out", _folder["model"]);
        await AskAsync("job download 3 --out", _folder["restored"]);
        Assert.Equal(result, File.ReadAllText(_folder["restored/result.txt"]));
        Assert.StartsWith("Job 5 ", await AskAsync("job retry 2"), StringComparison.Ordinal);
        Assert.Equal(Schema, File.ReadAllText(_folder["again/jobs/0005/inputs/schema.json"]));

        static bool Matches(string text, string pattern) => System.Text.RegularExpressions.Regex.IsMatch(text, pattern);
    }

    [Fact]
    public async Task Service_JobThatEverySiteRefuses_EndsTheWaitAndStaysQueued()
    {
        await ServeAsync("hub");
        _ = (Node("a"), Node("b"), Node("c"));

        var (exitCode, _, error) = await RunAsync("job submit --wait --set dataset=other");

        ErrorTable.AssertSays(
            "Job {n} cannot begin: {reason}. It stays queued in case the owners allow it. "
                + "Wait with `demofl job logs {n}`, or end it with `demofl job stop {n}`.",
            exitCode,
            error.TrimEnd().Split('\n')[^1]
        );
        Assert.Contains("every site refuses the job; a, b, c (refused: it has no dataset 'other')", error, StringComparison.Ordinal);
        Assert.Contains("waiting: every site refuses", await AskAsync("job show 1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_WaitWithJson_NamesDroppedParties()
    {
        await ServeAsync("hub");
        _ = (Node("a"), Node("b"), Node("c"));
        string schema = $"schema={_folder.Write("schema.json", Schema)}";

        var (_, output, error) = await RunAsync(
            $"job submit --wait --json {Calm} --set model=mlp:2 --set parties=3 --set lr=100 --set weight-decay=1 --set epochs=50 --set",
            schema
        );

        string warning = (string)JsonNode.Parse(output)!["warnings"]![0]!;
        Assert.Matches("^[abc] was dropped from round.* is not finite", warning);
        Assert.Contains($"Warning: {warning} [party-dropped]", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_ResumedJob_CountsNoNodeThatMustAskAgain()
    {
        await ServeAsync("hub");
        Node("a", "--require-approval");
        await AskAsync("job submit --set", $"schema={_folder.Write("schema.json", Schema)}");
        await LocalAsync("approve 1 --show --wait 2m --keys", _folder["keys"]);
        await LocalAsync("approve 1 --keys", _folder["keys"]);
        var before = Keep(Demofl.Start("job logs 1 --json", Access));
        await before.EventAsync("waitingForNodes");
        await AskAsync("job stop 1");
        await before.EndAsync();

        // The node has closed the job once its approval is gone.
        using var late = new CancellationTokenSource(Started.Patience);
        while ((await ConsoleRun.InvokeAsync(["approve", "1", "--show", "--keys", _folder["keys"]])).ExitCode == ExitCode.Success)
        {
            late.Token.ThrowIfCancellationRequested();
        }

        await AskAsync("job resume 1");
        while (!(await AskAsync("job list")).Contains("approval", StringComparison.Ordinal))
        {
            late.Token.ThrowIfCancellationRequested();
        }

        await AskAsync("job stop 1");
        var (_, log, _) = await RunAsync("job logs 1 --json");
        Assert.DoesNotContain("waitingForNodes", log.Split("jobResumed")[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_RequestThatCannotBe_SaysWhatToDo()
    {
        await ServeAsync("hub", "--keep-jobs", "1");
        string schema = $"schema={_folder.Write("schema.json", Schema)}";
        await AskAsync("job submit --set", schema);
        await FailsAsync("Job {n} is not finished. Wait with `demofl job logs {n}`, or stop it.", "job delete 1");
        await FailsAsync("{option} applies only {with} --server. Leave it out.", "stats histogram --column x --port 0");
        await FailsAsync("Only a failed or stopped job can be resumed, and the state of job {n} is {state}.", "job resume 1");
        await Keep(Demofl.Start("job logs 1 --json", Access)).EventAsync("waiting");
        await AskAsync("job stop 1");
        await RunAsync("job logs 1");
        Assert.StartsWith("Job 1 is resumed.", await AskAsync("job resume 1"), StringComparison.Ordinal);
        await AskAsync("job stop 1");
        await RunAsync("job logs 1");
        _folder.Write("hub/jobs/0001/journal", "damaged");
        await FailsAsync("Job {n} cannot be resumed, because {file} is missing or damaged. Restore it from a backup.", "job resume 1");
        File.Delete(_folder["hub/jobs/0001/journal"]);
        await FailsAsync("The server has no run of job {n} to resume. Use `demofl job retry {n}`.", "job resume 1");
        _folder.Write("hub/jobs/0001/inputs/schema.json", Schema.Replace('x', 'y'));
        await FailsAsync(
            "Job {n}: {file} is damaged on the server. Download from another server, or restore a backup.",
            "job download 1 --out",
            _folder["out"]
        );
        Assert.False(Path.Exists(_folder["out"]));
        _folder.Write("hub/jobs/0001/events.jsonl", "{}\n");
        await FailsAsync("Job {n}: events.jsonl is damaged on the server. Restore it from a backup.", "job logs 1");
        await FailsAsync("The server has no copy of job {n}'s {key} file. Submit the job again.", "job retry 1");

        await AskAsync("token create ann --role analyst --out", _folder["ann.token"]);
        _token = _folder["ann.token"];
        await FailsAsync("Only its author or an administrator may {verb} job {n}.", "job delete 1");
        await FailsAsync("Only its author or an administrator may {verb} job {n}.", "job resume 1");
        await FailsAsync(
            "{key}: {file} was not uploaded. Name a file on your machine.",
            "job submit --set",
            $"schema={_folder["none.json"]}"
        );
        foreach (string setting in (string[])[$"data={_folder["t.csv"]}", $"strategy=unix:{_folder["s"]}"])
        {
            await FailsAsync(
                "{key} refers to the server's machine, which needs the administrator role. Leave {key} out.",
                "job submit --set",
                setting
            );
        }

        Assert.Equal("ann", (string?)JsonNode.Parse(await AskAsync("job submit --json --set", schema))!["author"]);
        await AskAsync("job stop 2");
        using var late = new CancellationTokenSource(Started.Patience);
        while ((await RunAsync("job show 1")).ExitCode == ExitCode.Success)
        {
            late.Token.ThrowIfCancellationRequested();
        }

        Assert.Equal([_folder["hub", "jobs", "0002"]], Directory.GetDirectories(_folder["hub", "jobs"], "0*"));
    }

    private static Task<string> LocalAsync(string line, params string[] more) =>
        ConsoleRun.InvokeAsync([.. line.Split(' '), .. more]).SucceededAsync();

    private Task<(int ExitCode, string Output, string Error)> RunAsync(string line, params string[] more) =>
        ConsoleRun.InvokeAsync([.. line.Split(' '), .. more, .. Access]).WaitAsync(Started.Patience);

    private Task<string> AskAsync(string line, params string[] more) => RunAsync(line, more).SucceededAsync();

    private async Task FailsAsync(string row, string line, params string[] more)
    {
        var (exitCode, _, error) = await RunAsync(line, more);
        ErrorTable.AssertSays(row, exitCode, error);
    }

    private async Task ServeAsync(string folder, params string[] more) =>
        _servers = (await Keep(Demofl.Start(ServerLine(folder, port: 0, more))).EventAsync("listening")).Text("address");

    private string[] ServerLine(string folder, int port, string[] more) =>
        ["server", "--service", "--json", $"--port={port}", "--folder", _folder[folder], "--admin-token-file", _token, .. more];

    private RunningProgram Node(string name, params string[] more) => Keep(Demofl.Start(NodeLine(name, more)));

    private string[] NodeLine(string name, params string[] more)
    {
        string table = _folder.Write(
            $"{name}.csv",
            "x,ill\n" + string.Concat(Enumerable.Range(-50, 100).Select(x => $"{x}e-2,{(x > 0 ? "yes" : "no")}\n"))
        );
        string line = $"node --json --stay --train-unasked --allow histogram --name {name} --server {_servers} --data";
        return [.. line.Split(' '), table, "--keys", _folder["keys"], .. more];
    }

    private T Keep<T>(T process)
        where T : RunningProgram
    {
        _started.Add(process);
        return process;
    }
}
