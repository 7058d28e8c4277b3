using System.ComponentModel;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Processes;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting.Runs;

/// <summary>The Python processes of a local run's trainers, one per party. Their side is <c>demofl/_party.py</c>.</summary>
internal sealed class LocalTrainers(RunOptions options, TextWriter messages, Action<Diagnostic> report) : IAsyncDisposable
{
    private const string Ready = "demofl trainer at ";
    private const string Failed = "demofl trainer failed ";

    private readonly List<ChildProcess> _processes = [];
    private readonly List<CodeRehearsal> _rehearsals = [];
    private readonly TaskCompletionSource<CliException> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _reporter;
    private RehearsedStates? _states;
    private CodeTable? _table;

    /// <summary>Completes when a trainer raises an exception, or its process ends.</summary>
    public Task<CliException> Failure => _failure.Task;

    /// <summary>Returns the parties with their trainers' addresses, once all are listening.</summary>
    /// <param name="parties">All parties of the run.</param>
    /// <param name="start">Where the first party saves the initial model; null if there is one.</param>
    /// <param name="cancellation">Interrupts the wait.</param>
    /// <exception cref="CliException">Python is missing, or a trainer fails to load.</exception>
    public async Task<LocalParty[]> StartAsync(IReadOnlyList<LocalParty> parties, string? start, CancellationToken cancellation)
    {
        List<Task<LocalParty>> starting = [];
        foreach (var (index, party) in parties.Index())
        {
            string? startFile = index == 0 ? start : null;
            starting.Add(party.IsScript ? Start(party, index, parties.Count, startFile) : Task.FromResult(party));
        }

        return await WaitForAllAsync(starting, cancellation);
    }

    /// <summary>The same for a job's own code, which trains every party.</summary>
    public async Task<LocalParty[]> StartAsync(JobValues job, CodeArchive code, string? start, CancellationToken cancellation)
    {
        RunPlace.MakePrivate(options.Folder);
        var settings = await CodeRehearsal.CompleteAsync(options.Code with { Hidden = [options.Folder] }, cancellation);
        _states = new RehearsedStates(job, options, code);
        _table = CodeTable.Of(options.Resume ? job.WithInputsIn(options.Folder) : job);
        List<Task<LocalParty>> starting = [];
        foreach (var (index, party) in options.Parties.Index())
        {
            string? startFile = index == 0 ? start : null;
            starting.Add(Start(party, code, settings, _states, startFile));
        }

        return await WaitForAllAsync(starting, cancellation);
    }

    /// <inheritdoc cref="RehearsedStates.NoteResult"/>
    public void NoteResult(string? checkpoint) => _states?.NoteResult(checkpoint);

