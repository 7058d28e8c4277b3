using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Node.Trainers;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.JobCode;

/// <summary>One job's training code at a node. It keeps the process running, and starts it again after a failure. Thread-safe.</summary>
internal sealed class CodeRun : ISupervisedJob, ITrainerProcess
{
    private const string Failed = "the job's code failed there; its owner has the details";
    private const string OutOfTime = "the time limit of its cluster ended the round; if that repeats, ask its owner to raise slurm.time";
    private const string MessagesName = "messages.txt";
    private const int MaxMessages = 200;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>The wait for the last output of a process, and between two notes of the newest model.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>The wait for the end of an allocation, which Slurm explains only some time after it has ended the code.</summary>
    private static readonly TimeSpan SlurmPause = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly CodeSite _site;
    private readonly IdleWatch? _idle;
    private readonly List<string> _messages = [];

    /// <summary>The current or last process's whole life. It never faults.</summary>
    private Task _running = Task.CompletedTask;

    /// <summary>Ends <see cref="_running"/>.</summary>
    private CancellationTokenSource _halt = new();

    /// <summary>The outcome of that process's start: null once it listens, or else the failure.</summary>
    private TaskCompletionSource<CodeException?> _start = new();

    private bool _isClosed;
    private volatile CodeProcess? _process;
    private volatile Failure? _failure;

    /// <summary>The last process that was ended for being idle.</summary>
    private volatile CodeProcess? _released;

    /// <param name="offer">The first announcement.</param>
    /// <param name="terms">The code and its places.</param>
    /// <param name="site">Starts the code. The run disposes of it.</param>
    /// <param name="permitOf">Makes the permit of a run, whose <see cref="Offer"/> changes.</param>
    /// <param name="logger">For the calls to the trainer.</param>
    /// <param name="clock">Times those calls; the system's if null.</param>
    public CodeRun(
        JobOffer offer,
        TrainingTerms terms,
        CodeSite site,
        Func<CodeRun, CodePermit> permitOf,
        ILogger<ExternalTrainer> logger,
        TimeProvider? clock
    )
    {
        _site = site;
        _idle = site.Scheduler is { } scheduler ? new IdleWatch(scheduler.Idle, Release, TimeProvider.System) : null;
        Offer = offer;
        Terms = terms;
        Permit = permitOf(this);
        Packages = site.PackagesOf(terms.Code);
        Trainer = new ExternalTrainer(terms.Node, TrainerAddress.Parse(site.Address), logger, clock) { Process = this };
    }

    /// <summary>The newest announcement that the owner has approved, or else the first.</summary>
    public JobOffer Offer { get; private set; }
    public TrainingTerms Terms { get; }
    public CodePermit Permit { get; }
    public PackageCheck? Packages { get; }
    public ExternalTrainer Trainer { get; }

    public string? WindowFolder => _site.WindowFolder;

    /// <summary>The job's own folder, and that of the job whose state it continues.</summary>
    public string[] FoldersInUse =>
        Path.GetDirectoryName(_site.EarlierState) is { } earlier ? [Folder.FullName, earlier] : [Folder.FullName];

    public bool IsRunning => !_running.IsCompleted;

    public Func<CancellationToken, Task<bool>>? ServiceProbe =>
        _site.HasService ? async cancellation => await _site.FindOutageAsync(cancellation) is null : null;

    public Func<bool>? IsQueued => _site.Scheduler is null ? null : () => _site.IsQueued;

    private CodeJobFolder Folder => Terms.Folder;

