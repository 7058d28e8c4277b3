using System.Text.Json.Nodes;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Starts a job's code on one party's data, at a node or in a rehearsal. Its side is <c>demofl/_job_code.py</c>. One start at a time.
/// </summary>
/// <param name="settings">The interpreter and the sandbox.</param>
/// <param name="data">The full path of the data, or of the file that describes its service.</param>
/// <param name="folder">A folder for this job and party, which outlasts a restart.</param>
internal sealed class CodeSite(CodeSettings settings, string data, string folder) : IDisposable
{
    public const string StateName = "state";
    public const string SocketName = "trainer.sock";

    private const string StartName = "start.safetensors";
    private const string SharedMemory = "/dev/shm";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Longer than <c>demofl/_supervisor.py</c> takes to end all processes.</summary>
    private static readonly TimeSpan SupervisorGrace = TimeSpan.FromSeconds(15);

    /// <summary>Holds no rows. It lies in the temporary folder, because a socket needs a short path.</summary>
    private readonly string _private = Directory.CreateTempSubdirectory("demofl.").FullName;

    /// <summary>Holds the handed-over table.</summary>
    private CodeScratch? _scratch;

    /// <summary>That of the last start.</summary>
    private volatile ICodeRuntime? _runtime;

    /// <summary>The trainer's address, which is the same after every start.</summary>
    public string Address => $"unix:{Path.Combine(_private, SocketName)}";

    /// <inheritdoc cref="Node.Trainers.ITrainerProcess.WindowFolder"/>
    public string? WindowFolder { get; private set; }

    /// <summary>The cores for training.</summary>
    public int Threads { get; init; } = Environment.ProcessorCount;

    /// <summary>Receives the output of a rehearsal, in which the first failure ends the run. Null at a node.</summary>
    public Action<string>? Rehearsal { get; init; }

    /// <summary>The path to which the code's start model is saved, or null.</summary>
    public string? StartFile { get; init; }

    /// <summary>Reads the table that the code gets in place of the data's file, which is then hidden; null to show the file.</summary>
    public Func<CancellationToken, TableValue>? Table { get; init; }

    /// <summary>The workspace of the job's project, or null.</summary>
    public CodeWorkspace? Workspace { get; init; }

    /// <summary>The state folder of an earlier job whose local tensors this one continues, or null.</summary>
    public string? EarlierState { get; set; }

    /// <summary>In a rehearsed evaluation: the state folders of earlier runs, by the hashes of their final models.</summary>
    public Dictionary<string, string> StatesOfModels { get; init; } = [];

    /// <inheritdoc cref="CodeSettings.Scheduler"/>
    public IScheduler? Scheduler => settings.Scheduler;

    /// <inheritdoc cref="ICodeRuntime.IsQueued"/>
    public bool IsQueued => _runtime is { IsQueued: true };

    /// <inheritdoc cref="ICodeRuntime.IsOutOfTime"/>
    public bool IsOutOfTime => _runtime is { IsOutOfTime: true };

    private string Exchange => Path.Combine(_private, "out");

    /// <summary>Whether the sandbox keeps this machine's GPUs from the code.</summary>
    public bool HidesGpus =>
        settings is { Sandbox: not SandboxKind.None, Scheduler: null } && !settings.Devices.Any(NvidiaGpu.Is) && NvidiaGpu.IsInstalled();

    public bool HasService => settings.Service is not null;

    /// <inheritdoc cref="DataService.Redact"/>
    public string Redact(string text) => settings.Redact(text);

    /// <inheritdoc cref="ServiceRelay.FindOutageAsync"/>
    public Task<CodeException?> FindOutageAsync(CancellationToken cancellation) =>
        ServiceRelay.FindOutageAsync(settings.Service, cancellation);

    public PackageCheck PackagesOf(CodeArchive code) => new(settings, code, hasTable: Table is not null);

    /// <summary>Tries the interpreter, the sandbox and its devices, without any code. Returns null if there are no devices.</summary>
    /// <exception cref="CodeException">The interpreter or the sandbox fails.</exception>
    public async Task<SandboxDevices?> CheckAsync(CancellationToken cancellation)
    {
        var python = await PythonInstallation.RequireAsync(settings, [], cancellation);
        var runtime = await OpenRuntimeAsync(python, cancellation);
        return await ProbeDevicesAsync(runtime, python, cancellation);
    }

