using DemoFl.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Prepares the command of a runner: <c>demofl._site_functions</c> for Python, or the embedded script for R. Its sandbox has the code and
/// the exchange folder, but no job's state, and never the file of a table that the node hands over.
/// </summary>
/// <param name="settings">The interpreters and the sandbox.</param>
/// <param name="folder">An empty private folder, which lasts as long as the process.</param>
internal sealed class RunnerCommand(CodeSettings settings, string folder)
{
    private static readonly string[] RunnerParts = ["values.R", "site.R"];

    /// <summary>The file or folder that the code reads itself, or null.</summary>
    public string? Data { get; init; }

    /// <summary>Whether the code gets a table.</summary>
    public bool HasTable { get; init; }

    /// <summary>Those of the interpreter and of the packages that the code uses, once the command is prepared.</summary>
    public SiteVersions Versions { get; private set; } = SiteVersions.None;

    /// <summary>The cores for numerical libraries.</summary>
    public int Threads { get; init; }

    /// <summary>The only folder that both the node and the code can write to.</summary>
    public string Exchange { get; } = Path.Combine(folder, "exchange");

    /// <summary><see cref="Data"/> as the code sees it, once the command is prepared.</summary>
    public string? ShownData { get; private set; }

    /// <summary>Checks the interpreter, the packages and the runtime, and unpacks the code.</summary>
    /// <exception cref="CodeException">One of them cannot run the code.</exception>
    public async Task<(ICodeRuntime Runtime, CodeCommand Command)> PrepareAsync(CodeArchive code, CancellationToken cancellation)
    {
        bool isR = code.Entry == CodeArchive.RFunctions;
        var (runtime, command) = isR ? await ForRAsync(code, cancellation) : await ForPythonAsync(code, cancellation);
        command.Variables["OMP_NUM_THREADS"] = $"{Threads}";

        string files = Path.Combine(folder, "code");
        code.Unpack(files);
        Directory.CreateDirectory(Exchange);
        ShownData = runtime.Data;
        string shownExchange = runtime.Share(Exchange, "/job/out");
        string shownFiles = runtime.Show(files, "/job/code");
        return (runtime, command with { Arguments = [.. command.Arguments, shownFiles, shownExchange] });
    }

    private async Task<(ICodeRuntime, CodeCommand)> ForPythonAsync(CodeArchive code, CancellationToken cancellation)
    {
        var packages = PackageCheck.PackagesAtStart(settings, code, HasTable);
        var python = await PythonInstallation.ForFunctionsAsync(settings, packages, UsedPackages.In(code, HasTable), cancellation);
        Versions = new SiteVersions(python.Versions);
        var runtime = await OpenRuntimeAsync(python.Folders, python.Links(), cancellation);
        var command = new CodeCommand(python.Executable, ["-m", "demofl._site_functions"]) { Variables = python.Variables() };

        // All sites must iterate over a set of texts in the same order, or their sums would add unlike cells.
        command.Variables["PYTHONHASHSEED"] = "0";
        return (runtime, command);
    }

    private async Task<(ICodeRuntime, CodeCommand)> ForRAsync(CodeArchive code, CancellationToken cancellation)
    {
        var r = await RInstallation.RequireAsync(settings, code.Requirements, UsedPackages.In(code, HasTable), cancellation);
        Versions = r.Versions;
        var runtime = await OpenRuntimeAsync(r.Folders, r.Links(), cancellation);
        string runner = Path.Combine(folder, "runner.R");
        await using (var file = File.Create(runner))
        {
            foreach (string name in RunnerParts)
            {
                await using var part = typeof(RunnerCommand).Assembly.GetManifestResourceStream(name)!;
                await part.CopyToAsync(file, cancellation);
            }
        }

        var command = new CodeCommand(r.Executable, ["--vanilla", runtime.Show(runner, "/job/runner.R")]);
        command.Variables["R_LIBS"] = string.Join(Path.PathSeparator, r.Libraries);
        return (runtime, command);
    }

    /// <summary>The interpreter has just run outside, so only the runtime itself is tried.</summary>
    private Task<ICodeRuntime> OpenRuntimeAsync(string[] interpreter, string[] links, CancellationToken cancellation) =>
        CodeRuntimes.OpenAsync(
            settings,
            new RuntimeNeeds(interpreter, Data, folder, TrialProgram: "/bin/true") { Links = links },
            cancellation
        );
}
