using System.Diagnostics;
using DemoFl.Functions;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// A job's site functions in a runner process, with which it exchanges one file each way. The replies are the code's own, and are not
/// trusted. A process that has ended is started again for the next call. One call at a time; <see cref="Stop"/> is thread-safe.
/// </summary>
/// <param name="code">Code with site functions.</param>
/// <param name="settings">The interpreters and the sandbox.</param>
internal sealed class FunctionsProcess(CodeArchive code, CodeSettings settings) : ISiteFunctions, IAsyncDisposable
{
    public const string ReplyLine = "demofl-reply";
    public const string RequestName = "request";
    public const string ReplyName = "reply";

    /// <summary>Room for names, a traceback or the list of functions.</summary>
    private const long SpareBytes = 1 << 20;

    private static readonly CallFault[] RunnerFaults =
    [
        CallFault.Exception,
        CallFault.UnknownFunction,
        CallFault.BadArguments,
        CallFault.BadResult,
        CallFault.ChainedAssignment,
    ];

    private CodeScratch? _scratch;
    private volatile CodeProcess? _process;
    private volatile ICodeRuntime? _runtime;

    /// <summary>The first request for a process that has been launched, until it is sent.</summary>
    private MapValue? _load;
    private volatile TaskCompletionSource _replied = new();
    private string _exchange = "";
    private long _maxReplyBytes = ReplyBytesFor(ResultLayout.MaxNumbers, FunctionCall.MaxBytes);

    /// <summary>The site's name, from which its random numbers follow.</summary>
    public string Site { get; init; } = "";

    /// <summary>The table that the functions get from the next start on, or null.</summary>
    public TableValue? Table { get; set; }

    /// <summary>The full path that they get instead of a table, or null.</summary>
    public string? Data { get; init; }

    /// <inheritdoc cref="RunnerCommand.Threads"/>
    public int Threads { get; init; } = Environment.ProcessorCount;

    /// <summary>Receives each line of the code's output; null to keep only the <see cref="Lines"/>.</summary>
    public Action<string>? Output { get; init; }

    /// <summary>Called after all checks, just before the code starts. An exception prevents that.</summary>
    public Action Starting { get; init; } = () => { };

    /// <summary>Opens the folder of the code's workspace at each start; it returns null if there is none.</summary>
    public Func<string?> Workspace { get; init; } = () => null;

    /// <summary>Whether the data is the analyst's own sample, on which the runner looks for mistakes that raise no error.</summary>
    public bool IsSample { get; init; }

    /// <summary>The marked functions, once the code has been loaded.</summary>
    public IReadOnlyList<MarkedFunction> Functions { get; private set; } = [];

    /// <summary>Those of the last start. They come from the installation, and the code has no say in them.</summary>
    public SiteVersions Versions { get; private set; } = SiteVersions.None;

    /// <summary>Whether a process lives, and has not been asked to end.</summary>
    public bool IsRunning => _process is { IsStopped: false, Exit.IsCompleted: false };

    /// <inheritdoc cref="ICodeRuntime.IsQueued"/>
    public bool IsQueued => _runtime is { IsQueued: true };

    /// <inheritdoc cref="ICodeRuntime.IsOutOfTime"/>
    public bool IsOutOfTime => _runtime is { IsOutOfTime: true };

    /// <inheritdoc cref="CodeProcess.IsInterrupted"/>
    public bool IsInterrupted => _process is { IsInterrupted: true };

    /// <summary>The end of the last process's output.</summary>
    public string[] Lines => [.. OwnLines.Select(settings.Redact)];

    private string[] OwnLines => Array.FindAll(_process?.Lines ?? [], line => line != ReplyLine);

    /// <summary>Bounds the next replies by what this call's layout can hold.</summary>
    public void Expect(FunctionCall call)
    {
        long numbers = call.Layout is KeptLayout kept ? (long)kept.Columns.Length * Table!.Rows : call.Layout.Numbers;
        _maxReplyBytes = ReplyBytesFor(numbers, call.Content.Length);
    }

