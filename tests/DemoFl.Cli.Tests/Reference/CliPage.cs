using System.CommandLine;
using System.Text.RegularExpressions;
using DemoFl.Cli.Help;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the CLI reference from the parser.</summary>
internal static partial class CliPage
{
    private const string Introduction = """
        # Commands and options

        - `--help` prints a command's section of this page, and `demofl --version` the version.
        - `DATA` is the path of a table or [another dataset](../guides/jobs.md#datasets). A path may begin with `~/`.
        - `--json` prints one object, or one per line for lists and events. [Warnings](diagnostics.md) and errors go to standard error.
        - [Exit codes](../operate/troubleshooting.md#exit-codes) tell wrong input from failed runs and unreachable servers.

        """;

    public static string Write()
    {
        var groups = CommandGroups.Of(CommandLine.Parse([]).RootCommandResult.Command).ToArray();
        var index = groups.Select(group => new[] { group.Title, string.Join(", ", group.Commands.Select(Link)) });
        var sections = groups.SelectMany(group => group.Commands).Select(command => Section(command, "##"));
        var common = HelpText.CommonOptions().Select(row => new[] { $"`{row.Label}`", row.Text });
        return Introduction
            + GeneratedPage.Table(["Purpose", "Commands"], index)
            + GeneratedPage.Table(["Option of every command", "Meaning"], common)
            + string.Concat(sections)
            + GeneratedPage.Footer;
    }

    private static string Section(Command command, string heading)
    {
        var options = HelpText.Arguments(command).Concat(HelpText.Options(command)).Select(row => new[] { $"`{row.Label}`", row.Text });
        return $"\n{heading} {HelpText.Name(command)}\n\n`{HelpText.Usage(command)}`\n\n{Description(command)}\n"
            + GeneratedPage.Table(["Argument or option", "Meaning"], options)
            + GeneratedPage.Table(["Command", "Purpose"], command.Subcommands.Select(c => new[] { Link(c), HelpText.Summary(c) }))
            + string.Concat(command.Subcommands.Select(c => Section(c, "###")));
    }

    /// <summary>The help text, with its indented lines as code blocks.</summary>
    private static string Description(Command command) => Indented().Replace($"{command.Description}\n", "\n```text\n$0```\n").TrimEnd();

    private static string Link(Command command) => $"[{command.Name}](#{HelpText.Name(command).Replace(' ', '-')})";

    [GeneratedRegex(@"(?:^  .*\n)+", RegexOptions.Multiline)]
    private static partial Regex Indented();
}
