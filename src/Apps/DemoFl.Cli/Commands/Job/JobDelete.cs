using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job delete</c>.</summary>
internal sealed class JobDelete
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobDelete().Build();

    private Command Build()
    {
        var command = new Command("delete", "Delete a finished job and its results from every server.") { _number, _json };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var job = await _server.Connect(parsed, cancellation).DeleteAsync(parsed.GetValue(_number));
        await parsed.InvocationConfiguration.Output.WriteLineAsync(
            parsed.GetValue(_json) ? JobText.JsonOf(job) : $"Job {job.Number} is deleted.",
            CancellationToken.None
        );
        return ExitCode.Success;
    }
}
