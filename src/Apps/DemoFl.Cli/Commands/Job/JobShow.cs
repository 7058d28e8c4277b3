using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job show</c>.</summary>
internal sealed class JobShow
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobShow().Build();

    private Command Build()
    {
        var command = new Command("show", "Show a job's settings, state and outcome, and a query's result.") { _number, _json };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var client = _server.Connect(parsed, cancellation);
        await new JobOutput(parsed, client, parsed.GetValue(_json)).ShowAsync(await client.ShowAsync(parsed.GetValue(_number)));
        return ExitCode.Success;
    }
}
