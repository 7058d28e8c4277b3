using System.CommandLine;
using DemoFl.Cli.Help;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>The commands' <c>--json</c> output has the fields, their order and their types that the files in Commands record.</summary>
public sealed class GoldenCommandTests
{
    /// <summary>
    /// These download a dataset, compute for many seconds or depend on the machine or on timing. The commands of site functions need
    /// approving owners, and the tests in Drivers compare their whole output. Those of projects need such owners too.
    /// </summary>
    private static readonly string[] Unscripted =
    [
        "demofl data get",
        "demofl demo",
        "demofl doctor",
        "demofl drive",
        "demofl job call",
        "demofl job close",
        "demofl job resume",
        "demofl job stop",
        "demofl market demo",
        "demofl node project",
        "demofl project list",
        "demofl project propose",
        "demofl project show",
    ];

    private static string[] Scripts => Directory.GetFiles(GoldenFile.PathOf("Commands"));

    [Slow]
    [LinuxFact]
    public async Task Script_Run_MatchesItsFile() =>
        await Assert.AllAsync(Scripts.Order(), async path =>
            GoldenFile.Verify($"Commands/{Path.GetFileName(path)}", await CommandScript.RunAsync(File.ReadAllLines(path)))
        );

    [Fact]
    public void Commands_All_AreInAScript()
    {
        var scripted = Scripts
            .SelectMany(File.ReadLines)
            .Where(CommandScript.IsCommand)
            .Select(line => HelpText.Name(CommandLine.Parse(CommandScript.ArgumentsOf(line)).CommandResult.Command));
        string[] all = [.. Below(CommandLine.Parse([]).RootCommandResult.Command).Where(c => c.Action is not null).Select(HelpText.Name)];
        Assert.Equal(Unscripted, all.Except(scripted).Order());
    }

    private static IEnumerable<Command> Below(Command command) => command.Subcommands.SelectMany(c => Below(c).Prepend(c));
}
