using System.CommandLine;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job submit</c>.</summary>
internal static class JobSubmit
{
    private static readonly Argument<FileInfo?> JobPath = SharedOptions.JobFile();
    private static readonly Option<string[]> Set = SharedOptions.Set();
    private static readonly Option<string?> Name = new("--name") { Description = "Job name. Default: the job file's name." };
    private static readonly Option<bool> Wait = JobCommand.Wait();
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("submit", "Add a job to a server's queue, and upload its schema and start model.") { JobPath, Set, Name, Wait, Json };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        // Read here first: what is wrong is named by this machine's file and line.
        var file = parsed.GetValue(JobPath);
        var values = JobFile.Read(file?.FullName, parsed.GetValue(Set)!);
        string name = parsed.GetValue(Name) ?? (file is null ? "job" : Path.GetFileNameWithoutExtension(file.Name));
        var client = Server.Connect(parsed, cancellation);
        return await new JobOutput(parsed, client, parsed.GetValue(Json)).SubmittedAsync(await client.SubmitAsync(values, name), parsed.GetValue(Wait));
    }
}
