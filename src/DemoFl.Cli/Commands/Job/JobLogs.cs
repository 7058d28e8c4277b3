using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Cli.Output;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;
using DemoFl.V1;
using DemoFl.Wire;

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

    private static Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (number, json) = (new JobNumber { Number = parsed.GetValue(Number), KeepAlive = true }, parsed.GetValue(Json));
        var display = new LineDisplay(parsed.InvocationConfiguration.Output, json);
        return Server.AskAsync(
            parsed, async (jobs, options) =>
            {
                using var call = jobs.Follow(number, options);
                int exitCode = ExitCode.Failed;
                while (await call.ResponseStream.MoveNext(cancellation))
                {
                    var line = call.ResponseStream.Current;
                    exitCode = line.IsKeepAlive() ? exitCode : Show(display, line.Json) ?? exitCode;
                }

                return exitCode;
            }, cancellation);
    }

    /// <summary>How the job ended, if the event says so.</summary>
    private static int? Show(LineDisplay display, string line)
    {
        var happened = JsonNode.Parse(line)!.AsObject();
        string kind = happened["event"]!.GetValue<string>();
        switch (kind)
        {
            case "round":
                display.Round(happened.Deserialize<ReportedRound>()!, line);
                return null;
            case "finished":
                display.Event(kind, TextTable.Printable($"{happened["reason"]}. Model: {happened["checkpoint"] ?? "none committed"}"), line);
                return (bool)happened["succeeded"]! ? ExitCode.Success : ExitCode.Failed;
            default:
                display.Event(kind, TextTable.Printable(EventText.Of(kind, happened)), line);
                return null;
        }
    }
}
