using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job logs</c>.</summary>
internal static class JobLogs
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("logs", "Print a job's events and follow them until it ends. Ctrl-C does not stop the job.") { Number, Json };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation) => JobOutput.ExitCodeOf(
        await new JobOutput(parsed, Server.Connect(parsed, cancellation), parsed.GetValue(Json)).LogAsync(parsed.GetValue(Number)));
}
