using System.CommandLine;

namespace DemoFl.Cli.Help;

/// <summary>Groups the top-level commands by purpose, for the help and the CLI reference.</summary>
internal static class CommandGroups
{
    private static readonly (string Title, string[] Names)[] Groups =
    [
        ("Try it on one machine", ["demo", "run", "simulate", "doctor"]),
        ("Data and results", ["data", "model", "plot"]),
        ("Run a federation", ["kit", "server", "node", "institution", "job", "project", "drive", "approve"]),
        ("Operate", ["status", "health", "profile", "config", "backup", "audit"]),
        ("Plan and assess", ["plan", "privacy", "attack"]),
        ("Ledger and market", ["ledger", "market"]),
        ("Without kits or job files", ["keys", "roster", "token", "stats"]),
    ];

    /// <summary>A command's subcommands under their headings.</summary>
    public static IEnumerable<(string Title, IEnumerable<Command> Commands)> Of(Command command)
    {
        if (command is not RootCommand)
        {
            return [("Commands", command.Subcommands)];
        }

        return Groups.Select(group => (group.Title, group.Names.SelectMany(Named)));

        IEnumerable<Command> Named(string name) => command.Subcommands.Where(subcommand => subcommand.Name == name);
    }
}
