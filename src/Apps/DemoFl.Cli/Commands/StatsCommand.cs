using System.CommandLine;
using DemoFl.Cli.Commands.Stats;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl stats</c>: federated statistics by secure aggregation.</summary>
internal static class StatsCommand
{
    public static Command Create() =>
        new("stats", "Compute statistics over all parties' datasets by secure aggregation, without revealing any one party's counts.")
        {
            StatsHistogram.Create(),
            StatsTables.Create(),
            StudyCommands.TableOne(),
            StudyCommands.Regression(),
            StudyCommands.Survival(),
            StudyCommands.Cox(),
            StudyCommands.Validate(),
            StatsStudy.Create(),
            StatsReport.Create(),
        };
}
