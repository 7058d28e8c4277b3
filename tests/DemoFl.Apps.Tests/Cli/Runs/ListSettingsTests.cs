using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Runs;

/// <summary>The published job reference and JSON schema match the command's output.</summary>
public sealed class ListSettingsTests
{
    [Theory]
    [InlineData("schema", "job.schema.json")]
    [InlineData("markdown", "reference/job-keys.md")]
    public async Task ListSettings_PublishedFile_IsUpToDate(string format, string file) =>
        GeneratedPage.Verify(file, (await RunCommand.Create().RunAsync("--list-settings", "--format", format)).Output);

    [Fact]
    public async Task ListSettings_Json_IsTheSchema() =>
        Assert.Equal(JobReference.Schema, (await RunCommand.Create().RunAsync("--list-settings", "--json")).Output);

    [Fact]
    public async Task ListSettings_WithoutFormat_IsALineAKey() =>
        Assert.Equal(JobReference.Text, (await RunCommand.Create().RunAsync("--list-settings")).Output);

    [Fact]
    public async Task Run_FormatWithoutListSettings_IsRefused() =>
        await RunCommand.Create().RefusesAsync(["--format", "schema"], ExitCode.Usage, "--format", "--list-settings");
}
