using System.Text.Json;
using DemoFl.Measurements.Bench;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class BenchCommandTests : FolderTests
{
    private static readonly Dictionary<string, string[]> RowsOfSuites = new()
    {
        ["sharing"] = ["party-encode-mask", "leader-masks", "coordinator-sum", "decode", "seal-open"],
        ["learner"] = ["matmul", "cnn-step", "cnn-step-cores"],
        ["rounds"] =
        [
            "round-5",
            "round-5-least",
            "round-5-cpu",
            "security-cpu",
            "security-cpu-least",
            "party-upload",
            "party-upload-16-bits",
            "server-traffic",
        ],
        ["small-rounds"] = ["round-10", "round-10-least", "round-10-plain"],
        ["exact-rounds"] = ["exact-upload-adapter"],
        ["checksum"] = ["checksum-3", "checksum-10", "checksum-3-ring-64"],
        ["start"] = ["node-start", "node-resident"],
        ["statistics"] = ["statistics", "statistics-cpu"],
        ["relay"] = ["relay-forwarding", "relay-tcp", "relay-stalled-memory"],
        ["grpc"] =
        [
            "frames-upload",
            "frames-upload-cpu",
            "frames-download",
            "frames-download-cpu",
            "grpc-upload",
            "grpc-upload-cpu",
            "grpc-download",
            "grpc-download-cpu",
            "grpc-duplex",
            "grpc-duplex-cpu",
            "grpc-unary",
            "grpc-unary-cpu",
        ],
    };

    /// <summary>The sample has one suite that measures in this process, and one that starts a federation in another.</summary>
    public static TheoryData<string> Suites =>
        [.. RowsOfSuites.Keys.Where(suite => Effort.IsExhaustive || suite is "sharing" or "rounds")];

    /// <summary>Each suite reports its rows. CPU times are too short here to be meaningful.</summary>
    [Theory]
    [MemberData(nameof(Suites))]
    public async Task RunAsync_Quick_MeasuresAllOfASuiteAndChecksNoBudget(string suite)
    {
        Assert.Equal(0, await BenchCommand.RunAsync(["--quick", "--only", suite, "--json", Folder["rows.json"]]));

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        var rows = json.RootElement.GetProperty("rows").EnumerateArray().ToList();

        // These rows need optional Python packages.
        Assert.Equal(RowsOfSuites[suite], rows.Select(Name).Except(["cnn-pytorch", "statistics-pandas", "statistics-pandas-cpu"]));

        // A quick run's CPU time can be zero, and the difference of two can be negative.
        Assert.All(rows.Where(row => !Name(row).Contains("-cpu", StringComparison.Ordinal)), row =>
            Assert.True(row.GetProperty("ratio").GetDouble() > 0)
        );
        Assert.All(rows, row => Assert.Equal(JsonValueKind.Null, row.GetProperty("ok").ValueKind));
    }

    [Fact]
    public async Task RunAsync_TwoSuitesTwice_KeepsTheRowsOfAll()
    {
        Assert.Equal(
            0,
            await BenchCommand.RunAsync(["--quick", "--only", "sharing", "keys", "--runs", "2", "--json", Folder["rows.json"]])
        );

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        Assert.Equal(
            ["decode", "keys-cpu", "decode", "keys-cpu"],
            json.RootElement.GetProperty("rows").EnumerateArray().Select(Name).Where(name => name is "decode" or "keys-cpu")
        );
    }

    [Theory]
    [InlineData("--runs=0")]
    [InlineData("--slow")]
    [InlineData("--json")]
    public async Task RunAsync_UnusableArgument_IsRefused(string argument) => Assert.Equal(2, await BenchCommand.RunAsync([argument]));

    [Fact]
    public async Task RunAsync_UnknownSuite_IsRefused() => Assert.Equal(2, await BenchCommand.RunAsync(["--quick", "--only", "nothing"]));

    private static string Name(JsonElement row) => row.GetProperty("name").GetString()!;
}
