using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job show</c>.</summary>
internal static class JobShow
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("show", "Show a job's settings, state and outcome, and a query's result.") { Number, Json };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var client = Server.Connect(parsed, cancellation);
        await new JobOutput(parsed, client, parsed.GetValue(Json)).ShowAsync(await client.ShowAsync(parsed.GetValue(Number)));
        return ExitCode.Success;
    }
}
