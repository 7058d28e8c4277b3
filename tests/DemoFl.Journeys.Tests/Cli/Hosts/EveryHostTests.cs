using System.Runtime.Versioning;
using DemoFl.Jobs;
using DemoFl.Rounds;

namespace DemoFl.Cli.Tests.Hosts;

/// <summary>
/// Every task gives the result of <c>demofl run</c> on another host, through the command line. The hosts take turns, and an exhaustive
/// run tries each task on all four.
/// </summary>
public sealed class EveryHostTests : IDisposable
{
    private static readonly int[] Three = [0, 1, 2];
    private static readonly string[] Allow = [.. TaskRegistry.Consents.SelectMany(name => new[] { "--allow", name })];

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, int> _submitted = [];

    private string[] Audited => field ??= ["--policy", _folder.Write("audited.yaml", "level: audited")];

    /// <summary>An evaluation needs trainers, site functions a driver, and a proposal a service. Each has tests of their own.</summary>
    [Fact]
    public void SampleJobs_CoverEveryTask() =>
        Assert.Equal(
            TaskRegistry
                .All.Where(task => task is not (EvaluateTask or FunctionsTask or ProposalTask))
                .Select(task => task.Name)
                .Distinct()
                .Order(),
            SampleJobs.All.Select(job => job.Task).Distinct().Order()
        );

