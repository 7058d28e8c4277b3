using DemoFl.Cli;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Hosting.Tests.Kits;

/// <summary>Tests with a configuration folder of their own.</summary>
public abstract class ConfiguredTests : FolderTests
{
    protected ConfiguredTests()
    {
        CommandSetting.Set("XDG_CONFIG_HOME", Folder["config"]);
        CommandSetting.Set(ProfileOption.Variable, null);
    }

    private protected static System.CommandLine.ParseResult Parse(params string[] args)
    {
        var parsed = CommandLine.RootFor(args).Read(args);
        Assert.Empty(parsed.Errors);
        return parsed;
    }

    private protected static async Task<JsonObject> RunAsync(params string[] args)
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync([.. args, "--json"]);
        Assert.True(exitCode == ExitCode.Success, error + output);
        return JsonNode.Parse(output)!.AsObject();
    }

    /// <summary>Expects a message of the error table, and no change to any file.</summary>
    private protected async Task RefusesAsync(string message, params string[] args)
    {
        var before = Snapshot();
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(args);
        ErrorTable.AssertSays(message, exitCode, error);
        Assert.Equal(before, Snapshot());

        string[] Snapshot() => [.. Folder.Files.Select(file => $"{file} {File.ReadAllText(Folder[file])}")];
    }
}
