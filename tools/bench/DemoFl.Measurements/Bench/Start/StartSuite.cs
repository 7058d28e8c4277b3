using System.Diagnostics;
using System.Text.Json.Nodes;

namespace DemoFl.Measurements.Bench.Start;

/// <summary>Start-up time and memory of a node process, with the FedAvg paper's CNN and almost no data.</summary>
internal sealed class StartSuite : ISuite
{
    private const double MostMebibytes = 80;

    public string Name => "start";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int starts = isQuick ? 1 : 11;
        var folder = Directory.CreateTempSubdirectory("demofl-start-");
        List<Process> running = [];
        try
        {
            // The job waits for more parties than will join, so no round starts.
            var server = Start(
                "server",
                "--json",
                "--port",
                "0",
                "--folder",
                Path.Combine(folder.FullName, "run"),
                "--set",
                "model=cnn",
                "--set",
                "data=generated:train=60,test=10",
                "--set",
                $"parties={starts + 3}"
            );
            string address = (string)(await EventAsync(server, line => (string?)line["event"] == "listening"))["address"]!;
            List<double> milliseconds = [],
                mebibytes = [];
            for (int i = 1; i <= starts; i++)
            {
                long begin = Stopwatch.GetTimestamp();
                var node = Start(
                    "node",
                    "--server",
                    address,
                    "--name",
                    $"node-{i}",
                    "--keys",
                    Path.Combine(folder.FullName, "keys"),
                    "--data",
                    "generated:train=10,test=10"
                );
                await EventAsync(server, line => (int?)line["present"] == i);
                milliseconds.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
                node.Refresh();
                mebibytes.Add(node.WorkingSet64 / (double)(1 << 20));
            }

            return [Row.Figure("node-start", "ms", milliseconds), Row.AtMost("node-resident", "MiB", MostMebibytes, mebibytes)];
        }
        finally
        {
            running.ForEach(End);
            folder.Delete(recursive: true);
        }

        Process Start(params string[] arguments)
        {
            running.Add(Demofl.Start(arguments, out _));
            return running[^1];
        }
    }

    private static async Task<JsonNode> EventAsync(Process server, Predicate<JsonNode> isMeant)
    {
        while (await server.StandardOutput.ReadLineAsync() is { } line)
        {
            if (JsonNode.Parse(line) is { } happened && isMeant(happened))
                return happened;
        }

        throw new IOException($"The server ended with code {server.ExitCode}.");
    }

    private static void End(Process process)
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }
}
