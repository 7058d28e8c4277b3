using DemoFl.Hosting.Nodes;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Node.Trainers;
using DemoFl.Privacy;
using DemoFl.Storage;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Code;

/// <summary>One job's code at a node. Its process runs only while the owner's approval holds. Thread-safe.</summary>
internal sealed class CodeRun : ITrainerProcess, IAsyncDisposable
{
    private const string Failed = "the job's code failed there; its owner has the details";
    private const string Revoked = "its owner has withdrawn the approval of the job or its code";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly NodeHost _host;
    private readonly CodeSite _site;

    private Task _running = Task.CompletedTask;
    private TaskCompletionSource<CodeException?> _start = new();
    private volatile CodeProcess? _process;
    private volatile Failure? _failure;

    public CodeRun(NodeHost host, JobOffer offer, CodeArchive code, string data, ILogger<ExternalTrainer> logger)
    {
        _host = host;
        Offer = offer;
        Code = code;
        Store = new CodeStore(host.Owner.State, data);
        var table = TrainingTable.IsIn(offer) ? new TrainingTable(host, offer) : null;
        var request = CodeRequest.Of(code, offer.Brief, host.Data.Code.Sandbox);
        request = table?.AddTo(request) ?? request;
        Request = offer.HasTwoSites ? request with { Summary = Privacy.TwoSites.AddTo(request.Summary!) } : request;
        Folder = new CodeJobFolder(Store, host.Name, offer.Run, code.Hash, table is null ? "" : $"-{OwnerRequest.IdOf(offer.Terms.Plan)}");
        _site = new CodeSite(host.Data.CodeFor(host.Owner, data, showsData: table is null), data, Folder.FullName)
        {
            Threads = host.Data.Threads,
            Table = table is null ? null : table.Read,
            EarlierState = StateOfStart(),
        };
        Trainer = new ExternalTrainer(host.Name, TrainerAddress.Parse(_site.Address), logger, host.Clock) { Process = this };
    }

    public JobOffer Offer { get; private set; }
    public CodeArchive Code { get; }
    public CodeStore Store { get; }
    public CodeJobFolder Folder { get; }
    public OwnerRequest Request { get; }
    public ExternalTrainer Trainer { get; }

    public string? WindowFolder => _site.WindowFolder;

    /// <summary>The job's own folder, and that of the job whose state it continues.</summary>
    public string[] FoldersInUse =>
        Path.GetDirectoryName(_site.EarlierState) is { } earlier ? [Folder.FullName, earlier] : [Folder.FullName];

    public bool IsRunning => !_running.IsCompleted;

    /// <summary>Starts the code without waiting for it, so that code that never listens blocks no other job.</summary>
    /// <exception cref="NodeRefusedException">It is still starting, or has failed.</exception>
    public void RequireStarted(JobOffer announced)
    {
        Offer = announced;
        if (_failure is { } failure)
        {
            if (TimeProvider.System.GetElapsedTime(failure.Time) > RetryInterval)
            {
                _ = StartAsync();
            }

            throw new Holdup(failure.Cause.Told) { MayPass = true }.ToException(_host.Name, failure.Cause.Message);
        }

        var start = StartAsync();
        if (start is not { IsCompleted: true, Result: null })
        {
            var holdup = new Holdup("it is starting the job's code", HoldKind.Loading) { IsLifted = () => start.IsCompleted };
            string news = $"{_host.Name} starts the approved code {Code.Hash}.";
            throw new NodeRefusedException(news) { Holdup = holdup };
        }
    }

    /// <exception cref="NoAnswerException">The approval is withdrawn, or cannot be read.</exception>
    public void RequireApproved()
    {
        if (!IsApproved())
        {
            throw new NoAnswerException(Revoked);
        }
    }

