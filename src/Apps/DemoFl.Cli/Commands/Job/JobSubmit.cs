using System.CommandLine;
using DemoFl.Analytics.Plans;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Drivers;
using DemoFl.Hosting.Remote;
using DemoFl.Hosting.Runs;
using DemoFl.JobCode;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job submit</c>.</summary>
internal sealed class JobSubmit
{
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<string?> _name = new("--name") { Description = "Job name. Default: the job file's name." };
    private readonly Option<bool> _wait = JobCommand.Wait();
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly Option<bool> _forTrainers = new("--for-trainers")
    {
        Description = "Default to an external model, as `run` does with trainers. For use by the Python package.", Hidden = true,
    };
    private readonly Option<string?> _sampleData = new PathOption<string?>("--sample-data", ValuePaths.FileOrService)
    {
        HelpName = "PATH",
        Description = "Start the job's code on this data of yours first, so that it writes the start model. The data is not sent.",
    };
    private readonly CodeOptions _code = new();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobSubmit().Build();

    private Command Build()
    {
        var command = new Command("submit", "Add a job to a server's queue, and upload its schema, code and start model.")
        {
            _jobPath, _set, _name, _wait, _json,
        };
        command.Add(_forTrainers);
        command.Add(_sampleData);
        _code.AddTo(command);
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string? path = parsed.GetValue(_jobPath)?.FullName;
        using var project = await ProjectSubmission.PrepareAsync(() => _server.Connect(parsed, cancellation), path, parsed.GetValue(_set)!);
        string[] set = project.Set;
        if (parsed.GetValue(_sampleData) is not { } sample)
        {
            return await SubmitAsync(parsed, set, cancellation);
        }

        var given = JobFile.Peek(path, set);
        var settings = _code.Read(parsed, runsCode: true, _sampleData.Name);
        if (TaskRegistry.Find(given.GetValueOrDefault(TaskRegistry.Key)) is { IsDriven: true })
        {
            throw new CliException("--sample-data writes a start model, and task is functions. Give a sample to each call instead.");
        }

        if (!CodeKey.IsSetIn(given) || given.ContainsKey(ModelKeys.Start.Key))
        {
            throw new CliException("--sample-data lets a job's code write the start model. Set code in the job, and leave start out.");
        }

        string scratch = Directory.CreateTempSubdirectory("demofl.").FullName;
        try
        {
            string start = Hosting.Runs.LocalParties.StartIn(scratch);
            set = [.. set, $"{ModelKeys.Start.Key}={start}"];
            var job = JobFile.Read(path, set);
            await CodeRehearsal.SaveStartAsync(CodeKey.Of(job)!, settings, sample, start, CodeTable.Of(job), cancellation);
            return await SubmitAsync(parsed, set, cancellation);
        }
        finally
        {
            CodeFolders.Remove(scratch);
        }
    }

    private async Task<int> SubmitAsync(ParseResult parsed, string[] set, CancellationToken cancellation)
    {
        // Read here first: what is wrong is named by this machine's file and line.
        var file = parsed.GetValue(_jobPath);
        var values = JobFile.Read(file?.FullName, parsed.GetValue(_forTrainers) ? JobBundle.WithExternalModel(file?.FullName, set) : set);
        Hosting.Runs.JobPaths.Warn(file?.FullName, set);
        string name = parsed.GetValue(_name) ?? (file is null ? "job" : Path.GetFileNameWithoutExtension(file.Name));
        bool runsCode = parsed.GetValue(_sampleData) is not null || (values.Task.IsDriven && CodeKey.IsSetIn(values.Texts));
        var settings = _code.Read(parsed, runsCode, _sampleData.Name);
        var client = _server.Connect(parsed, cancellation);
        if (values.Task.IsDriven)
        {
            return await OpenAsync(parsed, values, new DriverOptions(null, []) { Name = name, Code = settings }, client, cancellation);
        }

        var job = await client.SubmitAsync(values, name);

        // A command that waits gets these warnings from the server.
        DiagnosticSink.Report(parsed.GetValue(_wait) ? [] : FlawsOf(values));
        return await new JobOutput(parsed, client, parsed.GetValue(_json)).SubmittedAsync(job, parsed.GetValue(_wait));
    }

    private async Task<int> OpenAsync(ParseResult parsed, JobValues values, DriverOptions options, JobClient client, CancellationToken stop)
    {
        if (parsed.GetValue(_wait))
        {
            throw new CliException("task is functions, so the job waits for your calls. Leave --wait out, and then use `demofl job call`.");
        }

        var job = await DriverSession.SubmitAsync(values, options, client, stop);
        string advice =
            $"Job {job.Number} is open. Call a function with `demofl job call {job.Number} FUNCTION`, "
            + $"and end the job with `demofl job close {job.Number}`.";
        await parsed.InvocationConfiguration.Output.WriteLineAsync(parsed.GetValue(_json) ? JobText.JsonOf(job) : advice, CancellationToken.None);
        return ExitCode.Success;
    }

    private static Diagnostic[] FlawsOf(JobValues values)
    {
        try
        {
            return [.. values.Task.PlanOf(values) is { } plan ? PlanCheck.FlawsOf(plan) : [], .. values.Task.Diagnostics(values)];
        }
        catch (Exception e) when (e is SettingsException || Refusals.IsExpected(e))
        {
            // The schema is a file on the server, whose log of the job has the warnings.
            return [];
        }
    }
}
