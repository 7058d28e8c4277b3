using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job delete</c>.</summary>
internal static class JobDelete
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("delete", "Delete a finished job and its results from every server.") { Number, Json };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var job = await Server.Connect(parsed, cancellation).DeleteAsync(parsed.GetValue(Number));
        await parsed.InvocationConfiguration.Output.WriteLineAsync(
            parsed.GetValue(Json) ? JobText.JsonOf(job) : $"Job {job.Number} is deleted."
        );
        return ExitCode.Success;
    }
}
