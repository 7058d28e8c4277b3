using System.Diagnostics;
using DemoFl.Hosting.Processes;
using DemoFl.Storage;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Prepares the command of a runner: <c>demofl._site_functions</c> for Python, or the embedded script for R. Its sandbox has the code and
/// the exchange folder, but no job's state, and never the file of a table that the node hands over.
/// </summary>
/// <param name="settings">The interpreters and the sandbox.</param>
/// <param name="folder">An empty private folder, which lasts as long as the process.</param>
internal sealed class RunnerCommand(CodeSettings settings, string folder)
{
    private static readonly string[] RunnerParts = ["values.R", "site.R"];

    private Sandbox? _sandbox;

    /// <summary>The file or folder that the code reads itself, or null.</summary>
    public string? Data { get; init; }

    /// <summary>The cores for numerical libraries.</summary>
    public int Threads { get; init; }

    /// <summary>The only folder that both the node and the code can write to.</summary>
    public string Exchange { get; } = Path.Combine(folder, "exchange");

    /// <summary><see cref="Data"/> as the code sees it, once the command is prepared.</summary>
    public string? ShownData { get; private set; }

    /// <summary>Checks the interpreter, the packages and the sandbox, and unpacks the code.</summary>
    /// <exception cref="CodeException">One of them cannot run the code.</exception>
    public async Task<ProcessStartInfo> PrepareAsync(CodeArchive code, CancellationToken cancellation)
    {
        var start = code.Entry == CodeArchive.RFunctions ? await ForRAsync(code, cancellation) : await ForPythonAsync(code, cancellation);
        start.WorkingDirectory = "/";
        start.Environment["OMP_NUM_THREADS"] = $"{Threads}";
        foreach (var (name, value) in settings.Variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }

    private async Task<ProcessStartInfo> ForPythonAsync(CodeArchive code, CancellationToken cancellation)
    {
        var python = await PythonInstallation.ForFunctionsAsync(settings.Python!, code.Requirements, cancellation);
        await OpenSandboxAsync(python.Folders, cancellation);
        var start = CommandOf(python.Executable, ["-m", "demofl._site_functions"], code);
        start.Environment["PYTHONPATH"] = string.Join(Path.PathSeparator, python.SearchPath);
        start.Environment["PYTHONDONTWRITEBYTECODE"] = "1";
        start.Environment["PYTHONUNBUFFERED"] = "1";

        // All sites must iterate over a set of texts in the same order, or their sums would add unlike cells.
        start.Environment["PYTHONHASHSEED"] = "0";
        return start;
    }

    private async Task<ProcessStartInfo> ForRAsync(CodeArchive code, CancellationToken cancellation)
    {
        var r = await RInstallation.RequireAsync(settings, code.Requirements, folder, cancellation);
        await OpenSandboxAsync(r.Folders, cancellation);
        string runner = Path.Combine(folder, "runner.R");
        await using (var file = File.Create(runner))
        {
            foreach (string name in RunnerParts)
            {
                await using var part = typeof(RunnerCommand).Assembly.GetManifestResourceStream(name)!;
                await part.CopyToAsync(file, cancellation);
            }
        }

        var start = CommandOf(r.Executable, ["--vanilla", ReadOnly(runner, "/job/runner.R")], code);
        start.Environment["R_LIBS"] = string.Join(Path.PathSeparator, r.Libraries);
        return start;
    }

    private async Task OpenSandboxAsync(string[] interpreter, CancellationToken cancellation)
    {
        if (settings.Sandbox == SandboxKind.None)
        {
            return;
        }

        string[] searched = Data is null ? [.. settings.Folders] : [Data, .. settings.Folders];
        _sandbox = new Sandbox(settings.Hidden, searched, shown: [.. interpreter, .. settings.Folders]) { Variables = settings.Variables };
        _sandbox.AddNames(folder);
        _sandbox.AddDevices(NvidiaGpu.WithDriver(settings.Devices));

        // The interpreter has just run outside, so only the sandbox itself is tried.
        await _sandbox.RequireAsync("/bin/true", cancellation);
    }

    private ProcessStartInfo CommandOf(string program, string[] words, CodeArchive code)
    {
        string files = Path.Combine(folder, "code");
        code.Unpack(files);
        Directory.CreateDirectory(Exchange);
        if (Data is not null)
        {
            // A file keeps its extension, by which readers choose a format.
            ShownData = ReadOnly(Data, Directory.Exists(Data) ? "/job/data" : $"/job/data{Path.GetExtension(Data)}");
        }

        _sandbox?.AddWritable(Exchange, "/job/out");
        string[] arguments = [.. words, ReadOnly(files, "/job/code"), _sandbox is null ? Exchange : "/job/out"];
        var start = _sandbox?.Command(program) ?? StartInfo.Of(program, []);
        Array.ForEach(arguments, start.ArgumentList.Add);
        return start;
    }

    private string ReadOnly(string path, string target)
    {
        _sandbox?.Show(path, target);
        return _sandbox is null ? path : target;
    }
}