    /// <summary>Starts the code without waiting for it, so that code that never listens blocks no other job.</summary>
    /// <exception cref="NodeRefusedException">It is still starting, or has failed.</exception>
    public void RequireStarted(JobOffer announced)
    {
        Offer = announced;
        if (_failure?.Cause.Holdup?.IsLifted!() == true)
        {
            _failure = null;
        }

        if (_failure is { } failure)
        {
            if (TimeProvider.System.GetElapsedTime(failure.Time) > RetryInterval)
            {
                _ = StartAsync();
            }

            var cause = failure.Cause.Holdup ?? new Holdup(failure.Cause.Told) { MayPass = true };
            throw cause.ToException(Terms.Node, failure.Cause.Message);
        }

        var start = StartAsync();
        if (start is not { IsCompleted: true, Result: null })
        {
            var holdup = new Holdup("it is starting the job's code", HoldKind.Loading)
            {
                IsLifted = () => start.IsCompleted || _site.IsQueued,
            };
            string news = $"{Terms.Node} starts the approved code {Terms.Code.Hash}.";
            throw new NodeRefusedException(news) { Holdup = holdup };
        }
    }

    public IDisposable? Use() => _idle?.Use();

    public async Task RequireRunningAsync(CancellationToken cancellation)
    {
        Permit.Require();
        if (_process is { Exit.IsCompleted: true } or { IsStopped: true })
        {
            await _running.WaitAsync(cancellation);
        }

        if (await StartAsync().WaitAsync(cancellation) is { } failure)
        {
            throw failure.IsOutage ? DeclineFor(failure) : new TrainerException(failure.Message);
        }
    }

    public async Task UseModelAsync(string sha256, CancellationToken cancellation)
    {
        if (Offer.Terms.HasWeights)
        {
            return;
        }

        await RequireRunningAsync(cancellation);
        if (Folder.StateOf(sha256) is var state && state != _site.EarlierState)
        {
            _site.EarlierState = state;
            await _process!.DisposeAsync();
            await RequireRunningAsync(cancellation);
        }
    }

    public async Task ReportFailureAsync()
    {
        Permit.Require();
        if (_process is { } process)
        {
            // The traceback comes through a pipe, and may be later than the call's end.
            await ChangeSignal.EndsWithinAsync(process.Exit, _site.Scheduler is SlurmSettings ? SlurmPause : Pause);
            if (_site.IsOutOfTime)
            {
                throw new NoAnswerException(OutOfTime) { Cause = Protocol.DeclineCause.TrainerFailed };
            }

            Report(process);
        }

        if (await _site.FindOutageAsync(CancellationToken.None) is { } outage)
        {
            throw DeclineFor(outage);
        }
    }

    public string Withhold(string text)
    {
        using var scope = _gate.EnterScope();
        string line = TextTable.Printable(_site.Redact(text));
        if (_messages.Count < MaxMessages && !_messages.Contains(line))
        {
            _messages.Add(line);
            Folder.TryWrite(MessagesName, [.. _messages]);
        }

        return $"the text is in {Path.Combine(Folder.FullName, MessagesName)}";
    }

    public void Halt()
    {
        using var scope = _gate.EnterScope();
        _ = _halt.CancelAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Task running;
        lock (_gate)
        {
            _isClosed = true;
            running = _running;
        }

        _idle?.Dispose();
        Halt();
        NoteResult();
        await running;
        Trainer.Dispose();
        _site.Dispose();
    }

    /// <summary>Starts the process unless it runs. The result is null once it listens, or else the failure.</summary>
    private Task<CodeException?> StartAsync()
    {
        using var scope = _gate.EnterScope();
        if (!IsRunning && !_isClosed)
        {
            var start = new TaskCompletionSource<CodeException?>(TaskCreationOptions.RunContinuationsAsynchronously);
            _start = start;
            _halt = new CancellationTokenSource();
            var halt = _halt.Token;
            _running = Task.Run(() => RunAsync(start, halt), CancellationToken.None);
        }

        return _start.Task;
    }

