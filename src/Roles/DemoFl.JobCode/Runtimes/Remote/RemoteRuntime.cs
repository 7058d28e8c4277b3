namespace DemoFl.JobCode;

/// <summary>
/// Runs a job's code in an allocation. To the node, the <see cref="RemoteRelay"/> is the code's process: it has the same lines, files and
/// socket. The <see cref="RemoteAgent"/> starts the code on the other machine.
/// </summary>
/// <param name="settings">A runtime with a scheduler.</param>
/// <param name="needs">The interpreter and the data, which the compute nodes have under the same paths.</param>
internal sealed class RemoteRuntime(CodeSettings settings, RuntimeNeeds needs) : ICodeRuntime
{
    /// <summary>The relay's own lines. They count only until the first one, since all later lines may be the code's.</summary>
    public const string StartedLine = "The scheduler has started the code";
    public const string RefusedPrefix = "refused: ";
    public const string UnenforcedPrefix = "unenforced: ";

    public const string Told = "its cluster cannot run a job's code";

    /// <summary>A shorter wait is not worth leaving the run for.</summary>
    private static readonly TimeSpan Prompt = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan Grace = (2 * RemoteRelay.Patience) + TimeSpan.FromSeconds(5);

    private readonly List<CarriedPath> _carried = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The caller of <see cref="Start"/> disposes of it.</summary>
    private volatile CodeProcess? _relay;

    /// <summary>The agent's reason for the server, if it has refused; or null.</summary>
    private volatile string? _told;
    private long _submitted;

    public bool IsConfined => true;

    public string? Data => needs is { Data: { } path, HidesData: false } ? CodeRuntimes.TargetOfData(path) : null;

    public bool IsQueued =>
        _relay is { IsStopped: false, Exit.IsCompleted: false }
        && !_started.Task.IsCompleted
        && TimeProvider.System.GetElapsedTime(_submitted) > Prompt;

    public bool IsOutOfTime => _relay is { IsInterrupted: true, Exit: { IsCompleted: true, Result: RemoteRelay.OutOfTime } };

    public string Show(string path, string target) => Carry(path, target, isWritable: false);

    public string Share(string folder, string target) => Carry(folder, target, isWritable: true);

    public CodeProcess Start(CodeCommand command)
    {
        var scratch = new CodeScratch(settings.State);
        string launch = Path.Combine(scratch.FullName, "launch");
        File.WriteAllBytes(launch, new RemoteLaunch(settings, needs, [.. _carried], command).ToJson());
        string[] program = settings.Scheduler!.Program;
        var start = StartInfo.Of(program[0], [.. program[1..], RemoteRelay.Word, launch]);
        var guard = new CodeGuard { MayBeInterrupted = true, Ended = _ => scratch.Dispose() };
        _submitted = TimeProvider.System.GetTimestamp();
        var relay = new CodeProcess(start, Grace, line => Route(line, command.OnLine), guard);
        _relay = relay;
        return relay;
    }

    public async Task AllocatedAsync(CancellationToken cancellation)
    {
        await Task.WhenAny(_started.Task, _relay!.Exit).WaitAsync(cancellation);
        if (_started.Task.IsCompleted)
        {
            return;
        }

        if (_relay.IsStopped)
        {
            throw new OperationCanceledException();
        }

        var scheduler = settings.Scheduler!;
        string remedy = _told is null ? $"; {scheduler.Remedy}" : "";
        throw new CodeException(_told ?? Told, $"the code cannot start under {scheduler.Name} ({_relay.LastLine}){remedy}");
    }

    private string Carry(string path, string target, bool isWritable)
    {
        _carried.Add(new CarriedPath(path, target, Directory.Exists(path), isWritable));
        return target;
    }

    private void Route(string line, Action<string>? ofCode)
    {
        if (_started.Task.IsCompleted)
        {
            ofCode?.Invoke(line);
        }
        else if (line == StartedLine)
        {
            _started.TrySetResult();
        }
        else if (line.StartsWith(RefusedPrefix, StringComparison.Ordinal))
        {
            _told = line[RefusedPrefix.Length..];
        }
        else if (line.StartsWith(UnenforcedPrefix, StringComparison.Ordinal))
        {
            string text = line[UnenforcedPrefix.Length..];
            DiagnosticSink.Report(NodeCodes.CodeLimitUnenforced.Of(text, text));
        }
    }
}
