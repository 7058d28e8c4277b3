using System.CommandLine;
using System.Globalization;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>Options of every <c>demofl stats</c> command. Each is the short form of a job with that task.</summary>
internal sealed class QueryOptions(string task)
{
    private readonly Option<int> _parties = new("--parties") { Description = "Number of parties to wait for.", DefaultValueFactory = _ => 3 };
    private readonly Option<string[]> _set = new("--set")
    {
        HelpName = "KEY=VALUE",
        Description = "Set a job key, e.g. --set leaders=5 (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<FileInfo?> _page = new("--page") { Description = "Also write an HTML report to this file." };
    private readonly ServerOptions _server = new();

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_parties, _set, _page])
        {
            command.Options.Add(option);
        }

        _server.AddTo(command);
    }

    /// <summary>Runs the query and prints its result. Keys without a value keep their defaults.</summary>
    public Task<int> RunAsync(ParseResult parsed, params (string Key, object? Value)[] keys)
    {
        keys = [(TaskRegistry.Key, task), ("parties", OwnData.InRange(parsed, _parties, 1, 10_000)), .. keys];
        var settings = keys.Where(k => k.Value is not (null or "")).Select(k => string.Create(CultureInfo.InvariantCulture, $"{k.Key}={k.Value}"));
        var values = JobFile.Read(path: null, [.. settings, .. parsed.GetValue(_set)!]);

        // Refuse a wrong query before anything is created. A stored run decides how its schema is read.
        if (!_server.MayResume(parsed))
        {
            JobFactory.Make(values);
        }

        return _server.RunAsync(parsed, hasOperators: false, async ready =>
        {
            int exitCode = await RunHost.RunAsync(ready, values);
            if (exitCode == ExitCode.Success && parsed.GetValue(_page) is { } page)
            {
                using var written = File.OpenRead(Path.Combine(ready.Settings.Folder, RunResults.Page));
                WholeFile.Write(page.FullName, written.CopyTo);
            }

            return exitCode;
        });
    }
}
