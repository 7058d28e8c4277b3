using System.CommandLine;
using DemoFl.V1;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job stop</c>.</summary>
internal sealed class JobStop
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobStop().Build();

    private Command Build()
    {
        var command = new Command("stop", "Stop a running job, keeping its committed rounds, or cancel a queued one.") { _number, _json };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var job = await _server.Connect(parsed, cancellation).StopAsync(parsed.GetValue(_number));
        await parsed.InvocationConfiguration.Output.WriteLineAsync(
            parsed.GetValue(_json) ? JobText.JsonOf(job)
            : job.State == JobState.Running ? $"Job {job.Number} is asked to stop." : $"Job {job.Number} is over: {TextTable.Printable(job.Reason)}.", CancellationToken.None);
        return ExitCode.Success;
    }
}
