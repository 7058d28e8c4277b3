using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Help;

/// <summary>Prints <c>--help</c>. System.CommandLine's own layout cannot group commands or restyle values.</summary>
internal sealed class CommandHelp : SynchronousCommandLineAction
{
    private const int MinTextWidth = 30;

    private static readonly (string Label, string Text)[] FirstSteps =
    [
        ("demofl demo", "Watch a federation train. Needs no data or setup."),
        ("demofl data example hospitals --out hospitals", "Write the tutorial's example tables."),
        ("demofl COMMAND --help", "Show a command's options and examples."),
    ];

    /// <summary>Required options may be omitted with <c>--help</c>.</summary>
    public override bool ClearsParseErrors => true;

    public static void ApplyTo(RootCommand root) => root.Options.OfType<HelpOption>().Single().Action = new CommandHelp();

    public override int Invoke(ParseResult parseResult)
    {
        var (command, output) = (parseResult.CommandResult.Command, parseResult.InvocationConfiguration.Output);
        output.WriteLine($"Usage: {HelpText.Usage(command)}");
        output.WriteLine();
        output.WriteLine(command.Description);
        WriteSection(output, "Start here", command is RootCommand ? FirstSteps : []);
        WriteSection(output, "Arguments", [.. HelpText.Arguments(command)]);
        foreach (var (title, commands) in CommandGroups.Of(command))
        {
            WriteSection(output, title, [.. commands.Select(c => (c.Name, HelpText.Summary(c)))]);
        }

        WriteSection(output, "Options", [.. HelpText.Options(command)]);
        WriteSection(output, "Options of every command", command.Action is null ? [] : [.. HelpText.CommonOptions()]);
        return ExitCode.Success;
    }

    private static void WriteSection(TextWriter output, string title, (string Label, string Text)[] rows)
    {
        if (rows.Length == 0)
        {
            return;
        }

        output.WriteLine();
        output.WriteLine($"{title}:");
        int indent = Math.Max(rows.Max(row => row.Label.Length), "institution".Length) + 4;
        foreach (var (label, text) in rows)
        {
            foreach (var (index, line) in Wrap(text, indent).Index())
            {
                output.WriteLine((index == 0 ? $"  {label}" : "").PadRight(indent) + line);
            }
        }
    }

    /// <summary>Breaks lines at the terminal's width. Redirected output keeps one line per option, for grep.</summary>
    private static IEnumerable<string> Wrap(string text, int indent) =>
        !Console.IsOutputRedirected && Console.WindowWidth - indent - 2 is >= MinTextWidth and var width
            ? Regex.Matches(text, $@"\S.{{0,{width}}}(?!\S)|\S+").Select(match => match.Value)
            : [text];
}
