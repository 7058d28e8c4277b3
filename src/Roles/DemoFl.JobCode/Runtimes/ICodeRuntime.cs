namespace DemoFl.JobCode;

/// <summary>
/// The place where a job's code runs: how its process is started, and how the node reaches it. The two talk through a shared folder and
/// the process's input and output. An instance serves one start. <see cref="CodeRuntimes"/> chooses it.
/// </summary>
internal interface ICodeRuntime
{
    /// <summary>Whether the code sees only the paths that it is given, and its children end with it.</summary>
    bool IsConfined { get; }

    /// <summary>The dataset's path as the code sees it; null if it has none, or gets a table in its place.</summary>
    string? Data { get; }

    /// <summary>Lets the code read a file or folder.</summary>
    /// <param name="path">The path at the node.</param>
    /// <param name="target">The path that it should have for the code.</param>
    /// <returns>The path that it has for the code.</returns>
    /// <exception cref="CodeException">It would show one of the node's secrets.</exception>
    string Show(string path, string target);

    /// <summary>Lets the code read and write a folder.</summary>
    /// <inheritdoc cref="Show" path="/param"/>
    /// <inheritdoc cref="Show" path="/returns"/>
    string Share(string folder, string target);

    /// <summary>Lets the code read and write a project's workspace, which is large, outlasts the process and has its own quota.</summary>
    /// <inheritdoc cref="Show" path="/returns"/>
    /// <exception cref="CodeException">The runtime cannot mount a folder of the node.</exception>
    string ShareWorkspace(string folder) =>
        throw new CodeException(
            "the job's runtime cannot mount the project's workspace; use another runtime, or a project without max-workspace",
            "the job's runtime cannot mount the project's workspace; offer a sandbox or an image on the node's own machine"
        );

    /// <summary>Starts a process. The owner's environment variables override the command's.</summary>
    CodeProcess Start(CodeCommand command);

    /// <summary>Whether the started process has been waiting for a scheduler for some seconds. Thread-safe.</summary>
    bool IsQueued => false;

    /// <summary>Whether a scheduler has ended the started process at the time limit of its allocation.</summary>
    bool IsOutOfTime => false;

    /// <summary>Waits until a scheduler has run the started process, however long that takes.</summary>
    /// <exception cref="CodeException">It never will.</exception>
    Task AllocatedAsync(CancellationToken cancellation) => Task.CompletedTask;
}

/// <summary>A program to start in an <see cref="ICodeRuntime"/>.</summary>
/// <param name="Program">The interpreter's full path.</param>
/// <param name="Arguments">Its arguments, with paths as the code sees them.</param>
internal sealed record CodeCommand(string Program, IReadOnlyList<string> Arguments)
{
    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>The time between closing its input and killing it.</summary>
    public TimeSpan Grace { get; init; }

    /// <summary>Receives each line of its output.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public Action<string>? OnLine { get; init; }
}
