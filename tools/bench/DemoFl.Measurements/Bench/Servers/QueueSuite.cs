using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace DemoFl.Measurements.Bench.Servers;

/// <summary>
/// 300 tiny jobs, alternately a training round and a histogram, on three servers that keep ten and three nodes that stay. Compares the
/// peak use of resources in the last third of the jobs with the middle third.
/// </summary>
internal sealed class QueueSuite : ISuite
{
    private const string Schema = """{"fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}], "target": "y"}""";

    private static readonly int[] Three = [0, 1, 2];

    public string Name => "queue";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        string folder = Directory.CreateTempSubdirectory("demofl-queue-").FullName;
        var processes = new List<Process>();
        try
        {
            string[] access = await StartAsync(folder, processes);
            string[] histogram = ["stats", "histogram", "--column", "x", .. access];
            string[] training = ["job", "submit", $"{folder}/job.yaml", "--wait", .. access];
            var seconds = new List<double>();
            var samples = new List<Usage[]>();
            for (int jobs = 2; jobs <= (isQuick ? 6 : 300); jobs += 2)
            {
                await InvokeAsync(training);
                await InvokeAsync([.. histogram, "--set", "election-window=0s"]);
                samples.Add([.. UsageOf("server", processes[..3], folder), .. UsageOf("node", processes[3..], folder)]);
                if (jobs % 20 == 0)
                {
                    await Console.Error.WriteLineAsync(
                        $"{jobs} jobs: {string.Join(", ", samples[^1].Select(u => $"{u.Name} {u.Value:0.#}"))}"
                    );
                }
            }

            while (seconds.Count < (isQuick ? 1 : 5))
            {
                var watch = Stopwatch.StartNew();
                await Demofl.RunAsync(histogram, _ => Task.CompletedTask, default);
                seconds.Add(watch.Elapsed.TotalSeconds);
            }

            var thirds = samples.Chunk(samples.Count / 3).ToArray();
            double[] Peak(int third, int kind) => [thirds[third].Max(sample => sample[kind].Value)];

            List<Row> rows = [];
            foreach (var (kind, usage) in samples[0].Index())
            {
                // A node's record of what it has sent grows by design.
                Budget? budget = usage.Name == "node disk" ? null : Budget.AtMost(1.15);
                rows.Add(Row.Compare(usage.Name, usage.Unit, Peak(2, kind), Peak(1, kind), budget));
            }

            rows.Add(Row.Figure("a query, from the command's start to its exit", "s", seconds));
            return rows;
        }
        finally
        {
            foreach (var process in processes)
            {
                process.Kill();
                await process.WaitForExitAsync();
                process.Dispose();
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Starts the servers and then the nodes, and returns a client's options.</summary>
    private static async Task<string[]> StartAsync(string folder, List<Process> processes)
    {
        int[] ports = FreePorts(6);
        string servers = string.Join(',', Three.Select(i => $"http://127.0.0.1:{ports[i]}"));
        Identity.AdminToken.LoadOrCreate($"{folder}/token");
        await File.WriteAllTextAsync($"{folder}/schema.json", Schema);
        await File.WriteAllLinesAsync(
            $"{folder}/job.yaml",
            [$"schema: '{folder}/schema.json'", "model: linear", "solver: sgd", "parties: 3", "rounds: 1", "election-window: 0s"]
        );
        await InvokeAsync("keys", "ca", "--name", "bench", "--out", $"{folder}/ca");
        foreach (int i in Three)
        {
            await InvokeAsync(
                "keys",
                "server",
                "--name",
                $"s{i}",
                "--host",
                "localhost",
                "--ca",
                $"{folder}/ca",
                "--out",
                $"{folder}/k{i}"
            );
            await File.WriteAllLinesAsync($"{folder}/{i}.csv", Enumerable.Range(i, 100).Select(x => $"{x},{x % 7}").Prepend("x,y"));
        }

        var peers = Three.Select(i => $"{folder}/k{i}/s{i}.pub=https://127.0.0.1:{ports[3 + i]}");
        await InvokeAsync(["keys", "peers", "--run", "bench", "--out", $"{folder}/peers.yaml", .. peers]);
        foreach (int i in Three)
        {
            string[] cluster =
            [
                "--cluster",
                $"{folder}/peers.yaml",
                "--key",
                $"{folder}/k{i}/s{i}.key",
                "--admin-token-file",
                $"{folder}/token",
            ];
            await Start([
                "server",
                "--service",
                "--keep-jobs",
                "10",
                "--port",
                $"{ports[i]}",
                "--folder",
                $"{folder}/server{i}",
                .. cluster,
            ]);
        }

        foreach (int i in Three)
        {
            string[] own = ["--name", $"n{i}", "--keys", $"{folder}/node{i}", "--data", $"{folder}/{i}.csv"];
            _ = Start(["node", "--stay", "--train-unasked", "--allow", "histogram", "--server", servers, .. own]);
        }

        return ["--server", servers, "--token-file", $"{folder}/token"];

        // Completes at the first line of output.
        Task Start(string[] arguments)
        {
            var spoke = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            processes.Add(Demofl.Start([.. arguments, "--exit-with-input"], out _));
            processes[^1].OutputDataReceived += (_, _) => spoke.TrySetResult();
            processes[^1].BeginOutputReadLine();
            return spoke.Task;
        }
    }

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }

    /// <summary>The highest figures among processes of one kind.</summary>
    private static Usage[] UsageOf(string kind, List<Process> processes, string folder)
    {
        processes.ForEach(process => process.Refresh());
        return
        [
            new($"{kind} memory", "MB", processes.Max(p => p.WorkingSet64) / 1e6),
            new($"{kind} descriptors", "", processes.Max(p => p.HandleCount)),
            new($"{kind} disk", "MB", Three.Max(i => BytesIn($"{folder}/{kind}{i}")) / 1e6),
        ];
    }

    private static long BytesIn(string folder) =>
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);

    /// <summary>Runs a command in this process, since starting one would take longer than the job.</summary>
    private static async Task InvokeAsync(params string[] arguments)
    {
        using var said = new StringWriter();
        if (
            await Cli
                .CommandLine.Parse(arguments)
                .InvokeAsync(
                    new()
                    {
                        Output = said,
                        Error = said,
                        ProcessTerminationTimeout = null,
                    }
                ) != 0
        )
        {
            throw new MeasurementException($"demofl {arguments[0]} {arguments[1]} failed: {said}");
        }
    }

    private sealed record Usage(string Name, string Unit, double Value);
}
