using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job logs</c>.</summary>
internal static class JobLogs
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> WithText = SharedOptions.WithText();
    private static readonly Option<bool> ExitWithInput = SharedOptions.ExitWithInput();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("logs", "Print a job's events and follow them until it ends. Ctrl-C does not stop the job.") { Number, Json };
        command.Add(WithText);
        command.Add(ExitWithInput);
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        using var stop = parsed.GetValue(ExitWithInput) ? new StopSignal(watchInput: true) : null;
        var output = new JobOutput(parsed, Server.Connect(parsed, stop?.Token ?? cancellation), parsed.GetValue(Json));
        return JobOutput.ExitCodeOf(await output.LogAsync(parsed.GetValue(Number), parsed.GetValue(WithText)));
    }
}
