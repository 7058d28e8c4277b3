namespace DemoFl.Diagnostics;

/// <summary>
/// The streams, environment and working folder of the running command or C# call. Each is the process's unless the context has its own,
/// so that several commands can run side by side in one process. Immutable.
/// </summary>
internal sealed record CommandContext
{
    private static readonly AsyncLocal<CommandContext?> OfCall = new();
    private static readonly CommandContext OfProcess = new();

    /// <summary>
    /// The context of the caller and of the tasks and threads that it starts. A web server's handlers do not inherit it, so take a writer
    /// from it before serving.
    /// </summary>
    public static CommandContext Current
    {
        get => OfCall.Value ?? OfProcess;
        set => OfCall.Value = value;
    }

    /// <summary>Whether the command has the process to itself, and with it the signals, the terminal and the heap.</summary>
    public bool OwnsProcess { get; init; }

    /// <summary>Stands in for Ctrl-C in a command that shares its process.</summary>
    public CancellationToken Interrupt { get; init; }

    /// <summary>Times the heartbeats and deadlines of the command's servers and nodes.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public TextReader Input
    {
        get => field ?? Console.In;
        init;
    }

    /// <summary>Thread-safe.</summary>
    public TextWriter Output
    {
        get => field ?? Console.Out;
        init => field = TextWriter.Synchronized(value);
    }

    /// <summary>Thread-safe.</summary>
    public TextWriter Error
    {
        get => field ?? Console.Error;
        init => field = TextWriter.Synchronized(value);
    }

    public bool OutputIsTerminal => OwnsProcess && !Console.IsOutputRedirected;

    public bool ErrorIsTerminal => OwnsProcess && !Console.IsErrorRedirected;

    /// <summary>All environment variables; null for the process's.</summary>
    public IReadOnlyDictionary<string, string>? OwnVariables { get; init; }

    /// <summary>The absolute working folder; null for the process's.</summary>
    public string? OwnFolder { get; init; }

    public string Folder => OwnFolder ?? Environment.CurrentDirectory;

    public string? Variable(string name) =>
        OwnVariables is null ? Environment.GetEnvironmentVariable(name) : OwnVariables.GetValueOrDefault(name);

    /// <summary>A path that file operations find. It stays as the user wrote it unless the context has its own folder.</summary>
    public string PathOf(string path) => OwnFolder is null || path.Length == 0 ? path : Path.Combine(OwnFolder, path);

    /// <summary>The variables may hold secrets.</summary>
    public override string ToString() => nameof(CommandContext);
}
