using System.Diagnostics;

namespace DemoFl.JobCode;

/// <summary>Opens the runtime that the owner's settings name.</summary>
internal static class CodeRuntimes
{
    private const long InspectionBytes = 512 << 20;

    /// <summary>Tries the runtime with a program that has no job's code, so that a fault of the one is not taken for the other's.</summary>
    /// <param name="settings">The owner's settings, with the paths to hide.</param>
    /// <param name="needs">The interpreter and the data.</param>
    /// <param name="cancellation">Interrupts the trial.</param>
    /// <exception cref="CodeException">The runtime cannot start, or cannot hide a secret.</exception>
    public static async Task<ICodeRuntime> OpenAsync(CodeSettings settings, RuntimeNeeds needs, CancellationToken cancellation)
    {
        if (settings.Scheduler is not null)
        {
            return new RemoteRuntime(settings, needs);
        }

        string? shownData = needs.HidesData ? null : needs.Data;
        ReportUnwatched(settings);
        if (settings.Sandbox == SandboxKind.None)
        {
            if (settings.Limits.Scratch is not null)
            {
                CodeLimits.ReportUnenforced(settings, "scratch", "without a sandbox, the code can write anywhere", "use the sandbox");
            }

            return new Unconfined(shownData, settings);
        }

        string[] searched = needs.Data is null ? [.. settings.Folders] : [needs.Data, .. settings.Folders];
        string[] shown = [.. needs.InterpreterFolders, .. settings.Folders];
        string[] hidden = needs.HidesData ? [.. settings.Hidden, needs.Data!] : [.. settings.Hidden];
        if (settings.Image is not null)
        {
            return await OpenImageAsync(settings, new HiddenPaths(hidden, searched), shownData, cancellation);
        }

        var sandbox = new Sandbox(hidden, searched, shown, await TemporarySizeAsync(settings, cancellation)) { Settings = settings };
        Array.ForEach(needs.Links, sandbox.Follow);
        sandbox.AddNames(needs.Scratch);
        sandbox.AddDevices(NvidiaGpu.WithDriver(settings.Devices));
        if (shownData is not null)
        {
            sandbox.AddData(shownData);
        }

        await sandbox.RequireAsync(needs.TrialProgram, cancellation);
        return sandbox;
    }

    /// <summary>Completes a process's description with a command's arguments and variables, and starts it.</summary>
    public static CodeProcess Start(
        ProcessStartInfo start,
        CodeCommand command,
        CodeSettings settings,
        IReadOnlyList<string> shared,
        int? adopter = null
    )
    {
        start.WorkingDirectory = "/";
        foreach (string argument in command.Arguments)
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in command.Variables.Concat(settings.Variables))
        {
            start.Environment[name] = value;
        }

