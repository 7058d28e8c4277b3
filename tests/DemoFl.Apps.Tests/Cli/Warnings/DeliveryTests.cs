using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using DemoFl.Coordinator.Events;
using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests.Warnings;

/// <summary>Takes a diagnostic from each origin to each reader. A study causes three of them, and a training job the other three.</summary>
[Slow]
public sealed class DeliveryTests : IDisposable
{
    // A cell is the number of arrivals. "json" is the output of --json, and "records" that of --diagnostics json. "report" is report.json
    // with result.json. "node" and "page" are the output and the owner's page of north's node.
    private const string Locally = """
        origin    text     json     records  report   Python   C#
        job file  1        0        1        1        1        1
        server    1        1        1        1        1        1
        task      1        1        1        1        1        1
        node      1        1        1        0        1        1
        table     1        1        1        0        1        1
        trainer   1        1        1        0        1        1
        """;

    private const string OnAService = """
        origin    text     json     records  report   Python   C#       console  node     page
        job file  1        1        1        0        1        1        0        0        0
        server    1        1        1        1        1        1        1        0        0
        task      1        1        1        1        1        1        1        0        0
        node      0        0        0        0        0        0        0        1        1
        table     0        0        0        0        0        0        0        1        1
        trainer   0        0        0        0        0        0        0        1        1
        """;

    private const string Training = """
        model: external
        start: start.safetensors
        evaluate: false
        metrics: f1
        lr: 0.5
        rounds: 2
        parties: 3
        heartbeat: 10s
        election-window: 0s
        """;

    private static readonly Origin[] Origins =
    [
        new("job file", GeneralCodes.JobPathAmbiguous, "beside the job file"),
        new("server", TrainingCodes.ModelUnchanged, "no tensor of the model changed"),
        new("task", TableCodes.SchemaQuestionOpen, "has an open question"),
        new("node", NodeCodes.MetricsMissing, "north: the job asks for metrics"),
        new("table", TableCodes.TotalsSkipped, "skipped as totals"),
        new("trainer", TrainerCodes.TrainerIgnoresKey, "The job sets lr"),
    ];

    private static readonly Origin[] OfOwners = Origins[3..];
    private static readonly string[] JobNames = ["study", "training"];
    private static readonly string Script = Path.Combine(Repository.Root, "tests", "DemoFl.Apps.Tests", "Cli", "Warnings", "analyst.py");

    private readonly TemporaryFolder _folder = new();
    private readonly List<(string Reader, string Line)> _arrivals = [];
    private readonly Started _trainers;

    public DeliveryTests()
    {
        DoubtfulStudy.WriteTo(_folder);
        new Sdk.ModelWeights { ["w"] = [1, 2] }.Save(_folder["start.safetensors"]);
        WriteJobs("local", Training);
        WriteJobs("service", $"{Training}\ndataset: model");

        // A job file's path is ambiguous only in relation to the working directory.
        CommandSetting.WorkIn(_folder.Path);
        HostedProgram.Use();
        _trainers = Interpreter.Start(Script, "serve");
    }

    public void Dispose()
    {
        _trainers.Dispose();
        _folder.Dispose();
    }

    [PythonFact("numpy", "grpc", NeedsLinux = true)]
    public async Task LocalRun_DiagnosticOfEachOrigin_ReachesItsReadersOnce()
    {
        await _trainers.LineAsync(line => line == "ready");
        foreach (string job in JobNames)
        {
            string[] parties = [.. DoubtfulStudy.Sites.Select(site => $"--party={site}={DataOf(job, site)}")];
            var text = Demofl.RunAsync($"run local/{job}.yaml --folder runs/text-{job}", parties);
            Take("text", $"{await text.SucceededAsync()}\n{(await text).Error}");
            TakeReport($"runs/text-{job}");

            var json = Demofl.RunAsync($"run local/{job}.yaml --folder runs/json-{job} --json --diagnostics json", parties);
            Take("json", (await json.SucceededAsync()).Split('\n').SelectMany(line => EventDiagnostics.Of(RunLine.Parse(line)!)));
            TakeRecords((await json).Error);

            var running = Sdk.Federation.RunAsync(
                DoubtfulStudy.Sites.Select(site => PartyOf(job, site)),
                new() { File = $"local/{job}.yaml" },
                new() { Folder = $"runs/csharp-{job}" }
            );
            Take("C#", (await running.WaitAsync(Started.Patience)).Diagnostics);
        }

        Take("Python", await Interpreter.RunAsync(Script, "local").SucceededAsync());

        AssertArrivals(Locally);
        AssertOnlyTheAnalystsAreStored("runs");
    }