    /// <summary>Unpacks the code afresh, and starts it. The caller disposes of the process.</summary>
    /// <param name="code">The code.</param>
    /// <param name="starting">Called after all checks, just before the code starts. An exception prevents that.</param>
    /// <param name="cancellation">Interrupts the checks.</param>
    /// <exception cref="CodeException">The interpreter, the launcher or the sandbox cannot run it, or its data service is down.</exception>
    public async Task<CodeProcess> StartAsync(CodeArchive code, Action starting, CancellationToken cancellation)
    {
        if (settings.Launcher is not "" && code.Entry != CodeArchive.Script)
        {
            const string Reason = $"its launcher needs a script, and the job's code has no {CodeArchive.Script}";
            throw new CodeException(Reason, Reason);
        }

        if (await FindOutageAsync(cancellation) is { } outage)
        {
            throw outage;
        }

        var packages = PackageCheck.PackagesAtStart(settings, code, hasTable: Table is not null);
        var python = await PythonInstallation.RequireAsync(settings, packages, cancellation);
        var runtime = await OpenRuntimeAsync(python, cancellation);
        ReportDevices(await ProbeDevicesAsync(runtime, python, cancellation));
        string files = Renew(Path.Combine(folder, "code"));
        code.Unpack(files);

        var variables = python.Variables();
        AddInputs(variables, runtime, cancellation);
        string entry = Path.Combine(runtime.Show(files, "/job/code"), code.Entry);
        var command = new CodeCommand(python.Executable, ArgumentsOf(entry, runtime))
        {
            Variables = variables,
            Grace = runtime.IsConfined ? TimeSpan.Zero : SupervisorGrace,
            OnLine = Rehearsal is null ? null : line => Rehearsal(Redact(line)),
        };
        starting();
        _runtime = runtime;
        return ServiceForwarder.Start(runtime, command, settings);
    }

    /// <summary>Waits until the trainer listens at <see cref="Address"/>. Returns false if it has failed instead.</summary>
    public async Task<bool> ListensAsync(CodeProcess process, CancellationToken cancellation)
    {
        await _runtime!.AllocatedAsync(cancellation);
        while (!File.Exists(Path.Combine(Exchange, SocketName)))
        {
            if (process.Exit.IsCompleted)
            {
                return false;
            }

            await Task.Delay(PollInterval, cancellation);
        }

        if (StartFile is not null && !TryTake(StartName, StartFile))
        {
            return false;
        }

        return TryTake(SocketName, Path.Combine(_private, SocketName));
    }

    public void Dispose()
    {
        CodeFolders.Remove(_private);
        _scratch?.Dispose();
        if (WindowFolder is not null)
        {
            CodeFolders.Remove(WindowFolder);
        }
    }

    /// <summary>Gives the code its data and its folders, and names them in its environment.</summary>
    private void AddInputs(Dictionary<string, string> variables, ICodeRuntime runtime, CancellationToken cancellation)
    {
        string state = Directory.CreateDirectory(Path.Combine(folder, StateName)).FullName;
        string? dataOfTable = null;
        if (Table is not null)
        {
            dataOfTable = Workspace?.Workspace.Digest();
            string table = WriteTable(Table(cancellation));
            variables["DEMOFL_TABLE"] = runtime.Show(table, "/job/table");
        }
        else if (settings.Service is null)
        {
            variables["DEMOFL_DATA"] = runtime.Data!;
        }

        variables["DEMOFL_STATE"] = runtime.Share(state, "/job/state");
        string? files = Rehearsal is null
            ? Workspace?.OpenFiles(dataOfTable)
            : Directory.CreateDirectory(Path.Combine(folder, "workspace")).FullName;
        CodeWorkspace.Mount(files, runtime, variables);
        if (WindowFolder is not null)
        {
            variables["DEMOFL_WINDOWS"] = runtime.Share(WindowFolder, "/job/windows");
        }

        if (Rehearsal is not null)
        {
            variables["DEMOFL_REHEARSAL"] = ShowStatesOfModels(runtime);
        }

        // A launcher divides the cores among its own processes.
        if (settings.Launcher is "")
        {
            variables["OMP_NUM_THREADS"] = $"{Threads}";
        }
    }

