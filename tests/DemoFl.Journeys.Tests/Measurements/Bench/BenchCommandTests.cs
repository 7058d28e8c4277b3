using System.Text.Json;
using DemoFl.Measurements.Bench;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class BenchCommandTests : FolderTests
{
    private static readonly string[] PrivacyRows = ["privacy-synthetic-nobody", "privacy-synthetic-leaders", "privacy-synthetic-holders"];

    [Fact]
    public async Task RunAsync_QuickAndTwice_KeepsTheRowsOfBothAndChecksNoBudget()
    {
        Assert.Equal(0, await BenchCommand.RunAsync(["--quick", "--only", "privacy", "--runs", "2", "--json", Folder["rows.json"]]));

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Folder["rows.json"]));
        var rows = json.RootElement.GetProperty("rows").EnumerateArray().ToList();

        // The other rows need a data set.
        Assert.Equal([.. PrivacyRows, .. PrivacyRows], rows.Select(Name).Where(PrivacyRows.Contains));
        Assert.All(rows, row => Assert.Equal(JsonValueKind.Null, row.GetProperty("ok").ValueKind));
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
