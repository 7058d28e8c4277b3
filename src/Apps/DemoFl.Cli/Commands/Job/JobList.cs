using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job list</c>.</summary>
internal sealed class JobList
{
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobList().Build();

    private Command Build()
    {
        var command = new Command("list", "List a server's running, queued and finished jobs.") { _json };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var list = await _server.Connect(parsed, cancellation).ListAsync();
        var output = parsed.InvocationConfiguration.Output;
        if (parsed.GetValue(_json))
        {
            foreach (var job in list)
            {
                await output.WriteLineAsync(JobText.JsonOf(job), CancellationToken.None);
            }
        }
        else if (list.Count == 0)
        {
            await output.WriteLineAsync("There are no jobs yet that you can see. Submit one by `demofl job submit`.", CancellationToken.None);
        }
        else
        {
            var table = new TextTable("job", "name", "state", "submitted", "ended", "author", "reason");
            foreach (var job in list)
            {
                table.Add($"{job.Number}", job.Name, JobText.StateOf(job), JobText.Time(job.SubmittedUnixMs), JobText.Time(job.EndedUnixMs), job.Author, JobText.ReasonOf(job));
            }

            table.Write(output);
        }

        return ExitCode.Success;
    }
}
