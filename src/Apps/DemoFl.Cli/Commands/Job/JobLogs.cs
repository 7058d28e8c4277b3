using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job logs</c>.</summary>
internal sealed class JobLogs
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _withText = SharedOptions.WithText();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobLogs().Build();

    private Command Build()
    {
        var command = new Command("logs", "Print a job's events and follow them until it ends. Ctrl-C does not stop the job.") { _number, _json };
        command.Add(_withText);
        command.Add(_exitWithInput);
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        using var stop = parsed.GetValue(_exitWithInput) ? new StopSignal(watchInput: true) : null;
        var output = new JobOutput(parsed, _server.Connect(parsed, stop?.Token ?? cancellation), parsed.GetValue(_json));
        return JobOutput.ExitCodeOf(await output.LogAsync(parsed.GetValue(_number), parsed.GetValue(_withText)));
    }
}
