using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Output;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Ledgers;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using Microsoft.Extensions.Logging;
using Spectre.Console;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl run</c>: a job's server and all its nodes as processes on this machine.</summary>
internal sealed partial class RunCommand
{
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<DirectoryInfo?> _folder = new("--folder") { Description = "Run folder. Default: runs/JOB, then runs/JOB~2 and so on." };
    private readonly Option<bool> _resume = new("--resume") { Description = "Resume the run in --folder, or else the job's newest run." };
    private readonly Option<bool> _allowPlain = new("--allow-plain") { Description = "Allow layout plain (no secure aggregation), in which the server sees every update." };
    private readonly Option<int> _minLeaders = new("--min-leaders") { Description = "Minimum number of leaders the nodes accept.", DefaultValueFactory = _ => 2 };
    private readonly Option<int> _minKMin = new("--min-k") { Description = "Lowest k-min (minimum parties per sum) the nodes accept.", DefaultValueFactory = _ => 3 };
    private readonly Option<int?> _httpPort = new("--http-port") { Description = "Port of the server's web console." };
    private readonly Option<KeptCheckpoints> _keepCheckpoints = SharedOptions.KeepCheckpoints();
    private readonly Option<FileInfo?> _report = new("--report") { Description = "Report file. Default: report.json in the run folder." };
    private readonly Option<bool> _listSettings = new("--list-settings") { Description = "List all job keys and exit; with --json, as a JSON Schema." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Validate the job, data, folder and ports, print the plan, and exit." };
    private readonly Option<ListFormat> _format = new("--format") { Description = "With --list-settings: text, schema (JSON schema for editors) or markdown.", Hidden = true };
    private readonly Option<bool> _verbose = new("--verbose") { Description = "Also print the election, the key agreement and a query's rounds." };
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _withText = SharedOptions.WithText();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();

    private readonly Option<bool> _printKeys = new("--print-keys")
    {
        Description = "Print the keys that the job file sets as JSON, and exit. For use by the R package.",
        Hidden = true,
    };

    private readonly Option<string[]> _party = new("--party")
    {
        HelpName = "[NAME=]DATA",
        Description = "A party with its own table, or with trainer:TRAINER (repeatable). Default: the job's data is split. "
            + "With the job key code, DATA is the file or folder that the code reads.",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string[]> _trainer = new("--trainer")
    {
        HelpName = "TRAINER",
        Description = "A Python trainer to start, as FILE.py:NAME or MODULE:NAME, or a running trainer's address. Give one per party, "
            + "or one for all (3 by default). NAME may be a list of trainers, or a function of (party, parties).",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<int> _spares = new("--spares")
    {
        Description = "Also start this many nodes without data, which only lead. They take the names of the job's candidates that are "
            + "not parties; without candidates they stand by as spare-1, spare-2 and so on.",
    };

    private readonly CodeOptions _code = new();

    public static Command Create() => new RunCommand().Build();

    private Command Build()
    {
        var command = new Command("run", """
            Run a whole federation on this machine: a server and the job's nodes.

            Examples:
              demofl run                                        the defaults: ten nodes on generated data
              demofl run job.yaml --folder runs/mnist
              demofl run --set data=mnist:data/mnist --set model=cnn --set parties=100 --set fraction=0.1
              demofl run job.yaml --folder runs/mnist --resume  after Ctrl-C
              demofl run --trainer party.py:trainer             your own model, in Python
              demofl run job.yaml --party north.csv --party east.csv --party south.csv
              demofl run job.yaml --dry-run                     validate and print the plan

            A job file:
              model: cnn
              data: mnist:data/mnist
              partition: shards:2
              parties: 100
              fraction: 0.1
              rounds: 20

            Exit codes: 0 done, 1 the run failed, 2 wrong input, 3 refused, 4 server unreachable, 5 temporary failure,
            6 done with warnings under --fail-on-warning, 130 interrupted.
            """)
        {
            _jobPath, _set, _party, _trainer, _spares, _withText, _exitWithInput, _printKeys,
            _folder, _resume, _allowPlain, _minLeaders, _minKMin, _httpPort, _keepCheckpoints, _report, _dryRun, _listSettings, _format, _json, _verbose, _level,
        };
        _code.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    /// <summary>Runs a job with a live table on a terminal, lines or JSON elsewhere, and writes its report.</summary>
    public static async Task<RunResult> ExecuteAsync(JobValues job, RunOptions options, bool json, string? report, CancellationToken cancellation)
    {
        RunCheck.Require(job, options, report);
        DiagnosticSink.Current?.BeginJob();
        return await ExecuteAsync(job, options, json, withText: false, isVerbose: true, report, cancellation);
    }

    private static async Task<RunResult> ExecuteAsync(
        JobValues job, RunOptions options, bool json, bool withText, bool isVerbose, string? report, CancellationToken cancellation)
    {
        string reportFile = report ?? Path.Combine(options.Folder, RunReport.FileName);
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(reportFile))!);
        var context = CommandContext.Current;
        bool live = !json && context.OutputIsTerminal && AnsiConsole.Profile.Capabilities.Interactive && AnsiConsole.Profile.Out.IsTerminal;
        RunResult result;
        bool isQuiet = !json && !isVerbose;
        if (isQuiet && !job.Task.HasModel)
        {
            bool overwrites = context.ErrorIsTerminal && !DiagnosticOptions.WritesJson;
            using var progress = new QueryProgress(context.Error, overwrites, TimeProvider.System);
            result = await RunWithAsync(new StandardErrorDisplay(progress));
        }
        else if (!json && !job.Task.HasModel)
        {
            result = await RunWithAsync(new StandardErrorDisplay(new LineDisplay(context.Error, json: false)));
        }
        else if (live)
        {
            var table = new RoundTable();
            result = await table.ShowAsync(() => RunWithAsync(table));
        }
        else
        {
            result = await RunWithAsync(new LineDisplay(context.Output, json, withText));
        }

        // Some were no events, such as those from before a resumption. They follow the display, which would overwrite them.
        DiagnosticSink.Report(result.Report.Diagnostics.Select(new PartyLabels(options.Parties).In));
        result.Report.Write(reportFile);
        return result;

        Task<RunResult> RunWithAsync(IRunDisplay display) =>
            new LocalRun(job, options, isQuiet ? new QuietDisplay(display) : display).ExecuteAsync(cancellation);
    }

    private static int PrintKeys(TextWriter output, FileInfo? file)
    {
        var keys = new JsonObject();
        foreach (var (key, text) in file is null ? [] : JobFile.KeysIn(file.FullName))
        {
            keys[key] = text;
        }

        output.WriteLine(keys.ToJsonString());
        return ExitCode.Success;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        if (parsed.GetValue(_listSettings))
        {
            bool asJson = parsed.GetValue(_json) && parsed.GetResult(_format) is not { Implicit: false };
            return List(parsed.InvocationConfiguration.Output, asJson ? ListFormat.Schema : parsed.GetValue(_format));
        }

        if (parsed.GetResult(_format) is { Implicit: false })
        {
            throw new CliException("--format goes with --list-settings.");
        }

        var file = parsed.GetValue(_jobPath);
        if (parsed.GetValue(_printKeys))
        {
            return PrintKeys(parsed.InvocationConfiguration.Output, file);
        }

        string? given = parsed.GetValue(_folder)?.FullName;
        string first = given ?? Path.Combine(CommandContext.Current.Folder, "runs", Path.GetFileNameWithoutExtension(file?.Name ?? "job"));
        using var numbered = new DefaultFolder(first);
        string folder = given ?? (parsed.GetValue(_resume) ? numbered.Newest() : numbered.Next(claims: !parsed.GetValue(_dryRun)));
        var (job, parties) = LocalParties.Read(
            file?.FullName, parsed.GetValue(_set)!, parsed.GetValue(_party)!, parsed.GetValue(_trainer)!, folder, _simulates);
        var options = new RunOptions(
            folder, parsed.GetValue(_resume), parsed.GetValue(_allowPlain), parsed.GetValue(_minLeaders), parsed.GetValue(_minKMin), parsed.GetValue(_httpPort),
            parsed.GetValue(_level)) { OlderCheckpoints = parsed.GetValue(_keepCheckpoints).Older, Parties = parties };
        options = options with { Code = _code.Read(parsed, CodeKey.IsSetIn(job.Texts), "the job key code") };
        options = options with { Simulation = _simulates ? SimulationOf(parsed) : null };
        options = options with { Spares = OwnData.InRange(parsed, _spares, 0, LocalLeaders.MaxSpares) };
        var keys = parties.Length > 0 ? JobFile.Peek(file?.FullName, parsed.GetValue(_set)!) : [];
        options = options with { KeepsStart = keys.ContainsKey(ModelKeys.Start.Key) && File.Exists(job.Start) };
        bool mayShareProcess = parties.Length > 0 && !keys.ContainsKey(CommonKeys.Processes.Key);
        if (mayShareProcess || !CommandContext.Current.OwnsProcess)
        {
            options = options with { InProcess = CommandLine.InvokeAsync };
        }

        job = job.Task.HasServer ? LocalPlan.WithDefaults(job, options) : LedgerRun.WithStep(job, folder);
        bool json = parsed.GetValue(_json);
        string? report = parsed.GetValue(_report)?.FullName;
        if (parsed.GetValue(_dryRun))
        {
            int exitCode = Show(RunCheck.Of(job, options, report), parsed.InvocationConfiguration.Output, json);
            NameFolder();
            return exitCode;
        }

        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        if (job.Task.HasServer && !job.Delivery.HasLeaders)
        {
            Highlight(GeneralCodes.PlainAggregation.Of("PLAIN: no privacy. The server sees every update."), json);
        }

        RunCheck.Require(job, options, report);
        NameFolder();
        if (!job.Task.HasServer)
        {
            if (job.Task.CostOf(job) is null)
            {
                const string Text = "NO NOISE: every party sees every gradient. Set epsilon to add noise.";
                Highlight(GeneralCodes.LocalLedgerWithoutNoise.Of(Text), json);
            }

            DiagnosticSink.Report(job.Task.Diagnostics(job));
            return await new LedgerRun(StoredJob.ForLedger(options.Folder, job), options, parsed.InvocationConfiguration.Output, json).ExecuteAsync(report, stop.Token);
        }

        var result = await ExecuteAsync(job, options, json, parsed.GetValue(_withText), parsed.GetValue(_verbose), report, stop.Token);
        if (!json)
        {
            Summarise(job.Task, result, new PartyLabels(parties), _simulates);
        }

        return result.ExitCode;

        void NameFolder()
        {
            if (folder != first)
            {
                parsed.InvocationConfiguration.Error.WriteLine($"Run folder: {folder}");
            }
        }
    }

    /// <exception cref="CliException">The run would not start; all that stands in its way.</exception>
    private static int Show(RunCheck check, TextWriter output, bool json)
    {
        if (json)
        {
            output.WriteLine(check.ToJson().ToJsonString());
        }
        else
        {
            check.Write(output);
        }

        check.RequireNoProblems();
        return ExitCode.Success;
    }

    private static void Highlight(Diagnostic diagnostic, bool json)
    {
        if (!DiagnosticSink.Admit(diagnostic) || json)
        {
            return;
        }

        string line = diagnostic.ToString();
        if (CommandContext.Current.OutputIsTerminal)
        {
            AnsiConsole.MarkupLineInterpolated($"[red]{line}[/]");
        }
        else
        {
            CommandContext.Current.Output.WriteLine(line);
        }
    }

    private static void Summarise(JobTask task, RunResult result, PartyLabels labels, bool isSimulated)
    {
        string reason = labels.In(result.Report.Reason);
        if (result.ExitCode == ExitCode.Failed)
        {
            string detail = result.LastFailure.Length > 0 ? $" A node reported: {TextTable.Printable(labels.In(result.LastFailure))}" : "";
            CommandContext.Current.Error.WriteLine($"The run failed: {reason}. What it committed is kept in {result.Folder}.{detail}");
            return;
        }

        bool succeeded = result.ExitCode == ExitCode.Success;
        if (!task.HasModel && succeeded)
        {
            CommandContext.Current.Output.Write(AnswerIn(result.Folder, labels));
        }

        // A query's standard output is its result alone, and so does not depend on the run's folder.
        var output = task.HasModel ? CommandContext.Current.Output : CommandContext.Current.Error;
        output.WriteLine($"{reason}. {task.Location(succeeded, result.Report.Checkpoint)}");
        if (result.Report.Best is { } best)
        {
            output.WriteLine($"Best model, of round number {result.Report.BestRound}: {best}");
        }

        if (isSimulated && result.Rounds.Count > 0)
        {
            output.WriteLine(TrafficOf(result));
        }

        if (result.ExitCode == ExitCode.Interrupted)
        {
            string command = isSimulated ? "simulate" : "run";
            output.WriteLine($"Resume with: {ProgramName.Current} {command} ... --folder {result.Folder} --resume");
        }
    }

    /// <summary>A query's text. Only its sentences name parties: a cell that looks like a node's name is data.</summary>
    private static string AnswerIn(string folder, PartyLabels labels)
    {
        var stored = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, RunResults.Json)))!;
        var diagnostics = DiagnosticJson.ListIn(stored);
        string text = ResultText.Of(File.ReadAllText(Path.Combine(folder, RunResults.Text)), diagnostics);
        var notes = stored[Reporting.TaskResult.NotesField]!.AsArray().GetValues<string>();
        foreach (string sentence in notes.Concat(diagnostics.Select(diagnostic => diagnostic.Text)).Where(sentence => sentence.Length > 0))
        {
            text = text.Replace(sentence, labels.In(sentence), StringComparison.Ordinal);
        }

        return text;
    }

    private static int List(TextWriter output, ListFormat format)
    {
        output.Write(format switch
        {
            ListFormat.Schema => JobReference.Schema,
            ListFormat.Markdown => JobReference.Markdown,
            _ => JobReference.Text,
        });
        return ExitCode.Success;
    }
}