    [PythonFact("numpy", "grpc", NeedsLinux = true)]
    public async Task Service_DiagnosticOfEachOrigin_ReachesItsReadersOnceAndAnOwnersNeverTheServer()
    {
        await using var service = new WatchedService();
        await _trainers.LineAsync(line => line == "ready");
        await service.StartNodesAsync();

        // The analyst tries to silence the owners. JSON has ignored diagnostics too, so this hides no leak.
        string ignored = string.Join(',', OfOwners.Select(origin => origin.Code.Name));
        foreach (var (index, job) in JobNames.Index())
        {
            var json = service.SubmitAsync($"service/{job}.yaml --json --diagnostics json --ignore-warning {ignored}");
            Take("json", ListIn(await json.SucceededAsync()));
            TakeRecords((await json).Error);
            TakeReport($"hub/jobs/{index + 1:0000}");
            TakeConsole(await service.ConsoleAsync(index + 1));
        }

        // A node warns again in each further job.
        Take("page", ListIn(await service.PageAsync("north")).Warnings());
        Take("node", service.OutputOf("north"));

        var client = new Sdk.FederationClient(new() { Server = service.Address, TokenFile = WatchedService.TokenFile });
        foreach (string job in JobNames)
        {
            var text = service.SubmitAsync($"service/{job}.yaml");
            Take("text", $"{await text.SucceededAsync()}\n{(await text).Error}");

            var progress = new Watcher(line => Take("C#", line));
            int number = await client.SubmitAsync(new() { File = $"service/{job}.yaml" }, progress: progress);
            await client.FollowAsync(number, progress).WaitAsync(Started.Patience);
        }

        Take("Python", await Interpreter.RunAsync(Script, "service", service.Address).SucceededAsync());
        AssertArrivals(OnAService);
        Assert.DoesNotContain(TableCodes.TotalsSkipped.Name, service.OutputOf("east"), StringComparison.Ordinal);

        // A refusal is meant for the server, and shows that the recording would reveal a node's text.
        await service.SubmitAsync("service/study.yaml --set dataset=other");
        Assert.Contains("it has no dataset 'other'", service.Received, StringComparison.Ordinal);
        AssertNoOwners("The server's output", await service.StopAsync());
        AssertNoOwners("The nodes' traffic", service.Received);
        AssertOnlyTheAnalystsAreStored("hub");
    }

    private static string DataOf(string job, string site) =>
        job == "study" ? $"{site}.csv" : $"trainer:unix:{CommandContext.Current.PathOf(site)}.sock";

    private static Sdk.Party PartyOf(string job, string site) =>
        job == "study" ? Sdk.Party.FromTable(site, $"{site}.csv") : new Sdk.Party(site, (_, _) => new(1, 0));

    private static Diagnostic[] ListIn(string json) => DiagnosticJson.ListIn(JsonNode.Parse(json));

    private static void AssertOnlyTheAnalystsAreStored(string folder)
    {
        var files = Directory
            .GetFiles(CommandContext.Current.PathOf(folder), "*", SearchOption.AllDirectories)
            .ToDictionary(path => path, path => Encoding.Latin1.GetString(File.ReadAllBytes(path)));
        Assert.Contains(files.Values, content => content.Contains(TrainingCodes.ModelUnchanged.Name, StringComparison.Ordinal));
        foreach (var (path, content) in files)
        {
            AssertNoOwners(path, content);
        }
    }

    private static void AssertNoOwners(string place, string content)
    {
        foreach (string part in OfOwners.SelectMany(origin => new[] { origin.Code.Name, origin.Phrase }))
        {
            Assert.False(content.Contains(part, StringComparison.Ordinal), $"{place} has '{part}'.");
        }
    }

    private void AssertArrivals(string expected)
    {
        string heading = expected.Split('\n')[0];
        string[] readers = heading.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..];
        string actual = string.Join('\n', Origins.Select(RowOf).Prepend(heading));
        Assert.True(expected == actual, $"The arrivals are:\n{actual}\n\n{string.Join('\n', _arrivals)}");

        string RowOf(Origin origin)
        {
            var counts = readers.Select(reader => _arrivals.Count(arrival => arrival.Reader == reader && origin.IsIn(arrival.Line)));
            return origin.Name.PadRight(10) + string.Concat(counts.Select(count => $"{count}".PadRight(9))).TrimEnd();
        }
    }

    private void WriteJobs(string place, string training)
    {
        Directory.CreateDirectory(_folder[place]);
        _folder.Write($"{place}/study.yaml", DoubtfulStudy.Job);
        _folder.Write($"{place}/schema.json", "{}");
        _folder.Write($"{place}/training.yaml", training);
    }

    private void Take(string reader, string text) => _arrivals.AddRange(text.Split('\n').Select(line => (reader, line)));

    private void Take(string reader, IEnumerable<Diagnostic> diagnostics) => Take(reader, string.Join('\n', diagnostics));

    private void TakeRecords(string error) => Take("records", error.Split('\n').Select(DiagnosticLine.Parse).OfType<Diagnostic>());

    /// <summary>The console shows a result's page, and above it the diagnostics that the page lacks.</summary>
    private void TakeConsole(string json)
    {
        string page = (string?)JsonNode.Parse(json)!["page"] ?? "";
        Take("console", ListIn(json));
        Take("console", WebUtility.HtmlDecode(Regex.Replace(page, "<[^>]*>", "")));
    }

    private void TakeReport(string folder)
    {
        string[] paths = [_folder[folder, "report.json"], _folder[folder, "result.json"]];
        Take("report", paths.Where(File.Exists).SelectMany(path => ListIn(File.ReadAllText(path))));
    }

    private sealed record Origin(string Name, DiagnosticCode Code, string Phrase)
    {
        /// <summary>A line with the text but another code, or none, fails the test.</summary>
        public bool IsIn(string line)
        {
            bool hasText = line.Contains(Phrase, StringComparison.Ordinal);
            Assert.True(!hasText || line.EndsWith($"[{Code.Name}]", StringComparison.Ordinal), line);
            return hasText;
        }
    }

    private sealed class Watcher(Action<string> take) : IProgress<Sdk.FederationProgress>
    {
        public void Report(Sdk.FederationProgress value) => take(value.ToString());
    }
}
