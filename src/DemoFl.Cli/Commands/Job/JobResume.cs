using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job resume</c>.</summary>
internal static class JobResume
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Wait = JobCommand.Wait();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("resume", "Continue a failed or stopped job from its last committed round, under its number.")
        {
            Number,
            Wait,
            Json,
        };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var client = Server.Connect(parsed, cancellation);
        var job = await client.ResumeAsync(parsed.GetValue(Number));
        int exitCode = await new JobOutput(parsed, client, parsed.GetValue(Json)).SubmittedAsync(job, parsed.GetValue(Wait));
        if (job.RoundsCommitted > 0 && !parsed.GetValue(Json) && !parsed.GetValue(Wait))
        {
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                "Its results are withdrawn until it ends or is stopped, and are then those of its last committed round."
            );
        }

        return exitCode;
    }
}
