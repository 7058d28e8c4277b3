using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Help;
using DemoFl.Tables;

namespace DemoFl.Cli;

/// <summary>The root of some or all of the program's commands. Each invocation has its own, with its own option objects.</summary>
internal sealed class ProgramCommand : RootCommand
{
    public ProgramCommand(params Command[] commands)
        : base("Federated learning and analytics with secure aggregation: the server sees sums, not individual updates.")
    {
        Array.ForEach(commands, Add);
        Array.ForEach(Diagnostics.All, Add);
        CommandHelp.ApplyTo(this);
        NumberOptions.ApplyTo(this);
    }

    public DiagnosticOptions Diagnostics { get; } = new();

    /// <summary>Parses a command line as it is, apart from tildes.</summary>
    public ParseResult ParseFlags(string[] args) => Parse([.. args.Select(ExpandHome)]);

    /// <summary>Parses a command line in the command's working folder, together with its configuration file or profile.</summary>
    /// <exception cref="Jobs.SettingsException">The file is wrong.</exception>
    public ParseResult Read(string[] args)
    {
        if (CommandContext.Current.OwnFolder is { } folder)
        {
            args = WorkingFolder.Resolve(ParseFlags(args), folder);
        }

        return ConfigFile.Apply(args, ParseFlags);
    }

    /// <summary>Shells leave a tilde unexpanded in quotes and in <c>--out=~/file</c>; service managers never expand it.</summary>
    private static string ExpandHome(string arg) =>
        arg.Split('=', 2) is [['-', '-', ..] option, var value] ? $"{option}={HomePath.Expand(value)}" : HomePath.Expand(arg);
}
