using System.CommandLine;
using DemoFl.V1;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job stop</c>.</summary>
internal static class JobStop
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("stop", "Stop a running job, keeping its committed rounds, or cancel a queued one.") { Number, Json };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var job = await Server.Connect(parsed, cancellation).StopAsync(parsed.GetValue(Number));
        await parsed.InvocationConfiguration.Output.WriteLineAsync(
            parsed.GetValue(Json) ? JobText.JsonOf(job)
            : job.State == JobState.Running ? $"Job {job.Number} is asked to stop." : $"Job {job.Number} is over: {TextTable.Printable(job.Reason)}.");
        return ExitCode.Success;
    }
}