    private string ShowStatesOfModels(ICodeRuntime runtime)
    {
        var shown = new JsonObject();
        foreach (var (model, path) in StatesOfModels)
        {
            shown[model] = runtime.Show(path, $"/job/earlier/{model}");
        }

        return shown.ToJsonString();
    }

    private List<string> ArgumentsOf(string entry, ICodeRuntime runtime)
    {
        // Without a sandbox, a further process adopts the code's children, and ends them.
        List<string> words = runtime.IsConfined ? [] : ["-m", "demofl._supervisor"];
        string exchange = runtime.Share(Renew(Exchange), "/job/out");
        words.AddRange("-m", "demofl._job_code", entry, exchange, $"--launcher={settings.Launcher}");
        if (Directory.Exists(EarlierState))
        {
            words.AddRange("--earlier", runtime.Show(EarlierState, "/job/earlier"));
        }

        if (Rehearsal is not null)
        {
            words.Add("--rehearse");
        }

        if (StartFile is not null)
        {
            words.Add("--save-start");
        }

        return words;
    }

    private string WriteTable(TableValue table)
    {
        _scratch ??= new CodeScratch(settings.State);
        string path = Path.Combine(_scratch.FullName, "table");
        using var file = File.Create(path);
        ValueFormat.Write(file, table);
        return path;
    }

    private async Task<ICodeRuntime> OpenRuntimeAsync(PythonInstallation python, CancellationToken cancellation)
    {
        var needs = new RuntimeNeeds(python.Folders, data, _private, TrialProgram: python.Executable)
        {
            HidesData = Table is not null || settings.Service is not null,
            Links = python.Links(),
        };
        var runtime = await CodeRuntimes.OpenAsync(settings, needs, cancellation);
        bool needsWindows = runtime.IsConfined && Scheduler is null && Rehearsal is null && !Directory.Exists(WindowFolder);
        if (OperatingSystem.IsLinux() && needsWindows && Directory.Exists(SharedMemory))
        {
            const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            WindowFolder = Directory.CreateDirectory(Path.Combine(SharedMemory, $"demofl.{Guid.NewGuid():N}"), Private).FullName;
        }

        return runtime;
    }

    private async Task<SandboxDevices?> ProbeDevicesAsync(ICodeRuntime runtime, PythonInstallation python, CancellationToken cancellation)
    {
        if (!runtime.IsConfined || settings.Devices is [] || Scheduler is not null)
        {
            return null;
        }

        return await SandboxDevices.ProbeAsync(runtime, python, NvidiaGpu.WithDriver(settings.Devices), cancellation);
    }

    /// <summary>Most scripts use the CPU without a word if they find no GPU.</summary>
    private void ReportDevices(SandboxDevices? devices)
    {
        if (devices?.Fault() is { } fault)
        {
            string text = $"The code may fall back to the CPU: {fault.Cause}. Fix: {fault.Remedy}.";
            DiagnosticSink.Report(NodeCodes.CodeDeviceUnusable.Of(text));
        }
        else if (HidesGpus)
        {
            const string Text = "The sandbox hides this machine's GPU from the code. To offer it, pass --sandbox-device /dev/nvidia0.";
            DiagnosticSink.Report(NodeCodes.CodeWithoutGpu.Of(Text));
        }
    }

    /// <summary>Moves a file out of the code's reach before it looks at it. A link would lead the node to another socket or file.</summary>
    private bool TryTake(string name, string target)
    {
        string taken = Path.Combine(_private, "taken");
        Directory.Move(Path.Combine(Exchange, name), taken);
        if (new FileInfo(taken) is not { LinkTarget: null, Exists: true })
        {
            File.Delete(taken);
            return false;
        }

        File.Move(taken, target, overwrite: true);
        return true;
    }

    private static string Renew(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }

        return Directory.CreateDirectory(path).FullName;
    }
}