    /// <summary>Passes on a line of a trainer's output, which may be a diagnostic.</summary>
    public static void Show(string line, string party, TextWriter messages, Action<Diagnostic> report)
    {
        if (DiagnosticLine.Parse(line) is { } diagnostic)
        {
            report(diagnostic.ForOwner());
        }
        else if (line.Length > 0)
        {
            messages.WriteLine($"{party}: {line}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_rehearsals.Select(rehearsal => rehearsal.DisposeAsync().AsTask()));
        await Task.WhenAll(_processes.Select(process => process.StopAsync()));
        if (_processes.Find(process => process.Name == _reporter) is { } failed)
        {
            ShowErrors(failed, (await Failure).Message);
        }

        _processes.ForEach(process => process.Dispose());
    }

    /// <summary>DEMOFL_PYTHON, or the virtual environment's that this program is installed in, or the PATH's.</summary>
    public static string Interpreter()
    {
        string name = OperatingSystem.IsWindows() ? "python.exe" : "python3";
        if (CommandContext.Current.Variable("DEMOFL_PYTHON") is { Length: > 0 } named)
        {
            return named;
        }

        if (File.Exists(Path.Combine(AppContext.BaseDirectory, "..", "pyvenv.cfg")))
        {
            return Path.Combine(AppContext.BaseDirectory, name);
        }

        // Process.Start would look beside this program and in the working directory first.
        return (CommandContext.Current.Variable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists, name);
    }

    private static CliException NoPython(string interpreter) =>
        new($"--trainer needs the Python package demofl, and {interpreter} is missing or lacks it. Install it, or set DEMOFL_PYTHON.");

    private static CliException FailureOf(string party, string why, int exitCode) => new($"The trainer of {party} failed: {why}", exitCode);

    /// <summary>Shows the end of the script's standard error, to which a failure may refer, unless the failure quotes it.</summary>
    private void ShowErrors(ChildProcess process, string failure)
    {
        foreach (string line in process.Errors.Split(Environment.NewLine).Where(line => !failure.Contains(line, StringComparison.Ordinal)))
        {
            messages.WriteLine($"{process.Name}: {line}");
        }
    }

    /// <summary>Waits until all trainers listen, or throws the failure of the first that fails.</summary>
    private async Task<LocalParty[]> WaitForAllAsync(List<Task<LocalParty>> starting, CancellationToken cancellation)
    {
        var ready = Task.WhenAll(starting);
        if (await Task.WhenAny(ready, Failure).WaitAsync(cancellation) != ready)
        {
            throw await Failure;
        }

        return await ready;
    }

    private Task<LocalParty> Start(LocalParty party, CodeArchive code, CodeSettings settings, RehearsedStates states, string? start)
    {
        var ready = new TaskCompletionSource<LocalParty>(TaskCreationOptions.RunContinuationsAsynchronously);
        settings = CodeRehearsal.OnData(settings, party.Trainer!, _table);
        var site = new CodeSite(settings, RehearsedStates.DataOf(party), states.Open(party))
        {
            Threads = Math.Max(1, Environment.ProcessorCount / options.Parties.Count),
            StartFile = start,
            Table = _table is { } table ? reading => table.ReadOwn(RehearsedStates.DataOf(party), reading) : null,
            EarlierState = states.OfStart(party),
            StatesOfModels = states.OfModels(party),
            Rehearsal = OnLine,
        };
        var rehearsal = new CodeRehearsal(code, site);
        _rehearsals.Add(rehearsal);
        rehearsal.Start(OnListening, OnFailure);
        return ready.Task;

        void OnListening() => ready.SetResult(party with { Data = DataSettings.TrainerPrefix + site.Address });

        void OnFailure(string why)
        {
            int exitCode = ready.Task.IsCompleted ? ExitCode.Failed : ExitCode.Usage;
            _failure.TrySetResult(FailureOf(party.Name, why, exitCode));
        }

        void OnLine(string line)
        {
            if (line.StartsWith(Failed, StringComparison.Ordinal))
            {
                string lastLine = TextTable.Printable(line[Failed.Length..]).TrimEnd('.');
                _failure.TrySetResult(FailureOf(party.Name, CodeRehearsal.ReasonOf(code, lastLine), ExitCode.Failed));
            }
            else
            {
                Show(line, party.Name, messages, report);
            }
        }
    }

    private Task<LocalParty> Start(LocalParty party, int index, int count, string? start)
    {
        var ready = new TaskCompletionSource<LocalParty>(TaskCreationOptions.RunContinuationsAsynchronously);
        var python = StartInfo.Of(Interpreter(), ["-u", "-m", "demofl._party", party.Trainer!, start ?? ""]);

        // Windows would encode the pipes in its ANSI code page, in which printing a progress bar raises an exception.
        python.Environment["PYTHONIOENCODING"] = "utf-8:backslashreplace";
        python.Environment["DEMOFL_PARTY"] = $"{index}";
        python.Environment["DEMOFL_PARTIES"] = $"{count}";
        python.Environment["DEMOFL_PARTY_STATE"] = Path.Combine(options.Folder, "local", $"{party.Name}.pt");
        python.Environment["DEMOFL_PARTY_RESUMES"] = options.Resume ? "1" : "0";
        python.Environment.TryAdd("OMP_NUM_THREADS", $"{Math.Max(1, Environment.ProcessorCount / count)}");
        try
        {
            _processes.Add(ChildProcess.Start(party.Name, python, OnLine));
        }
        catch (Win32Exception)
        {
            throw NoPython(python.FileName);
        }

        _ = WatchAsync(_processes[^1], python.FileName, ready.Task);
        return ready.Task;

        void OnLine(string line)
        {
            if (line.StartsWith(Ready, StringComparison.Ordinal))
            {
                ready.TrySetResult(party with { Data = DataSettings.TrainerPrefix + line[Ready.Length..] });
            }
            else if (line.StartsWith(Failed, StringComparison.Ordinal))
            {
                if (_failure.TrySetResult(FailureOf(party.Name, $"{JsonNode.Parse(line[Failed.Length..])}", ExitCode.Failed)))
                {
                    _reporter = party.Name;
                }
            }
            else
            {
                Show(line, party.Name, messages, report);
            }
        }
    }

    private async Task WatchAsync(ChildProcess process, string interpreter, Task ready)
    {
        int exitCode = await process.Completion;
        string why = process.Errors.Length > 0 ? process.Errors : $"exit code {exitCode}";
        _failure.TrySetResult(
            RuntimeErrors.IsMissingModule(why, "demofl._party")
                ? NoPython(interpreter)
                : FailureOf(process.Name, why, ready.IsCompleted ? ExitCode.Failed : ExitCode.Usage)
        );
    }
}