    [Slow]
    [LinuxFact]
    [SupportedOSPlatform("linux")]
    public async Task Run_EveryTaskOnEveryHost_GivesEqualResults()
    {
        using var ports = new ReservedPorts(10);
        await using var console = new SharedConsole();
        string[] common = [$"schema={_folder.Write("schema.json", SampleJobs.Schema)}", "parties=3", "election-window=50ms"];
        File.SetUnixFileMode(_folder.Write("token", new string('a', 64)), UnixFileMode.UserRead);
        string servers = await PeersAsync(console, "server", i => ports[i]);
        string institutions = await PeersAsync(console, "party", i => ports[3 + i]);
        string service = await ServiceAsync(console, "service", [ports[6]], []);
        string cluster = await ServiceAsync(console, "cluster", [ports[7], ports[8], ports[9]], ["--cluster", servers]);

        foreach (var (number, sample) in SampleJobs.All.Index())
        {
            string[] own = [$"task={sample.Task}", $"leaders={sample.Leaders}", .. sample.Settings];
            string data = $"data={_folder.Write($"table-{number}.csv", SampleJobs.Table)}";
            string[] job = [.. common.Concat(own).Append(data).SelectMany(setting => new[] { "--set", setting })];
            string[] policy = sample.Settings.Contains("level=audited") ? Audited : [];
            var parties = Three.Select(i => $"--party=party-{i}={TableOf($"run-{number}", i)}");
            using var local = Demofl.Start(["run", "--folder", _folder[$"run-{number}"], .. job, .. parties]);
            Func<Task<string[]>>[] hosts =
            [
                () => InstitutionsAsync(console, institutions, $"institution-{number}", [.. job, .. policy]),
                () => SubmitAsync(console, cluster, "cluster", job),
                () => SubmitAsync(console, service, "service", job),
                // A node with a disclosure log would wait for its owner to approve a plan or a filter.
                () => ServerAsync(console, $"server-{number}", job, sample.NeedsApproval ? ["--no-book"] : policy),
            ];
            var tried = Effort.Of(sample: [hosts[number % hosts.Length]], exhaustive: hosts);
            string[][] folders = await Task.WhenAll(tried.Select(run => run()));
            await local.EndAsync().SucceededAsync();

            string expected = ResultIn(_folder[$"run-{number}"], sample);
            Assert.Matches("[1-9]", expected);
            Assert.All(folders.SelectMany(host => host), folder => AssertSame(expected, ResultIn(folder, sample), sample));
            foreach (string result in folders.SelectMany(host => host).SelectMany(folder => Directory.GetFiles(folder, RunResults.Text)))
            {
                Assert.Contains("Sites asked: party-0, party-1, party-2.", File.ReadAllLines(result));
            }
        }
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Each host draws its own dither, which moves a parameter near 1 by a few float32 steps.</summary>
    private static void AssertSame(string expected, string actual, SampleJob sample)
    {
        if (sample.Task == Declarations.Training)
        {
            Assert.Equal(Parse(expected), Parse(actual), (a, b) => Math.Abs(a - b) <= 1e-6);
        }
        else
        {
            Assert.Equal(expected, actual);
        }

        static double[] Parse(string parameters) => Array.ConvertAll(parameters.Split(' '), double.Parse);
    }

    /// <summary>A query's tables, a tree model, or else every parameter of the last checkpoint.</summary>
    private static string ResultIn(string folder, SampleJob sample)
    {
        if (sample.ExactColumns is { } exact)
        {
            var cells =
                from table in JsonNode.Parse(File.ReadAllText(Path.Combine(folder, RunResults.Json)))!["tables"]!.AsArray()
                from column in table["columns"]!.AsArray().Index()
                where exact.Contains($"{column.Item}")
                from row in table["rows"]!.AsArray()
                select row[column.Index];
            return string.Join(' ', cells);
        }

        string[] files = [.. Directory.GetFiles(folder, "result-*.csv").Order(), .. Directory.GetFiles(folder, "model.json")];
        return files.Length > 0
            ? string.Concat(files.Select(File.ReadAllText))
            : string.Join(' ', Safetensors.Read(Directory.GetFiles(Path.Combine(folder, "checkpoints")).Max()!).Values);
    }

    private async Task<string> PeersAsync(SharedConsole console, string name, Func<int, int> port)
    {
        foreach (int i in Three)
        {
            await console.RunAsync("keys", "node", "--name", $"{name}-{i}", "--out", _folder["keys"]);
        }

        var members = Three.Select(i => $"{_folder[$"keys/{name}-{i}.pub"]}=https://127.0.0.1:{port(i)}");
        await console.RunAsync(["keys", "peers", "--run", name, "--out", _folder[$"{name}.yaml"], .. members]);
        return _folder[$"{name}.yaml"];
    }

    /// <summary>A third of the table. Each host has its own copy, and so its own disclosure logs.</summary>
    private string TableOf(string host, int i) => _folder.Write($"{host}-{i}.csv", SampleJobs.Third(i));

    private string[] Party(string host, int i) => ["--name", $"party-{i}", "--data", TableOf(host, i), .. Allow];

    private Task[] Nodes(SharedConsole console, string host, string address, params string[] more) =>
        [.. Three.Select(i => console.Start(["node", "--server", address, "--keys", _folder[$"{host}-keys"], .. Party(host, i), .. more]))];

    private async Task<string> ServiceAsync(SharedConsole console, string host, int[] ports, string[] more)
    {
        foreach (var (i, port) in ports.Index())
        {
            string[] own = ["--port", $"{port}", "--folder", _folder[$"{host}-{i}"], "--key", _folder[$"keys/server-{i}.key"]];
            _ = console.Start(["server", "--service", "--admin-token-file", _folder["token"], .. own, .. more]);
            await console.LineAsync($"http://127.0.0.1:{port}");
        }

        string address = string.Join(',', ports.Select(port => $"http://127.0.0.1:{port}"));
        Nodes(console, host, address, ["--stay", "--no-book", .. Audited]);
        return address;
    }

    private async Task<string[]> SubmitAsync(SharedConsole console, string address, string host, string[] job)
    {
        int number = _submitted.GetValueOrDefault(host) + 1;
        _submitted[host] = number;
        string[] access = ["--server", address, "--token-file", _folder["token"]];
        await console.RunWhenReadyAsync(["job", "submit", .. access, .. job]);
        await console.RunAsync(["job", "logs", $"{number}", .. access]);

        // Followers may still be fetching the results.
        int server = host == "service" ? 0 : Three.MaxBy(i => console.Lines.ToList().LastIndexOf($"server-{i} coordinates"));
        return [Directory.GetDirectories(_folder[$"{host}-{server}/jobs"], "0*").Order().ElementAt(number - 1)];
    }

    private async Task<string[]> ServerAsync(SharedConsole console, string host, string[] job, string[] nodeOptions)
    {
        int port = ReservedPorts.ForRestarts();
        var server = console.Start(["server", "--port", $"{port}", "--folder", _folder[host], .. job]);
        await console.LineAsync($"http://127.0.0.1:{port}");
        await console.SucceedAsync([server, .. Nodes(console, host, $"http://127.0.0.1:{port}", nodeOptions)]);
        return [_folder[host]];
    }

    private async Task<string[]> InstitutionsAsync(SharedConsole console, string peers, string host, string[] job)
    {
        string keys = Directory.CreateDirectory(_folder[$"{host}-keys"]).FullName;
        Array.ForEach(Three, i => File.Copy(_folder[$"keys/party-{i}.key"], Path.Combine(keys, $"party-{i}.key")));
        string[] command = ["institution", "--peers", peers, "--keys", keys, "--listen", "127.0.0.1", .. job];
        string[] folders = [.. Three.Select(i => _folder[$"{host}-{i}"])];
        await console.SucceedAsync([.. Three.Select(i => console.Start([.. command, "--folder", folders[i], .. Party(host, i)]))]);
        return folders;
    }
}
