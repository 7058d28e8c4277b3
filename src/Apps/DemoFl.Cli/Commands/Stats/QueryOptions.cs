using System.CommandLine;
using System.Globalization;
using System.Text;
using DemoFl.Cli.Commands.Job;
using DemoFl.Hosting.Remote;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>Options of every <c>demofl stats</c> command. Each is the short form of a job with that task.</summary>
internal sealed class QueryOptions(string task)
{
    private readonly Option<int> _parties = new("--parties")
    {
        Description = "Number of parties to wait for.",
        DefaultValueFactory = _ => 3,
    };
    private readonly Option<string[]> _set = new("--set")
    {
        HelpName = "KEY=VALUE",
        Description = "Set a job key, e.g. --set leaders=5 (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<FileInfo?> _page = new("--page") { Description = "Also write an HTML report to this file." };
    private readonly Option<string?> _level = new("--level")
    {
        Description = "Protection level: audited, strict or dp. Every owner must accept it.",
    };
    private readonly Option<double?> _epsilon = new("--epsilon")
    {
        Description = "Privacy budget of the query, for tasks that have level dp.",
    };
    private readonly ServerOptions _server = new();

    private OperatorOptions Service => field ??= new(_server);

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_parties, _level, _epsilon, _set, _page])
        {
            command.Options.Add(option);
        }

        _server.AddTo(command);
        Service.AddTo(command);
    }

    /// <summary>Runs the query and prints its result. Keys without a value keep their defaults.</summary>
    public Task<int> RunAsync(ParseResult parsed, params (string Key, object? Value)[] keys) => RunFileAsync(parsed, path: null, keys);

    /// <summary>The same, with the keys added to a job file.</summary>
    public Task<int> RunFileAsync(ParseResult parsed, string? path, (string Key, object? Value)[] keys)
    {
        bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };
        bool isRemote = Service.HasServer(parsed);
        if ((isRemote ? _server.ServingOptions : Service.ClientOptions).FirstOrDefault(IsGiven) is { } unused)
        {
            throw new CliException($"{unused.Name} applies only {(isRemote ? "without" : "with")} --server. Leave it out.");
        }

        int? parties = IsGiven(_parties) ? OwnData.InRange(parsed, _parties, 1, 10_000) : null;
        keys = [(TaskRegistry.Key, task), ("parties", parties), .. keys];
        keys = [.. keys, (LevelKey.Key, parsed.GetValue(_level)), (PrivateJob.Key, parsed.GetValue(_epsilon))];
        var settings = keys.Where(k => k.Value is not (null or ""))
            .Select(k => string.Create(CultureInfo.InvariantCulture, $"{k.Key}={k.Value}"));
        string[] set = [.. settings, .. parsed.GetValue(_set)!];
        if (isRemote)
        {
            return Termination.RunAsync(cancellation => SubmitAsync(parsed, path, set, cancellation));
        }

        var values = Read(path, set);

        // Refuse a wrong query before anything is created. A stored run decides how its schema is read.
        if (!_server.MayResume(parsed))
        {
            JobFactory.Make(values);
        }

        return _server.RunAsync(parsed, hasOperators: false, async ready =>
        {
            using var export = ready.Export();
            int exitCode = await RunHost.RunAsync(ready, values);
            if (exitCode == ExitCode.Success && parsed.GetValue(_page) is { } page)
            {
                using var written = File.OpenRead(Path.Combine(ready.Settings.Folder, RunResults.Page));
                WholeFile.Write(page.FullName, written.CopyTo);
            }

            return exitCode;
        });
    }

    private static JobValues Read(string? path, string[] set)
    {
        var values = JobFile.Read(path, set);
        Hosting.Runs.JobPaths.Warn(path, set);
        return values;
    }

    private async Task<int> SubmitAsync(ParseResult parsed, string? path, string[] set, CancellationToken cancellation)
    {
        using var project = await ProjectSubmission.PrepareAsync(() => Service.Connect(parsed, cancellation), path, set);
        var values = Read(path, project.Set);
        var client = Service.Connect(parsed, cancellation);
        bool json = _server.IsJson(parsed);
        var output = new JobOutput(parsed, client, json);
        var job = await client.SubmitAsync(values, task);
        job = await (json ? output.LogAsync(job.Number) : output.WaitAsync(job));
        if (parsed.GetValue(_page) is { } page && await client.ReadAsync(job, RunResults.Page) is { } html)
        {
            WholeFile.Write(page.FullName, stream => stream.Write(Encoding.UTF8.GetBytes(html)));
        }

        return JobOutput.ExitCodeOf(job);
    }
}