    public async Task RequireRunningAsync(CancellationToken cancellation)
    {
        RequireApproved();
        if (_process is { Exit.IsCompleted: true })
        {
            await _running.WaitAsync(cancellation);
        }

        if (await StartAsync().WaitAsync(cancellation) is { } failure)
        {
            throw new TrainerException(failure.Message);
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
        RequireApproved();
        if (_process is { } process)
        {
            // The traceback comes through a pipe, and may be later than the call's end.
            await Task.WhenAny(process.Exit, Task.Delay(WatchInterval));
            Report(process);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task running;
        lock (_gate)
        {
            _stop.Cancel();
            running = _running;
        }

        Folder.NoteResult(Trainer.LastModel);
        await running;
        Trainer.Dispose();
        _site.Dispose();
        _stop.Dispose();
    }

    /// <summary>Under the policy's <c>columns</c> there is none, because an earlier job may have stored a withheld column in it.</summary>
    private string? StateOfStart()
    {
        string model = Offer.Terms.StartSha256;
        string? state = Folder.StateOf(model);
        if (state is null || _host.Owner.Policy?.Columns is null)
        {
            return state;
        }

        const string Text =
            "Under the policy's columns, code gets no earlier job's state. Any local tensors start from their initial values.";
        DiagnosticSink.Report(TrainerCodes.LocalTensorsReset.Of(model, Text).ForOwner());
        return null;
    }

    /// <summary>Starts the process unless it runs. The result is null once it listens, or else the failure.</summary>
    private Task<CodeException?> StartAsync()
    {
        using var scope = _gate.EnterScope();
        if (!IsRunning && !_stop.IsCancellationRequested)
        {
            var start = new TaskCompletionSource<CodeException?>(TaskCreationOptions.RunContinuationsAsynchronously);
            _start = start;
            _running = Task.Run(() => RunAsync(start));
        }

        return _start.Task;
    }

    private async Task RunAsync(TaskCompletionSource<CodeException?> start)
    {
        using var allowed = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        await using var watch = TimeProvider.System.CreateTimer(_ => Watch(), null, WatchInterval, WatchInterval);
        try
        {
            _process = null;
            if (!Offer.Terms.HasWeights)
            {
                // A job that trains nothing may have borrowed another model's state.
                CodeSite.Remove(Path.Combine(Folder.FullName, CodeSite.StateName));
            }

            await using var process = await _site.StartAsync(Code, BeforeStart, allowed.Token);
            _process = process;
            if (!await _site.ListensAsync(process, allowed.Token))
            {
                throw new CodeException(Failed, Report(process));
            }

            _failure = null;
            start.SetResult(null);
            await process.Exit.WaitAsync(allowed.Token);
            if (!process.IsStopped)
            {
                // A signal that stops the node may have reached the process first.
                await Task.Delay(WatchInterval, allowed.Token);
                throw new CodeException(Failed, Report(process));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or NoAnswerException)
        {
            start.TrySetResult(new CodeException(Revoked, Revoked));
        }
        catch (Exception e)
        {
            var cause = e as CodeException ?? new CodeException(Failed, $"the job's code cannot start: {Refusals.Line(e).TrimEnd('.')}");
            _failure = new Failure(cause, TimeProvider.System.GetTimestamp());
            start.TrySetResult(cause);
        }

        void Watch()
        {
            Folder.NoteResult(Trainer.LastModel);
            if (!IsApproved())
            {
                allowed.Cancel();
            }
        }
    }

    private void BeforeStart()
    {
        RequireApproved();
        var note = RecordNote.Code(Offer.Run, Code.Hash, Store.Data, $"{_host.Data.Code.Sandbox}".ToLowerInvariant());
        Array.ForEach(_host.Owner.OpenRecords(), record => record.Require(note));
        DeletedJobFolders.Claim(Folder.FullName, Offer.Brief.Number);
    }

    private bool IsApproved()
    {
        try
        {
            return Store.Approvals.Find(Request) is { State: RequestState.Approved } stored
                && stored.Terms == Code.Hash
                && stored.Covers(Request)
                && new JobConsent(_host, _host.Name).Allows(Offer);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return false;
        }
    }

    private string Report(CodeProcess process)
    {
        string path = Path.Combine(Folder.FullName, CodeStore.FailureName);
        string heading = $"Job {Offer.Brief.Number}, code {Code.Hash}";
        bool isStored = Folder.TryWrite(CodeStore.FailureName, [heading, .. process.Lines.Select(TextTable.Printable)]);
        string text = $"the job's code failed ({process.LastLine})";
        text += isStored ? $"; its output is on the owner's page and in {path}" : "";
        DiagnosticSink.Report(NodeCodes.CodeFailed.Of($"{Offer.Run}", text).Within(_host.Name));
        return text;
    }

    /// <summary>The last start's failure, with its timestamp.</summary>
    private sealed record Failure(CodeException Cause, long Time);
}
