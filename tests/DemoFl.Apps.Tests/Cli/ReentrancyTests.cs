using System.CommandLine;
using System.Text.RegularExpressions;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Help;

namespace DemoFl.Cli.Tests;

/// <summary>Each invocation has its own streams, environment, working folder and options.</summary>
public sealed class ReentrancyTests : FolderTests
{
    [Fact]
    public async Task Invoke_SameRelativePathsSideBySide_EachKeepsItsFolderEnvironmentAndOutput()
    {
        string[] names = [.. Enumerable.Range(0, 8).Select(i => $"site{i}")];

        string[] outputs = await Task.WhenAll(names.Select(name => Task.Run(() => WorkAsync(name))));

        foreach (var (name, output) in names.Zip(outputs))
        {
            Assert.Equal([name], Regex.Matches(output, @"site\d").Select(match => match.Value).Distinct());
            Assert.Equal([$"{name}.key", $"{name}.pub"], Directory.GetFiles(Folder[name, "keys"]).Select(Path.GetFileName).Order());
            string profile = File.ReadAllText(Folder[name, "config", "demofl", "profiles", "own.yaml"]);
            Assert.Contains(Folder[name, "own.token"], profile, StringComparison.Ordinal);
        }

        async Task<string> WorkAsync(string name)
        {
            CommandSetting.WorkIn(Directory.CreateDirectory(Folder[name]).FullName);
            CommandSetting.Set("XDG_CONFIG_HOME", Folder[name, "config"]);
            await Demofl.RunAsync($"keys node --name {name} --out keys").SucceededAsync();
            await Demofl.RunAsync($"profile set own --server https://{name}.example --token-file own.token").SucceededAsync();
            return await Demofl.RunAsync("profile list").SucceededAsync();
        }
    }

    [Fact]
    public async Task Server_Interrupted_StopsAloneAndLogsToItsOwnStream()
    {
        using var first = Demofl.Start("server --json --port 0 --log debug", ["--folder", Folder["first"], .. Small.Job()]);
        using var second = Demofl.Start("server --json --port 0 --log none", ["--folder", Folder["second"], .. Small.Job()]);
        string address = (await first.EventAsync("listening")).Text("address");
        string other = (await second.EventAsync("listening")).Text("address");
        using var node = Small.Node(Folder, address, "alice");
        await first.ErrorLineAsync(LineFormatter.IsLog);

        first.Dispose();

        Assert.Equal(ExitCode.Interrupted, (await first.EndAsync()).ExitCode);
        Assert.Equal("yes", await Demofl.RunAsync("health --server", other).SucceededAsync());
        Assert.DoesNotContain(second.Text.Split('\n'), LineFormatter.IsLog);
    }

    [Fact]
    public void Parse_Twice_SharesNoOptionOrArgument() =>
        Assert.Empty(Symbols().Select(s => s.Symbol).Intersect(Symbols().Select(s => s.Symbol)));

    [Fact]
    public void RootFor_EachCommandsName_MakesThatCommandAlone() =>
        Assert.All(CommandLine.RootFor([]).Subcommands, command =>
            Assert.Equal(command.Name, Assert.Single(CommandLine.RootFor([command.Name]).Subcommands).Name)
        );

    [Fact]
    public void Options_ThatHelpCallsAFileOrFolder_FollowTheWorkingFolder()
    {
        var unresolved =
            from part in Symbols()
            let label = part.Symbol is Option option ? option.HelpName : part.Symbol.Name
            where label is "FILE" or "DIR" or "SCHEMA" or "MAPPING"
            where !Path.IsPathRooted(new ConfigKey(part.Symbol).Resolve("name", Folder.Path))
            select $"{HelpText.Name(part.Command)} {part.Symbol.Name}";

        // A table's argument has read options after its path, and is resolved where it is read.
        Assert.Equal(["demofl data check FILE", "demofl data describe FILE"], unresolved.Order());
    }

    private static IEnumerable<(Command Command, Symbol Symbol)> Symbols() =>
        from command in Below(CommandLine.RootFor([]))
        from symbol in command.Options.Concat<Symbol>(command.Arguments)
        select (command, symbol);

    private static IEnumerable<Command> Below(Command command) => command.Subcommands.SelectMany(Below).Prepend(command);
}
