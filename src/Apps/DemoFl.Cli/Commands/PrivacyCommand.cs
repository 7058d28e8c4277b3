using System.CommandLine;
using DemoFl.Cli.Commands.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl privacy</c>: plans differential privacy and reports the budget spent.</summary>
internal static class PrivacyCommand
{
    public static Command Create() =>
        new("privacy", "Plan differential privacy for a job, show what a dataset has disclosed, and approve cohorts.")
        {
            PrivacyPlan.Create(),
            PrivacyBook.Create(),
            PrivacyCohort.Create(),
        };
}
