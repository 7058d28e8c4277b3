namespace DemoFl.JobCode;

internal enum SandboxKind
{
    Bubblewrap,
    None,
}

/// <summary>The owner's settings for running a job's code in one runtime.</summary>
internal sealed record CodeSettings
{
    /// <summary>The name by which a job chooses the runtime; empty for the default one.</summary>
    public string Name { get; init; } = "";

    /// <summary>The interpreter; null if none is named.</summary>
    public string? Python { get; init; }

    /// <summary>The interpreter for site functions in R; null if none is named.</summary>
    public string? Rscript { get; init; }

    /// <summary>Whether the owner has opted in to code in any language.</summary>
    public bool HasInterpreter => Python is not null || Rscript is not null;

    /// <summary>The command that starts a script in place of the interpreter, or empty.</summary>
    public string Launcher { get; init; } = "";

    public SandboxKind Sandbox { get; init; }

    /// <summary>The kind of isolation, which an approval of code covers. It is stored, so a released word never changes.</summary>
    public string Isolation => (Image is null ? $"{Sandbox}" : $"{Image.Engine}") + (Slurm is null ? "" : "-Slurm");

    /// <summary>Whether the node's own children make namespaces, which a systemd unit may forbid.</summary>
    public bool NeedsNamespaces =>
        this switch
        {
            { Image: { } image } => image.Engine is ImageEngine.Podman or ImageEngine.Apptainer,
            _ => Sandbox != SandboxKind.None && Slurm is null,
        };

    /// <summary>Completes "the code runs ...".</summary>
    public string Place =>
        this switch
        {
            { Slurm: not null } => $"{(this with { Slurm = null }).Place} on your cluster",
            { Image: { } image } => $"in an image under {image.Engine}",
            { Sandbox: SandboxKind.None } => "without a sandbox",
            _ => "in a sandbox",
        };

    /// <summary>Whether the user has named the sandbox. Otherwise a rehearsal may do without it.</summary>
    public bool NamesSandbox { get; init; }

    /// <summary>Further paths that the sandbox shows read-only.</summary>
    public IReadOnlyList<string> Folders { get; init; } = [];

    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>Environment variables for the code, with or without a sandbox.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>The image that takes the place of bubblewrap, and has the interpreters; or null.</summary>
    public CodeImage? Image { get; init; }

    /// <summary>The allocation in which the sandbox or the image starts; null for this machine.</summary>
    public SlurmSettings? Slurm { get; init; }

    /// <summary>The pod that runs the image, if its engine is Kubernetes; or null.</summary>
    public KubernetesSettings? Kubernetes { get; init; }

    /// <summary>Null if the code runs on this machine.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public IScheduler? Scheduler => (IScheduler?)Slurm ?? Kubernetes;

    /// <summary>Marks what this node starts outside its own processes, so that its next start can find any leftovers.</summary>
    public string Label { get; init; } = "";

    /// <summary>The path by which an interpreter is started.</summary>
    public string PathOf(string interpreter) => Image is null ? CodeProcess.Find(interpreter) : interpreter;

    /// <summary>Completes the remedy for an interpreter that does not start.</summary>
    public string Installed =>
        this switch
        {
            { Image: null } => "there",
            { Kubernetes: not null } => "in the image",
            _ => $"in the image, which {Image.Program} must have",
        };

    public CodeLimits Limits { get; init; } = new();

    /// <summary>Paths that the sandbox never shows, even inside a folder that it does show.</summary>
    public IReadOnlyList<string> Hidden { get; init; } = [];

    /// <summary>The dataset, if it is a service; otherwise null. It has a password, so it is never written to a file.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public DataService? Service { get; init; }

    /// <inheritdoc cref="DataService.Redact"/>
    public string Redact(string text) => Service?.Redact(text) ?? text;

    /// <summary>The node's state folder, which holds the <see cref="CodeScratch"/>; null outside a node.</summary>
    public string? State { get; init; }

    /// <summary>Names a setting as the owner has written it: by its key under runtimes, or else by its flag.</summary>
    public string Setting(string key, string flag) => IsListed ? $"runtimes.{(Name is "" ? Jobs.RuntimeKey.Default : Name)}.{key}" : flag;

    /// <summary>Whether the runtime is written under the key runtimes.</summary>
    public bool IsListed { get; init; }
}

/// <summary>A job's code cannot run here.</summary>
/// <param name="told">The reason for the server. The code has no influence on it.</param>
/// <param name="message">The cause and the remedy for the owner, without a full stop.</param>
internal sealed class CodeException(string told, string message) : IOException(message)
{
    public string Told => told;

    /// <summary>Whether the data service does not answer, which may pass and is no fault of the code.</summary>
    public bool IsOutage { get; init; }

    /// <summary>The wait for the owner's decision, if that is the cause; otherwise null.</summary>
    public Node.Standby.Holdup? Holdup { get; init; }
}
