using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job retry</c>.</summary>
internal static class JobRetry
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Wait = JobCommand.Wait();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("retry", "Run a finished job again as a new job, with its stored settings and files.")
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
        var job = await client.RetryAsync(parsed.GetValue(Number));
        return await new JobOutput(parsed, client, parsed.GetValue(Json)).SubmittedAsync(job, parsed.GetValue(Wait));
    }
}