        var watch = LimitWatch.For(settings.Limits, shared, adopter: adopter);
        return new CodeProcess(start, command.Grace, command.OnLine, new CodeGuard { Watch = watch });
    }

    /// <summary>The place for a script of ours that describes the interpreter. It gets neither code nor data.</summary>
    /// <exception cref="CodeException">The image is not the pinned one.</exception>
    public static async Task<ICodeRuntime> ForInspectionAsync(CodeSettings settings, CancellationToken cancellation)
    {
        if (settings.Image is null)
        {
            return new Unconfined(data: null, settings with { Limits = new() });
        }

        if (settings.Kubernetes is { } pod)
        {
            // A pod that asks for little does not wait for a GPU. A quota that needs the owner's limit on cores needs one here too.
            var small = settings with
            {
                Kubernetes = pod with { Gpus = null, Cpus = pod.Cpus is null ? null : 1 },
                Limits = new() { Memory = InspectionBytes },
            };
            return new RemoteRuntime(small, new RuntimeNeeds([], Data: null, Scratch: "", TrialProgram: ""));
        }

        return await Container.OpenAsync(settings with { Devices = [] }, new HiddenPaths(settings.Hidden, settings.Folders), cancellation);
    }

    /// <summary>Ends what a killed process of this node has left in its runtimes.</summary>
    public static async Task RemoveLeftoversAsync(IReadOnlyList<CodeSettings> runtimes)
    {
        foreach (var runtime in runtimes.Where(runtime => runtime.Slurm is not null).DistinctBy(runtime => runtime.Slurm!.Folder))
        {
            await runtime.Slurm!.RemoveLeftoversAsync(runtime.Label);
        }

        if (runtimes.FirstOrDefault(runtime => runtime.Kubernetes is not null) is { } ofPods)
        {
            await ofPods.Kubernetes!.RemoveLeftoversAsync(ofPods.Label);
        }

        var ofEngines = runtimes.Where(runtime => runtime is { Image: not null, Kubernetes: null });
        foreach (var runtime in ofEngines.DistinctBy(runtime => runtime.Image!.Engine))
        {
            await new EngineCommand(runtime).RemoveLeftoversAsync();
        }
    }

    /// <summary>The dataset's path for confined code. A file keeps its extension, by which readers choose a format.</summary>
    public static string TargetOfData(string path) => Directory.Exists(path) ? "/job/data" : $"/job/data{Path.GetExtension(path)}";

    private static async Task<Container> OpenImageAsync(
        CodeSettings settings,
        HiddenPaths hidden,
        string? data,
        CancellationToken cancellation
    )
    {
        var container = await Container.OpenAsync(settings, hidden, cancellation);
        await IsolationProbe.RequireAsync(container, settings, hidden, cancellation);
        if (data is not null)
        {
            container.AddData(data);
        }

        await AccessProbe.RequireAsync(container, settings, data, cancellation);
        return container;
    }

    /// <summary>Warns of the limits that a <see cref="LimitWatch"/> would have to enforce here, and cannot.</summary>
    public static void ReportUnwatched(CodeSettings settings)
    {
        const string Cause = "its kernel does not list the children of a process";
        if (LimitWatch.SeesProcesses || settings.Image is { Engine: ImageEngine.Podman or ImageEngine.Docker })
        {
            return;
        }

        if (settings.Limits.Memory is not null)
        {
            CodeLimits.ReportUnenforced(settings, "memory", Cause, "use a common Linux");
        }

        if (settings.Limits.Processes is not null)
        {
            CodeLimits.ReportUnenforced(settings, "processes", Cause, "use a common Linux");
        }
    }

    private static async Task<long?> TemporarySizeAsync(CodeSettings settings, CancellationToken cancellation)
    {
        if (settings.Limits.Temporary is null)
        {
            return null;
        }

        await using var help = new CodeProcess(StartInfo.Of(CodeProcess.Find("bwrap"), ["--help"]));
        if (await help.Exit.WaitAsync(cancellation) != 0 || help.Lines.Any(line => line.Contains("--size ", StringComparison.Ordinal)))
        {
            return settings.Limits.Temporary;
        }

        string key = settings.Limits.Scratch is null ? "memory" : "scratch";
        CodeLimits.ReportUnenforced(settings, key, "its bubblewrap cannot limit temporary files", "install bubblewrap 0.7 or later");
        return null;
    }

    /// <summary>The runtime of <c>sandbox: none</c>, in which the code has the node's own rights, paths and environment.</summary>
    private sealed class Unconfined(string? data, CodeSettings settings) : ICodeRuntime
    {
        public bool IsConfined => false;

        public string? Data => data;

        public string Show(string path, string target) => path;

        public string Share(string folder, string target) => folder;

        public string ShareWorkspace(string folder) => folder;

        public CodeProcess Start(CodeCommand command) =>
            CodeRuntimes.Start(StartInfo.Of(command.Program, []), command, settings, shared: []);
    }
}

/// <summary>What a runtime has to provide besides the owner's settings.</summary>
/// <param name="InterpreterFolders">The paths that the interpreter reads.</param>
/// <param name="Data">The dataset's full path, in and beside which nodes may have left secrets; null if there is none.</param>
/// <param name="Scratch">A private folder that lasts as long as the process.</param>
/// <param name="TrialProgram">A program that succeeds with the argument <c>-cpass</c>.</param>
internal sealed record RuntimeNeeds(string[] InterpreterFolders, string? Data, string Scratch, string TrialProgram)
{
    /// <summary>Whether the code gets a table in place of the dataset, which it must then not see.</summary>
    public bool HidesData { get; init; }

    /// <summary>Paths among the interpreter's that may be links to other folders.</summary>
    public string[] Links { get; init; } = [];
}
