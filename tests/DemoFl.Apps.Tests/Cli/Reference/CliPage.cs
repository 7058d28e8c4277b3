using System.CommandLine;
using System.Text.RegularExpressions;
using DemoFl.Cli.Help;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the CLI reference from the parser.</summary>
internal static partial class CliPage
{
    private const string Introduction = """
        # Commands and options

        - `--help` explains a command's common options, and `--help-all` all of them. `demofl --version` prints the version.
        - An option that several commands share is explained once, and the other commands link to it.
        - `DATA` is the path of a table or [another dataset](../guides/jobs.md#datasets). A path may begin with `~/`.
        - `--json` prints one object, or one per line for lists and events. [Warnings](diagnostics.md) and errors go to standard error.
        - [Exit codes](../operate/troubleshooting.md#exit-codes) tell wrong input from failed runs and unreachable servers.

        """;

    public static string Write()
    {
        var groups = CommandGroups.Of(CommandLine.Parse([]).RootCommandResult.Command).ToArray();
        var index = groups.Select(group => new[] { group.Title, string.Join(", ", group.Commands.Select(Link)) });
        Command[] commands = [.. groups.SelectMany(group => group.Commands).SelectMany(WithSubcommands)];
        var users = commands.SelectMany(HelpText.Options, (command, row) => (command, row)).ToLookup(use => use.row, use => use.command);
        var sections = commands.Select(command => Section(command, users));
        var common = HelpText.CommonOptions().Select(row => new[] { $"`{row.Label}`", row.Text });
        return Introduction
            + GeneratedPage.Table(["Purpose", "Commands"], index)
            + GeneratedPage.Table(["Option of every command", "Meaning"], common)
            + string.Concat(sections)
            + GeneratedPage.Footer;
    }

    private static IEnumerable<Command> WithSubcommands(Command command) =>
        command.Subcommands.SelectMany(WithSubcommands).Prepend(command);

    /// <summary>A command's section. It explains the options of which it is the first user.</summary>
    private static string Section(Command command, ILookup<(string Label, string Text), Command> users)
    {
        string heading = command.Parents.First() is RootCommand ? "##" : "###";
        var byFirstUser = HelpText.Options(command).ToLookup(row => users[row].First());
        var own = HelpText.Arguments(command).Concat(byFirstUser[command]).Select(row => new[] { $"`{row.Label}`", row.Text });
        var shared =
            from rows in byFirstUser
            where rows.Key != command
            let names = string.Join(", ", rows.Select(row => $"`{row.Label.Split(' ')[0]}`"))
            select new[] { names, $"As for [{HelpText.Name(rows.Key)["demofl ".Length..]}]({Anchor(rows.Key)})." };
        return $"\n{heading} {HelpText.Name(command)}\n\n`{HelpText.Usage(command)}`\n\n{Description(command)}\n"
            + GeneratedPage.Table(["Argument or option", "Meaning"], own.Concat(shared))
            + GeneratedPage.Table(["Command", "Purpose"], command.Subcommands.Select(c => new[] { Link(c), HelpText.Summary(c) }));
    }

    /// <summary>The help text, with its indented lines as code blocks.</summary>
    private static string Description(Command command) => Indented().Replace($"{command.Description}\n", "\n```text\n$0```\n").TrimEnd();

    private static string Link(Command command) => $"[{command.Name}]({Anchor(command)})";

    private static string Anchor(Command command) => $"#{HelpText.Name(command).Replace(' ', '-')}";

    [GeneratedRegex(@"(?:^  .*\n)+", RegexOptions.Multiline)]
    private static partial Regex Indented();
}
