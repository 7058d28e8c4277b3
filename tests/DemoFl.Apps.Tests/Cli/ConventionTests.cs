using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using DemoFl.Cli.Help;

namespace DemoFl.Cli.Tests;

/// <summary>Conventions that hold for every command of the parser.</summary>
public sealed class ConventionTests : FolderTests
{
    private static Command Root => CommandLine.Parse([]).RootCommandResult.Command;

    [Fact]
    public void Commands_All_HaveJson()
    {
        var commands = Below(Root).Where(c => c.Action is not null);
        Assert.Empty(commands.Where(c => c.Options.All(o => o.Name != "--json")).Select(HelpText.Name));
    }

    [Fact]
    public void Options_All_HaveADescriptionAndAnUpperCasePlaceholder() => Assert.All(Below(Root).SelectMany(HelpText.Options), option =>
        {
            Assert.Matches(@"^--[a-z-]+( [A-Z=,:\[\]]+(\|[a-z]+)?)?$", option.Label);
            Assert.Matches(@"^\S.+\.$", option.Text);
        });

    [Theory]
    [InlineData("stats regression --schema s.json --family poisson --log debug")]
    [InlineData("stats regression --schema s.json --family Poisson --log Debug")]
    public void Parse_EnumValue_AcceptsBothSpellings(string line) => Assert.Empty(CommandLine.Parse(line.Split(' ')).Errors);

    [Fact]
    public async Task Help_TopLevel_SaysWhereToBeginAndListsEveryCommandOnce()
    {
        var (_, output, _) = await ConsoleRun.InvokeAsync("--help-all");
        Assert.Contains("Start here:\n  demofl demo ", output, StringComparison.Ordinal);
        Assert.All(Root.Subcommands, c => Assert.Single(output.Split('\n'), l => l.StartsWith($"  {c.Name} ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "kit", "keys")]
    [InlineData("", "job", "stats")]
    [InlineData("node", "--config", "--token")]
    [InlineData("node", "log", "approve")]
    [InlineData("job show", "--profile", "--tls-key")]
    [InlineData("job submit", "--sample-data", "--sandbox-device")]
    [InlineData("stats cox", "--formula", "--tokens")]
    public async Task Help_OtherWay_IsOnlyNamedUntilHelpAll(string command, string common, string other)
    {
        string[] words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var (_, brief, _) = await ConsoleRun.InvokeAsync([.. words, "--help"]);
        var (exitCode, full, _) = await ConsoleRun.InvokeAsync([.. words, "--help-all"]);

        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Contains($"\n  {common} ", brief, StringComparison.Ordinal);
        Assert.DoesNotContain($"\n  {other} ", brief, StringComparison.Ordinal);
        Assert.Matches($"(?s)Also explain.* {other}[,.]", brief);
        Assert.Contains($"\n  {other} ", full, StringComparison.Ordinal);
    }

    [Fact]
    public void ShortHelp_OmittedNames_ExistAndAreOptional() => Assert.All(ShortHelp.Omitted, entry =>
        {
            var command = Below(Root).Append(Root).Single(c => HelpText.Name(c) == entry.Key);
            var options = command.Action is null ? command.Subcommands.SelectMany(c => c.Options) : command.Options;
            var parts = options.Where(option => !option.Required).Concat<Symbol>(command.Subcommands);
            Assert.Empty(entry.Value.Split(' ').Except(parts.Select(part => part.Name)));
        });

    [Fact]
    public async Task Health_JsonWithoutServer_IsUnhealthy()
    {
        // Bound but not listening, so the connection is refused.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var (exitCode, output, _) = await ConsoleRun.InvokeAsync("health", "--server", $"http://{socket.LocalEndPoint}", "--json");
        Assert.Equal((ExitCode.Failed, false), (exitCode, (bool)JsonNode.Parse(output)!["healthy"]!));
    }

    [Fact]
    public async Task KeysInstall_Json_ListsTheFiles()
    {
        await KeysCommand.Create().RunAsync("node", "--name", "alice", "--out", Folder["a"]);
        var facts = await KeysCommand.Create().FactsAsync("install", "--name", "alice", "--from", Folder["a"], "--out", Folder["b"]);
        Assert.Equal("""{"event":"copied","files":["alice.key"]}""", facts.ToJsonString());
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("--data generated", false)]
    [InlineData("--trainer unix:trainer.sock", false)]
    public void Node_WithoutData_IsRefused(string line, bool isRefused)
    {
        var data = new OwnData();
        var command = new Command("node");
        data.AddTo(command);
        Assert.Equal(isRefused, Record.Exception(() => data.RequireGiven(command.Parse(line))) is CliException);
    }

    private static IEnumerable<Command> Below(Command command) => command.Subcommands.SelectMany(c => Below(c).Prepend(c));
}
