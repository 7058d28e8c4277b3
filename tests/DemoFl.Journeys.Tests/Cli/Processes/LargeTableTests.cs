using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>A node with a heap of 64 MiB, whose table takes more than that in every form.</summary>
[Slow]
public sealed class LargeTableTests : FolderTests
{
    private const int Columns = 40;
    private const string Calm = "--set heartbeat=10s --set election-window=0s --set parties=3";

    private static readonly Dictionary<string, string> LittleMemory = new() { ["DOTNET_GCHeapHardLimit"] = "4000000" };

    [Fact]
    public async Task Node_TableExceedsItsMemory_RefusesWithTheCauseAndTrainsOnASmallerOne()
    {
        string small = WriteTable("small.csv", rows: 200);
        string large = WriteTable("large.csv", rows: 500_000);
        string schema = Folder["schema.json"];
        await Demofl.RunAsync("data describe --target y --out", schema, small).SucceededAsync();
        string token = Bad.Secret(Folder, new string('t', 40));
        using var server = Demofl.Start("server --service --json --port 0 --admin-token-file", token, "--folder", Folder["hub"]);
        string address = (await server.EventAsync("listening")).Text("address");
        string[] access = ["--server", address, "--token-file", token];
        string node = $"node --server {address} --stay --train-unasked --name";
        using var north = Demofl.Start($"{node} north --keys", Folder["north"], "--data", WriteTable("north.csv", rows: 200));
        using var east = Demofl.Start($"{node} east --keys", Folder["east"], "--data", WriteTable("east.csv", rows: 200));
        using var south = Demofl.StartProcess(LittleMemory, $"{node} south --keys", Folder["south"], "--data", large);

        await Demofl
            .RunAsync($"job submit {Calm} --set model=linear --set rounds=1", [$"--set=schema={schema}", .. access])
            .SucceededAsync();
        using var log = Demofl.Start("job logs 1", access);
        await log.LineAsync(line => line.Contains("its dataset is too large for its memory", StringComparison.Ordinal));
        await south.ErrorLineAsync(line => line.Contains("does not fit into the 67.1 MB of memory", StringComparison.Ordinal));

        File.Move(small, large, overwrite: true);
        File.SetLastWriteTimeUtc(large, DateTime.UtcNow);
        await log.EndAsync().SucceededAsync();
    }

    private string WriteTable(string name, int rows)
    {
        var random = new Random(name[0]);
        string[] lines = [.. Enumerable.Range(0, 200).Select(_ => DrawRow())];
        string header = string.Join(',', Enumerable.Range(1, Columns).Select(column => $"x{column}").Append("y"));
        File.WriteAllLines(Folder[name], Enumerable.Range(0, rows).Select(row => lines[row % lines.Length]).Prepend(header));
        return Folder[name];

        string DrawRow() => string.Join(',', Enumerable.Range(0, Columns).Select(_ => random.Next(20, 50)).Append(random.Next(2)));
    }
}
