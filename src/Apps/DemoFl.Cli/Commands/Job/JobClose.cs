using System.CommandLine;
using DemoFl.V1;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job close</c>.</summary>
internal sealed class JobClose
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobClose().Build();

    private Command Build()
    {
        var command = new Command("close", "End a job of site functions as succeeded. It keeps its totals, and takes no further calls.")
        {
            _number,
            _json,
        };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        await using var driven = await DrivenJob.AttachAsync(stop => _server.Connect(parsed, stop), parsed.GetValue(_number), cancellation);
        await driven.CloseAsync();
        var job = driven.Job;
        if (job.State is JobState.Waiting or JobState.Running)
        {
            throw new CliException(
                $"Job {job.Number} stays open, because only its author or an administrator may close it.",
                ExitCode.Refused
            );
        }

        string text =
            job.State == JobState.Succeeded
                ? $"Job {job.Number} is closed."
                : $"Job {job.Number} was over already: {TextTable.Printable(job.Reason).TrimEnd('.')}.";
        await parsed.InvocationConfiguration.Output.WriteLineAsync(
            parsed.GetValue(_json) ? JobText.JsonOf(job) : text,
            CancellationToken.None
        );
        return ExitCode.Success;
    }
}