    /// <summary>Starts the process and loads the code, unless it runs.</summary>
    /// <exception cref="CodeException">The interpreter, a package or the sandbox is missing.</exception>
    /// <exception cref="CallFaultException">The code cannot be loaded.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await LaunchAsync(cancellation);
        if (_load is { } request)
        {
            _load = null;
            await EndingOnFailureAsync(LoadAsync(request, cancellation));
        }
    }

    /// <summary>The part of <see cref="StartAsync"/> before the code is loaded, which includes any wait for a scheduler.</summary>
    public async Task LaunchAsync(CancellationToken cancellation)
    {
        if (IsRunning)
        {
            return;
        }

        await EndAsync();
        _scratch?.Dispose();
        _scratch = new CodeScratch(settings.State);
        var runner = new RunnerCommand(settings, _scratch.FullName)
        {
            Data = Data,
            HasTable = Table is not null,
            Threads = Threads,
        };
        var (runtime, command) = await runner.PrepareAsync(code, cancellation);
        _exchange = runner.Exchange;
        Versions = runner.Versions;
        CodeWorkspace.Mount(Workspace(), runtime, command.Variables);
        Starting();
        _process = ServiceForwarder.Start(runtime, command with { OnLine = OnLine }, settings);
        _runtime = runtime;
        _load = RunnerMessages.Load(Site, Table, runner.ShownData, IsSample);
        await EndingOnFailureAsync(runtime.AllocatedAsync(cancellation));
    }

    public async Task<CallValue?> CallAsync(
        string function,
        bool isReleased,
        MapValue arguments,
        MapValue? labels,
        CancellationToken cancellation
    )
    {
        await StartAsync(cancellation);
        var request = AsMarked(RunnerMessages.Call(Site, function, isReleased, arguments, labels));
        var result = await AskAsync(request, _maxReplyBytes, reply => reply["result"], cancellation);

        // The owner has reviewed the mark's max_rows, and a call's layout may state more.
        int maxRows = Functions.FirstOrDefault(marked => marked.Name == function)?.MaxRows ?? 0;
        return isReleased && result is TableValue table && table.Rows > maxRows
            ? throw new CallFaultException(CallFault.TooManyRows, $"the table has {table.Rows} rows, and max_rows is {maxRows}")
            : result;
    }

    /// <summary>Runs a function on the sample, and reports the runner's warnings unless it is a trial.</summary>
    /// <inheritdoc cref="ISampleSite.RunAsync" path="/exception"/>
    public async Task<SampleResult> RunAsync(SampleRun run, CancellationToken cancellation)
    {
        await StartAsync(cancellation);
        var watch = Stopwatch.StartNew();
        return await AskAsync(AsMarked(RunnerMessages.Run(run)), _maxReplyBytes, Read, cancellation);

        SampleResult Read(MapValue reply)
        {
            DiagnosticSink.Report(run.IsTrial ? [] : RunnerMessages.WarningsIn(reply));
            return RunnerMessages.SampleResultIn(reply, watch.Elapsed);
        }
    }

    /// <summary>Ends the process without waiting for it. A call that is under way fails.</summary>
    public void Stop() => _ = EndAsync();

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _scratch?.Dispose();
    }

    /// <summary>A released text has 68 bytes and counts as eight numbers. R returns labels as text, which can triple them.</summary>
    private static long ReplyBytesFor(long numbers, long callBytes) => (9 * numbers) + (4 * callBytes) + SpareBytes;

    private MapValue AsMarked(MapValue call) => RunnerMessages.AsMarked(call, Functions);

    private async Task LoadAsync(MapValue request, CancellationToken cancellation) =>
        Functions = await AskAsync(request, SpareBytes, RunnerMessages.FunctionsIn, cancellation);

    private async Task EndingOnFailureAsync(Task step)
    {
        try
        {
            await step;
        }
        catch
        {
            await EndAsync();
            throw;
        }
    }

    private async Task EndAsync()
    {
        if (_process is { } process)
        {
            await process.DisposeAsync();
        }
    }

    private void OnLine(string line)
    {
        if (line == ReplyLine)
        {
            _replied.TrySetResult();
        }
        else
        {
            Output?.Invoke(settings.Redact(line));
        }
    }

    /// <summary>Any failure but the runner's own fault ends the process, which may still be working on this request.</summary>
    private async Task<T> AskAsync<T>(MapValue request, long maxBytes, Func<MapValue, T> read, CancellationToken cancellation)
    {
        CallFaultException fault;
        try
        {
            await ExchangeAsync(request, cancellation);
            var reply = TakeReply(maxBytes, isReleased: request["kind"] is TextValue { Text: RunnerMessages.Released });
            if (reply["fault"] is not TextValue kind)
            {
                return read(reply);
            }

            var known = Array.Find(RunnerFaults, other => other.Code == kind.Text) ?? CallFault.Exception;
            fault = new CallFaultException(known, settings.Redact(reply.Text("detail")));
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            await EndAsync();
            throw new CallFaultException(CallFault.Crashed, $"the node cannot exchange files with the process: {e.Message}");
        }
        catch
        {
            await EndAsync();
            throw;
        }

        if (fault.Fault == CallFault.Exception && await ServiceRelay.FindOutageAsync(settings.Service, cancellation) is { } outage)
        {
            throw new CallFaultException(CallFault.ServiceUnreachable, $"{Prose.Capitalised(outage.Message)}.\n{fault.Detail}");
        }

        throw fault;
    }

    private async Task ExchangeAsync(MapValue request, CancellationToken cancellation)
    {
        var process = _process!;
        var replied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _replied = replied;

        // Renaming replaces a link that the code may have left, where opening the file would follow it.
        string written = $"{_exchange}.request";
        string shown = Path.Combine(_exchange, RequestName);
        using (var file = new FileStream(written, FileMode.CreateNew))
        {
            ValueFormat.Write(file, request);
        }

        File.Move(written, shown, overwrite: true);
        _ = process.SendLineAsync();
        await Task.WhenAny(replied.Task, process.Exit).WaitAsync(cancellation);
        File.Delete(shown);
        if (!replied.Task.IsCompleted)
        {
            string last = TextTable.Printable(Lines.LastOrDefault("no output"));
            throw new CallFaultException(CallFault.Crashed, $"the process ended with exit code {await process.Exit} ({last})");
        }
    }

    /// <summary>Moves the reply out of the code's reach before it looks at it. A pipe has the length 0, and is not opened.</summary>
    private MapValue TakeReply(long maxBytes, bool isReleased)
    {
        string taken = $"{_exchange}.reply";
        Directory.Move(Path.Combine(_exchange, ReplyName), taken);
        if (new FileInfo(taken) is not { LinkTarget: null, Exists: true, Length: > 0 and var length })
        {
            throw new InvalidDataException("The reply is no regular file.");
        }

        if (length > maxBytes)
        {
            string detail = $"the result has {Bytes.Show(length)}, which is more than the call's layout can hold";
            throw new CallFaultException(isReleased ? CallFault.TooManyRows : CallFault.Layout, detail);
        }

        var reply = ValueReader.ReadFile(taken, maxBytes);
        File.Delete(taken);
        return CallValue.As<MapValue>(reply);
    }
}
