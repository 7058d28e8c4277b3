using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job resume</c>.</summary>
internal sealed class JobResume
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _wait = JobCommand.Wait();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobResume().Build();

    private Command Build()
    {
        var command = new Command("resume", "Continue a failed or stopped job from its last committed round, under its number.")
        {
            _number,
            _wait,
            _json,
        };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var client = _server.Connect(parsed, cancellation);
        var job = await client.ResumeAsync(parsed.GetValue(_number));
        int exitCode = await new JobOutput(parsed, client, parsed.GetValue(_json)).SubmittedAsync(job, parsed.GetValue(_wait));
        if (job.RoundsCommitted > 0 && !parsed.GetValue(_json) && !parsed.GetValue(_wait))
        {
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                "Its results are withdrawn until it ends or is stopped, and are then those of its last committed round.",
                CancellationToken.None
            );
        }

        return exitCode;
    }
}
