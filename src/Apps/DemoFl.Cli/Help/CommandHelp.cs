using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Help;

/// <summary>Prints <c>--help</c>. System.CommandLine's own layout cannot group commands or restyle values.</summary>
/// <param name="isFull">Whether to explain the commands and options that <see cref="ShortHelp"/> omits.</param>
internal sealed class CommandHelp(bool isFull) : SynchronousCommandLineAction
{
    private const int MinTextWidth = 30;
    private const string FullFlag = "--help-all";

    private static readonly (string Label, string Text)[] FirstSteps =
    [
        ("demofl demo", "Watch a federation train. Needs no data or setup."),
        ("demofl data example hospitals --out hospitals", "Write the tutorial's example tables."),
        ("demofl run job.yaml", "Train a model or ask a question on this machine."),
        ("demofl kit --help", "Admit servers, sites and people to a federation."),
        ("demofl job submit job.yaml --wait", "Send the same job to that federation."),
        ("demofl approve", "As a data owner, read requests and decide on them."),
        ("demofl COMMAND --help", "Show a command's common options and examples."),
    ];

    /// <summary>Required options may be omitted with <c>--help</c>.</summary>
    public override bool ClearsParseErrors => true;

    public static void ApplyTo(RootCommand root)
    {
        root.Options.OfType<HelpOption>().Single().Action = new CommandHelp(isFull: false);
        root.Add(new HelpOption(FullFlag) { Description = "Show every command and option.", Action = new CommandHelp(isFull: true) });
    }

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        var output = parseResult.InvocationConfiguration.Output;
        bool IsExplained(Symbol part) => isFull || !ShortHelp.Omits(command, part);

        output.WriteLine($"Usage: {HelpText.Usage(command)}");
        output.WriteLine();
        output.WriteLine(command.Description);
        WriteSection(output, "Start here", command is RootCommand ? FirstSteps : []);
        WriteSection(output, "Arguments", [.. HelpText.Arguments(command)]);
        foreach (var (title, commands) in CommandGroups.Of(command))
        {
            var rows = commands.Where(c => IsExplained(c)).Select(c => (c.Name, HelpText.Summary(c)));
            WriteSection(output, title, [.. rows]);
        }

        WriteSection(output, "Options", [.. HelpText.Rows(command.Options.Where(option => IsExplained(option)))]);
        WriteSection(output, "Options of every command", command.Action is null ? [] : [.. HelpText.CommonOptions()]);
        var omitted = command.Subcommands.Concat<Symbol>(command.Options).Where(part => !part.Hidden && !IsExplained(part));
        string names = string.Join(", ", omitted.Select(part => part.Name));
        WriteSection(output, "More", names.Length == 0 ? [] : [(FullFlag, $"Also explain {names}.")]);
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
        CommandContext.Current.OutputIsTerminal && Console.WindowWidth - indent - 2 is >= MinTextWidth and var width
            ? Regex.Matches(text, $@"\S.{{0,{width}}}(?!\S)|\S+").Select(match => match.Value)
            : [text];
}
