using System.Text.Json.Nodes;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>A federation that has grown trees, each party a process on this machine.</summary>
/// <param name="Seconds">Duration without a roll call and the first round of counts, in which parties load their files.</param>
/// <param name="Sent">Total sent by all nodes, in MB.</param>
/// <param name="Model">The file.</param>
internal sealed record TreeProcesses(double Seconds, double Sent, string Model)
{
    /// <summary>Runs it to its end.</summary>
    /// <param name="folder">Has <c>schema.json</c>.</param>
    /// <param name="owners">The data set of each party.</param>
    /// <param name="task">The task that the owners allow.</param>
    /// <param name="settings">Further job settings.</param>
    public static async Task<TreeProcesses> RunAsync(
        string folder,
        IReadOnlyList<string> owners,
        string task,
        IReadOnlyList<string> settings
    )
    {
        Task[] nodes = [];
        string run = Path.Combine(folder, $"run-{Guid.NewGuid():N}");
        var measured = new TreeProcesses(0, 0, Path.Combine(run, "model.json"));
        string[] all =
        [
            "task=trees",
            $"schema={Path.Combine(folder, "schema.json")}",
            $"parties={owners.Count}",
            "election-window=0ms",
            "upload-deadline=10m",
            .. settings,
        ];
        await Demofl.RunAsync(
            ["server", "--json", "--port", "0", "--folder", run, .. all.SelectMany(s => new[] { "--set", s })],
            Told,
            CancellationToken.None
        );
        await Task.WhenAll(nodes);
        return measured;

        Task RunNodeAsync(string address, string owner, int party)
        {
            string[] identity = ["--name", $"party-{party}", "--keys", Path.Combine(run, "keys")];
            string[] policy = ["--allow", task, "--no-book", "--allow-plain", "--no-log"];
            string[] arguments = ["node", "--server", address, .. identity, "--data", owner, .. policy];
            return Demofl.RunAsync(arguments, _ => Task.CompletedTask, CancellationToken.None);
        }

        Task Told(string line)
        {
            var happened = JsonNode.Parse(line)!;
            if ((string?)happened["event"] == "listening")
            {
                string address = (string)happened["address"]!;
                nodes = [.. owners.Select((owner, party) => RunNodeAsync(address, owner, party))];
            }
            else if ((string?)happened["event"] == "round")
            {
                bool isFirst = (ulong)happened["round"]! <= (task == DemoFl.Trees.VerifiedTreeRun.Subject ? 2UL : 1);
                measured = measured with
                {
                    Seconds = measured.Seconds + (isFirst ? 0 : (double)happened["seconds"]!),
                    Sent = measured.Sent + (isFirst ? 0 : (double)happened["bytesUp"]! / 1e6),
                };
            }

            return Task.CompletedTask;
        }
    }

    /// <summary>The tables <c>0.csv</c> and on in a folder.</summary>
    public static string[] TablesOf(string folder, int owners) =>
        [.. Enumerable.Range(0, owners).Select(owner => $"csv:{Path.Combine(folder, $"{owner}.csv")}")];
}
