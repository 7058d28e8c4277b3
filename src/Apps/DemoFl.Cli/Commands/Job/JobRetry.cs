using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job retry</c>.</summary>
internal sealed class JobRetry
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _wait = JobCommand.Wait();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobRetry().Build();

    private Command Build()
    {
        var command = new Command("retry", "Run a finished job again as a new job, with its stored settings and files.")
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
        var job = await client.RetryAsync(parsed.GetValue(_number));
        return await new JobOutput(parsed, client, parsed.GetValue(_json)).SubmittedAsync(job, parsed.GetValue(_wait));
    }
}
