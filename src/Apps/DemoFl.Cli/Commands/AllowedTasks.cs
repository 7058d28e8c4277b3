using System.CommandLine;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands;

/// <summary><c>--allow</c>: the tasks besides training that this process's parties answer.</summary>
internal static class AllowedTasks
{
    public static Option<string[]> Option() =>
        new(Flags.Allow)
        {
            HelpName = "TASK",
            Description =
                $"Allow a task: {string.Join(", ", TaskRegistry.Consents)} (repeatable). This consents to all that "
                + "`demofl node policy explain TASK` lists. training needs it only to run without noise after a job with an epsilon.",
            DefaultValueFactory = _ => [],
        };

    /// <summary>Creates the handlers for a party's allowed tasks.</summary>
    /// <param name="allowed">Task names. Unknown ones are ignored.</param>
    /// <param name="named">Task names from the command line, which must be known.</param>
    /// <param name="table">The party's dataset.</param>
    /// <exception cref="CliException">The command line names an unknown task.</exception>
    public static IReadOnlyDictionary<string, IPartySubject> Of(
        IEnumerable<string> allowed,
        IEnumerable<string> named,
        PartyDataset table
    ) => TaskRegistry.HandlersFor(allowed.Union(OwnerSettings.KnownTasks([.. named])), table);
}
