using System.Text.Json;
using DemoFl.Measurements.Bench;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class ScaleSuiteTests : FolderTests
{
    [LinuxFact]
    public async Task Main_QuickScale_RunsEveryFederationToItsEnd()
    {
        Assert.Equal(0, await BenchCommand.RunAsync(["--quick", "--only", "scale", "--json", Folder["rows.json"]]));

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        var rows = json.RootElement.GetProperty("rows").EnumerateArray().ToDictionary(row => row.GetProperty("name").GetString()!);
        Assert.Equal(9, rows.Count);
        Assert.All(rows.Values, row => Assert.Equal(JsonValueKind.Null, row.GetProperty("ok").ValueKind));

        // Bytes grow linearly with the number of parties.
        Assert.InRange(rows["setup-growth-nodes-bytes"].GetProperty("ours").GetDouble(), 0.99, 1);
    }

    [LinuxFact]
    public async Task Main_QuickHeartbeats_TimesAnswersAmongPartiesThatSend()
    {
        Assert.Equal(0, await BenchCommand.RunAsync(["--quick", "--only", "heartbeats", "--json", Folder["rows.json"]]));

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        var rows = json.RootElement.GetProperty("rows").EnumerateArray().ToArray();
        Assert.Equal(["heartbeat-p99", "heartbeat-p99-nice"], rows.Select(row => row.GetProperty("name").GetString()));
        Assert.All(rows, row => Assert.InRange(row.GetProperty("ours").GetDouble(), double.Epsilon, Timeouts.Hang.TotalMilliseconds));
    }

    [LinuxFact]
    public async Task Main_QuickIdle_MeasuresTwoFederations()
    {
        Assert.Equal(0, await BenchCommand.RunAsync(["--quick", "--only", "idle", "--json", Folder["rows.json"]]));

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        Assert.Equal(
            ["idle-20-join", "idle-20-memory", "idle-20-cpu", "idle-50-join", "idle-50-memory", "idle-50-cpu"],
            json.RootElement.GetProperty("rows").EnumerateArray().Select(row => row.GetProperty("name").GetString())
        );
    }
}
