using System.Text.Json.Nodes;
using DemoFl.Functions;
using DemoFl.Hosting.Processes;
using DemoFl.Storage;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Starts a job's code on one party's data, at a node or in a rehearsal. Its side is <c>demofl/_job_code.py</c>. One start at a time.
/// </summary>
/// <param name="settings">The interpreter and the sandbox.</param>
/// <param name="data">The full path of the data.</param>
/// <param name="folder">A folder for this job and party, which outlasts a restart.</param>
internal sealed class CodeSite(CodeSettings settings, string data, string folder) : IDisposable
{
    public const string StateName = "state";

    private const string SocketName = "trainer.sock";
    private const string StartName = "start.safetensors";
    private const string SharedMemory = "/dev/shm";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Longer than <c>demofl/_supervisor.py</c> takes to end all processes.</summary>
    private static readonly TimeSpan SupervisorGrace = TimeSpan.FromSeconds(15);

    private readonly string _private = Directory.CreateTempSubdirectory("demofl.").FullName;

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

    /// <summary>The state folder of an earlier job whose local tensors this one continues, or null.</summary>
    public string? EarlierState { get; set; }

    /// <summary>In a rehearsed evaluation: the state folders of earlier runs, by the hashes of their final models.</summary>
    public Dictionary<string, string> StatesOfModels { get; init; } = [];

    private string Exchange => Path.Combine(_private, "out");

    /// <summary>Whether the sandbox keeps this machine's GPUs from the code.</summary>
    public bool HidesGpus => settings.Sandbox != SandboxKind.None && !settings.Devices.Any(NvidiaGpu.Is) && NvidiaGpu.IsInstalled();

    /// <summary>Tries the interpreter, the sandbox and its devices, without any code. Returns null if there are no devices.</summary>
    /// <exception cref="CodeException">The interpreter or the sandbox fails.</exception>
    public async Task<SandboxDevices?> CheckAsync(CancellationToken cancellation)
    {
        var python = await PythonInstallation.RequireAsync(settings.Python!, [], cancellation);
        return await ProbeDevicesAsync(await OpenSandboxAsync(python, cancellation), python, cancellation);
    }

    /// <summary>Unpacks the code afresh, and starts it. The caller disposes of the process.</summary>
    /// <param name="code">The code.</param>
    /// <param name="starting">Called after all checks, just before the code starts. An exception prevents that.</param>
    /// <param name="cancellation">Interrupts the checks.</param>
    /// <exception cref="CodeException">The interpreter, the launcher or the sandbox cannot run it.</exception>
    public async Task<CodeProcess> StartAsync(CodeArchive code, Action starting, CancellationToken cancellation)
    {
        if (settings.Launcher is not "" && code.Entry != CodeArchive.Script)
        {
            const string Reason = $"its launcher needs a script, and the job's code has no {CodeArchive.Script}";
            throw new CodeException(Reason, Reason);
        }

        var python = await PythonInstallation.RequireAsync(settings.Python!, code.Requirements, cancellation);
        var sandbox = await OpenSandboxAsync(python, cancellation);
        ReportDevices(await ProbeDevicesAsync(sandbox, python, cancellation));
        string files = Renew(Path.Combine(folder, "code"));
        code.Unpack(files);
        string state = Directory.CreateDirectory(Path.Combine(folder, StateName)).FullName;
        string shownData = sandbox is null ? data : DataInSandbox;
        var variables = new Dictionary<string, string?>
        {
            ["DEMOFL_DATA"] = Table is null ? shownData : null,
            ["DEMOFL_TABLE"] = Table is null ? null : ReadOnly(WriteTable(Table(cancellation)), "/job/table"),
            ["DEMOFL_STATE"] = Writable(state, "/job/state"),
            ["DEMOFL_WINDOWS"] = WindowFolder is null ? null : Writable(WindowFolder, "/job/windows"),
            ["DEMOFL_REHEARSAL"] = Rehearsal is null ? null : ShowStatesOfModels(),
            ["OMP_NUM_THREADS"] = settings.Launcher is "" ? $"{Threads}" : null,
            ["PYTHONPATH"] = string.Join(':', python.SearchPath),
            ["PYTHONDONTWRITEBYTECODE"] = "1",
            ["PYTHONUNBUFFERED"] = "1",
        };
        List<string> words = ["-m", "demofl._job_code", Path.Combine(ReadOnly(files, "/job/code"), code.Entry)];
        words.AddRange(Writable(Renew(Exchange), "/job/out"), $"--launcher={settings.Launcher}");
        words.AddRange(Directory.Exists(EarlierState) ? ["--earlier", ReadOnly(EarlierState, "/job/earlier")] : []);
        words.AddRange(Rehearsal is null ? [] : ["--rehearse"]);
        words.AddRange(StartFile is null ? [] : ["--save-start"]);

        foreach (var (name, value) in settings.Variables)
        {
            variables[name] = value;
        }

        var start = sandbox?.Command(python.Executable) ?? StartInfo.Of(python.Executable, ["-m", "demofl._supervisor"]);
        start.WorkingDirectory = "/";
        words.ForEach(start.ArgumentList.Add);
        foreach (var (name, value) in variables.Where(variable => variable.Value is not null))
        {
            start.Environment[name] = value;
        }

        starting();
        return new CodeProcess(start, sandbox is null ? SupervisorGrace : TimeSpan.Zero, Rehearsal);

        string ShowStatesOfModels()
        {
            var shown = new JsonObject();
            foreach (var (model, path) in StatesOfModels)
            {
                shown[model] = ReadOnly(path, $"/job/earlier/{model}");
            }

            return shown.ToJsonString();
        }

        string ReadOnly(string path, string target)
        {
            sandbox?.Show(path, target);
            return sandbox is null ? path : target;
        }

        string Writable(string path, string target)
        {
            sandbox?.AddWritable(path, target);
            return sandbox is null ? path : target;
        }
    }

