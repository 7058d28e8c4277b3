using System.Text;

namespace DemoFl.JobCode;

/// <summary>Runs a job's code in the owner's image. The code has the image's files, and otherwise only the paths added here.</summary>
internal sealed class Container : ICodeRuntime
{
    public const string Told = "its image for a job's code cannot start";

    private const string ScriptPath = "/job/start";

    /// <summary>
    /// Ends the code when the input closes, so also when the node is killed. The container ends with this script. It never exits with a
    /// code that would pass for an interruption.
    /// </summary>
    private const string Supervision = """
        mkfifo /tmp/.input || exit 1
        exec 3<&0
        "$@" </tmp/.input 3<&- &
        code=$!
        { cat <&3 >/tmp/.input; kill -9 $code; } 2>/dev/null &
        wait $code 2>/dev/null
        status=$?
        [ $status -lt 125 ] && exit $status
        [ $status -gt 128 ] && echo "ended by signal $((status - 128)), as after a crash or for lack of memory"
        exit 1

        """;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly CodeSettings _settings;
    private readonly EngineCommand _engine;
    private readonly HiddenPaths _hidden;
    private readonly List<string> _mounts = [];
    private readonly List<string> _shared = [];

    private Container(CodeSettings settings, HiddenPaths hidden, EngineCommand engine)
    {
        _settings = settings;
        _engine = engine;
        _hidden = hidden;
        foreach (string folder in settings.Folders)
        {
            Show(folder, folder);
        }
    }

    public bool IsConfined => true;

    public string? Data { get; private set; }

    /// <param name="settings">A runtime with an image.</param>
    /// <param name="hidden">The paths that stay out of sight.</param>
    /// <param name="cancellation">Interrupts the check of the image.</param>
    /// <exception cref="CodeException">The image is not the pinned one, or one of the owner's folders cannot be shown.</exception>
    public static async Task<Container> OpenAsync(CodeSettings settings, HiddenPaths hidden, CancellationToken cancellation)
    {
        await settings.Image!.VerifyAsync(cancellation);
        return new Container(settings, hidden, await EngineCommand.OpenAsync(settings));
    }

    public void AddData(string path) => Data = Show(path, CodeRuntimes.TargetOfData(path));

    public string Show(string path, string target)
    {
        foreach (var mount in _hidden.MountsOf(path, target).Where(mount => mount.Kind != MountKind.EmptyFolder))
        {
            _mounts.AddRange(
                mount.Kind == MountKind.Bind
                    ? EngineCommand.ReadOnlyBinds(mount.Source, mount.Target)
                    : throw new CodeException(Told, $"{path} has both links and the node's own files; move those out")
            );
        }

        return target;
    }

    public string Share(string folder, string target)
    {
        _mounts.Add(EngineCommand.Bind(folder, target, isWritable: true));
        _shared.Add(folder);
        return target;
    }

    public string ShareWorkspace(string folder)
    {
        _mounts.Add(EngineCommand.Bind(folder, CodeWorkspace.Target, isWritable: true));
        return CodeWorkspace.Target;
    }

    public CodeProcess Start(CodeCommand command)
    {
        var scratch = new CodeScratch(_settings.State);
        try
        {
            return Start(command, scratch);
        }
        catch
        {
            scratch.Dispose();
            throw;
        }
    }

    private static string Quoted(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private CodeProcess Start(CodeCommand command, CodeScratch scratch)
    {
        string script = Path.Combine(scratch.FullName, "start");
        File.WriteAllText(script, ScriptOf(command));
        string work = Directory.CreateDirectory(Path.Combine(scratch.FullName, "work")).FullName;
        string name = $"demofl-{Guid.NewGuid():N}";
        var start = _engine.Run(name, [.. _mounts, EngineCommand.Bind(script, ScriptPath)], ScriptPath, work);

        // Only Apptainer's processes descend from the node. The other engines limit theirs by a control group.
        var limits = _settings.Image!.Engine == ImageEngine.Apptainer ? _settings.Limits : new() { Scratch = _settings.Limits.Scratch };
        var guard = new CodeGuard
        {
            Watch = LimitWatch.For(limits, [.. _shared, work], temporary: work),
            MayBeInterrupted = true,
            Ended = CleanUp,
        };
        return new CodeProcess(start, Grace, command.OnLine, guard);

        void CleanUp(int exitCode)
        {
            if (exitCode >= CodeGuard.Interrupted)
            {
                _engine.RemoveAsync(name).GetAwaiter().GetResult();
            }

            scratch.Dispose();
        }
    }

    /// <summary>A file keeps the variables out of the engine's command line and records, and means the same to every engine.</summary>
    private string ScriptOf(CodeCommand command)
    {
        var script = new StringBuilder($"{Sandbox.Preamble}\nexport HOME=/tmp USER=job LANG=\"${{LANG:-C.UTF-8}}\"\n");
        if (Path.GetDirectoryName(command.Program) is { Length: > 0 } programs)
        {
            script.Append("PATH=").Append(Quoted(programs)).Append(":$PATH\n");
        }

        foreach (var (name, value) in command.Variables.Concat(_settings.Variables))
        {
            script.Append("export ").Append(Quoted($"{name}={value}")).Append('\n');
        }

        script.Append("set -- ").AppendJoin(' ', command.Arguments.Prepend(command.Program).Select(Quoted)).Append('\n');
        return script.Append(Supervision.ReplaceLineEndings("\n")).ToString();
    }
}
