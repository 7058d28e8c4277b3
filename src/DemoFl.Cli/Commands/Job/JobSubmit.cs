using System.CommandLine;
using DemoFl.Analytics.Plans;
using DemoFl.Hosting.Code;
using DemoFl.Hosting.Nodes;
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
    private static readonly Option<bool> ForTrainers = new("--for-trainers")
    {
        Description = "Default to an external model, as `run` does with trainers. For use by the Python package.", Hidden = true,
    };
    private static readonly Option<string?> SampleData = new("--sample-data")
    {
        HelpName = "PATH",
        Description = "Start the job's code on this data of yours first, so that it writes the start model. The data is not sent.",
    };
    private static readonly CodeOptions Code = new();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("submit", "Add a job to a server's queue, and upload its schema, code and start model.")
        {
            JobPath, Set, Name, Wait, Json,
        };
        command.Add(ForTrainers);
        command.Add(SampleData);
        Code.AddTo(command);
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string[] set = parsed.GetValue(Set)!;
        var settings = Code.Read(parsed, parsed.GetValue(SampleData) is not null, SampleData.Name);
        if (parsed.GetValue(SampleData) is not { } sample)
        {
            return await SubmitAsync(parsed, set, cancellation);
        }

        string? path = parsed.GetValue(JobPath)?.FullName;
        var given = JobFile.Peek(path, set);
        if (!CodeKey.IsSetIn(given) || given.ContainsKey(ModelKeys.Start.Key))
        {
            throw new CliException("--sample-data lets a job's code write the start model. Set code in the job, and leave start out.");
        }

        string data = DataSettings.RequireCodeData(Path.GetFullPath(sample));
        string scratch = Directory.CreateTempSubdirectory("demofl.").FullName;
        try
        {
            string start = Hosting.Runs.LocalParties.StartIn(scratch);
            set = [.. set, $"{ModelKeys.Start.Key}={start}"];
            await CodeRehearsal.SaveStartAsync(CodeKey.Of(JobFile.Read(path, set))!, settings, data, start, cancellation);
            return await SubmitAsync(parsed, set, cancellation);
        }
        finally
        {
            CodeSite.Remove(scratch);
        }
    }

    private static async Task<int> SubmitAsync(ParseResult parsed, string[] set, CancellationToken cancellation)
    {
        // Read here first: what is wrong is named by this machine's file and line.
        var file = parsed.GetValue(JobPath);
        var values = JobFile.Read(file?.FullName, parsed.GetValue(ForTrainers) ? JobBundle.WithExternalModel(file?.FullName, set) : set);
        Hosting.Runs.JobPaths.Warn(file?.FullName, set);
        string name = parsed.GetValue(Name) ?? (file is null ? "job" : Path.GetFileNameWithoutExtension(file.Name));
        var client = Server.Connect(parsed, cancellation);
        var job = await client.SubmitAsync(values, name);

        // A command that waits gets these warnings from the server.
        DiagnosticSink.Report(parsed.GetValue(Wait) ? [] : FlawsOf(values));
        return await new JobOutput(parsed, client, parsed.GetValue(Json)).SubmittedAsync(job, parsed.GetValue(Wait));
    }

    private static Diagnostic[] FlawsOf(JobValues values)
    {
        try
        {
            return values.Task.PlanOf(values) is { } plan ? PlanCheck.FlawsOf(plan) : [.. values.Task.Diagnostics(values)];
        }
        catch (Exception e) when (e is SettingsException || Refusals.IsExpected(e))
        {
            // The schema is a file on the server, whose log of the job has the warnings.
            return [];
        }
    }
}
