using System.CommandLine;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats study</c>: asks the questions of a plan.</summary>
internal static class StatsStudy
{
    public static Command Create()
    {
        var plan = new Argument<FileInfo>("PLAN") { Description = "A job file with a schema, sites and named questions." };
        var options = new QueryOptions("study");
        var command = new Command(
            "study",
            """
            Submit a study plan, wait until each owner has approved it, and print one report with the answers to all its questions.
            To rehearse the plan on local files, use `demofl run PLAN --party NAME=FILE ...`.

            Example:
              demofl stats study plan.yaml --server http://127.0.0.1:7070 --token-file token --page report.html
            """
        )
        {
            plan,
        };
        options.AddTo(command);
        command.SetAction((parsed, _) => options.RunFileAsync(parsed, parsed.GetRequiredValue(plan).FullName, []));
        return command;
    }
}