    /// <summary>Waits until the trainer listens at <see cref="Address"/>. Returns false if it has failed instead.</summary>
    public async Task<bool> ListensAsync(CodeProcess process, CancellationToken cancellation)
    {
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
        Remove(_private);
        if (WindowFolder is not null)
        {
            Remove(WindowFolder);
        }
    }

    /// <summary>Deletes a folder as far as possible. Links in it are not followed.</summary>
    public static void Remove(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is gone, or the code has taken the permissions off a folder of its own.
        }
    }

    /// <summary>A file keeps its extension, by which readers choose a format.</summary>
    private string DataInSandbox => Directory.Exists(data) ? "/job/data" : $"/job/data{Path.GetExtension(data)}";

    private string WriteTable(TableValue table)
    {
        string path = Path.Combine(_private, "table");
        using var file = File.Create(path);
        ValueFormat.Write(file, table);
        return path;
    }

    private async Task<Sandbox?> OpenSandboxAsync(PythonInstallation python, CancellationToken cancellation)
    {
        if (settings.Sandbox == SandboxKind.None)
        {
            return null;
        }

        string[] hidden = Table is null ? [.. settings.Hidden] : [.. settings.Hidden, data];
        var sandbox = new Sandbox(hidden, searched: [data, .. settings.Folders], shown: [.. python.Folders, .. settings.Folders]);
        if (Table is null)
        {
            sandbox.Show(data, DataInSandbox);
        }

        sandbox.AddNames(_private);
        sandbox.AddDevices(NvidiaGpu.WithDriver(settings.Devices));
        sandbox.Variables = settings.Variables;
        await sandbox.RequireAsync(python.Executable, cancellation);
        if (OperatingSystem.IsLinux() && Rehearsal is null && Directory.Exists(SharedMemory) && !Directory.Exists(WindowFolder))
        {
            const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            WindowFolder = Directory.CreateDirectory(Path.Combine(SharedMemory, $"demofl.{Guid.NewGuid():N}"), Private).FullName;
        }

        return sandbox;
    }

    private async Task<SandboxDevices?> ProbeDevicesAsync(Sandbox? sandbox, PythonInstallation python, CancellationToken cancellation) =>
        sandbox is null || settings.Devices is []
            ? null
            : await SandboxDevices.ProbeAsync(sandbox, python, NvidiaGpu.WithDriver(settings.Devices), cancellation);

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