    private async Task RunAsync(TaskCompletionSource<CodeException?> start, CancellationToken halt)
    {
        // After a crash of the node, a later job can then still find the state that belongs to the last model.
        await using var notes = TimeProvider.System.CreateTimer(_ => NoteResult(), null, Pause, Pause);
        try
        {
            WarnOfLostVariables();
            _process = null;
            if (!Offer.Terms.HasWeights)
            {
                // A job that trains nothing may have borrowed another model's state.
                CodeFolders.Remove(Path.Combine(Folder.FullName, CodeSite.StateName));
            }

            await using var process = await _site.StartAsync(Terms.Code, BeforeStart, halt);
            _process = process;
            await RequireListeningAsync(process, halt);
            _failure = null;
            start.SetResult(null);
            await process.Exit.WaitAsync(halt);
            if (!process.IsStopped && !process.IsInterrupted)
            {
                // A signal that stops the node may have reached the process first.
                await Task.Delay(Pause, halt);
                throw new CodeException(Failed, Report(process));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or NoAnswerException)
        {
            start.TrySetResult(new CodeException(CodePermit.Withdrawn, CodePermit.Withdrawn));
        }
        catch (Exception e)
        {
            var cause = e as CodeException ?? new CodeException(Failed, $"the job's code cannot start: {Refusals.Line(e).TrimEnd('.')}");
            _failure = new Failure(cause, TimeProvider.System.GetTimestamp());
            start.TrySetResult(cause);
        }
    }

    /// <summary>After a failure, the owner has heard of that instead.</summary>
    private void WarnOfLostVariables()
    {
        bool wasTakenAway = _process is not null && (_process == _released || _process is { Exit.IsCompleted: true, IsInterrupted: true });
        if (wasTakenAway && Offer.Terms.HasWeights && Trainer.LastModel is not null)
        {
            string text =
                "the job's code is started again, because it was idle or its runtime has ended it. Apart from local tensors, all that it "
                + "has made outside its loop starts afresh, such as an optimiser or a privacy accountant";
            DiagnosticSink.Report(TrainerCodes.ScriptRestarted.Of($"{Offer.Run}", text).Within(Terms.Node));
        }
    }

    private async Task RequireListeningAsync(CodeProcess process, CancellationToken halt)
    {
        using var use = Use();
        if (!await _site.ListensAsync(process, halt))
        {
            throw new CodeException(Failed, Report(process));
        }
    }

    /// <summary>Doubles the patience, or two sites could give their allocations back in turns, and never meet in a round.</summary>
    private bool Release()
    {
        if (_process is not { IsStopped: false, Exit.IsCompleted: false } process)
        {
            return false;
        }

        _released = process;
        _ = process.DisposeAsync().AsTask();
        return true;
    }

    /// <summary>Warns the owner. The server waits for the party, as it does for a trainer that cannot be reached.</summary>
    private NoAnswerException DeclineFor(CodeException outage)
    {
        DiagnosticSink.Report(NodeCodes.CodeFailed.Of($"{Offer.Run} outage", outage.Message).Within(Terms.Node));
        return new NoAnswerException(outage.Told) { Cause = Protocol.DeclineCause.TrainerUnreachable };
    }

    private void NoteResult() => Folder.NoteResult(Trainer.LastModel);

    private void BeforeStart()
    {
        Permit.BeforeStart();
        DeletedJobFolders.Claim(Folder.FullName, Offer.Brief.Number);
    }

    private string Report(CodeProcess process)
    {
        string path = Path.Combine(Folder.FullName, CodeStore.FailureName);
        string heading = $"Job {Offer.Brief.Number}, code {Terms.Code.Hash}";
        var output = process.Lines.Select(_site.Redact).Select(TextTable.Printable);
        bool isStored = Folder.TryWrite(CodeStore.FailureName, [heading, .. output]);

        // The output may quote the rows, and a node's own output goes to the system's logs.
        string text = "the job's code failed";
        text += isStored ? $"; its output is on the owner's page and in {path}" : "";
        DiagnosticSink.Report(NodeCodes.CodeFailed.Of($"{Offer.Run}", text).Within(Terms.Node));
        return text;
    }

    /// <summary>The last start's failure, with its timestamp.</summary>
    private sealed record Failure(CodeException Cause, long Time);
}
