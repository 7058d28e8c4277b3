using System.Threading.Channels;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.V1;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Hosting;

/// <summary>
/// A driver's side of a job of site functions. It numbers the calls from zero, and repeats an open request after a restart or a failover,
/// which the server and the nodes recognise. One request at a time. Disposing of it leaves the job open.
/// </summary>
internal sealed class DrivenJob : IAsyncDisposable
{
    private readonly ByteString _driver = ByteString.CopyFrom(Guid.NewGuid().ToByteArray());
    private readonly Channel<Func<DriverCalls, Task>> _requests = Channel.CreateUnbounded<Func<DriverCalls, Task>>();
    private readonly TaskCompletionSource _attached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop;
    private readonly Func<CancellationToken, JobClient> _connect;
    private readonly Task _dialogue;

    /// <summary>The hash that came with the last answer.</summary>
    private ByteString _previous = ByteString.Empty;

    /// <summary>Whether the job had failed or was stopped before this driver came, so that its first new call resumes it.</summary>
    private bool _mayResume;

    /// <inheritdoc cref="CallRequest.Follows"/>
    private string? _follows;

    private DrivenJob(Func<CancellationToken, JobClient> connect, uint number, CancellationToken stop)
    {
        _connect = connect;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Job = new JobEntry { Number = number };
        _dialogue = connect(_stop.Token).DriveAsync(ConverseAsync);
    }

    /// <summary>The job as the server last described it.</summary>
    public JobEntry Job { get; private set; }

    /// <summary>The position of the next call: the number of calls that have been answered to this driver.</summary>
    public int Position { get; private set; }

    /// <summary>Receives the reason for which the open request waits, whenever it changes. It may quote the server.</summary>
    public Action<string> OnProgress { get; set; } = _ => { };

    /// <param name="connect">Makes a client whose calls end with the token.</param>
    /// <param name="number">The job.</param>
    /// <param name="stop">Ends the dialogue, but never the job.</param>
    /// <exception cref="CliException">The service cannot be reached, or has no such job of site functions.</exception>
    public static async Task<DrivenJob> AttachAsync(Func<CancellationToken, JobClient> connect, uint number, CancellationToken stop)
    {
        var job = new DrivenJob(connect, number, stop);
        try
        {
            await await Task.WhenAny(job._attached.Task, job._dialogue);
        }
        catch
        {
            await job.DisposeAsync();
            throw;
        }

        job._mayResume = job.Job.State is JobState.Failed or JobState.Stopped;
        return job;
    }

    /// <summary>Makes the next call, or gets its stored answer.</summary>
    /// <param name="request">The call.</param>
    /// <param name="cancel">Cancels the call, and leaves the job open. A call whose total is being stored is still answered.</param>
    /// <exception cref="InvalidDataException">The call exceeds a limit. Nothing was sent.</exception>
    /// <exception cref="CallFailedException">Some sites gave no result. The job is still open, and the position is unchanged.</exception>
    /// <exception cref="OperationCanceledException">The call was cancelled.</exception>
    /// <exception cref="CliException">The job has ended, another driver has taken over, or the service is gone.</exception>
    public async Task<CallResult> CallAsync(CallRequest request, CancellationToken cancel)
    {
        var call = FunctionCall.Of(Position, request with { Follows = _follows });
        var (reply, answer) = await AskAsync(calls => calls.CallAsync(call, _previous, cancel));
        if (reply.Job is { State: JobState.Failed or JobState.Stopped } && _mayResume)
        {
            await ResumeAsync();
            (reply, answer) = await AskAsync(calls => calls.CallAsync(call, _previous, cancel));
        }

        if (reply.Failure is { } failure)
        {
            throw new CallFailedException(call.Function, failure.Faults);
        }

        RequireOpen(reply, cancel);
        var reader = new ValueReader(new BlobStream(answer!), answer!.Length);
        var record = CallRecord.Read(reader);
        if (record?.Call != call.Hash)
        {
            throw new CliException("The server has sent the answer to another call.", ExitCode.Failed);
        }

        _previous = reply.Answer.Sha256;
        _follows = $"{call.Hash}";
        Position++;
        return new CallResult(reader.Read()!, record, reply.Answer.IsStored);
    }

    /// <summary>Resumes a job that had failed or was stopped before this driver came, as its first new call would.</summary>
    public async Task ResumeAsync()
    {
        if (_mayResume)
        {
            Job = await _connect(_stop.Token).ResumeAsync(Job.Number);
            _mayResume = false;
        }
    }

    /// <summary>Makes the next call follow the job's last one, for a driver that does not repeat the earlier calls.</summary>
    public async Task SkipStoredAsync(CancellationToken cancel)
    {
        var reply = await AskAsync(calls => calls.AskAsync(new DriverFrame { FindLast = true }, cancel));
        RequireOpen(reply, cancel);
        _follows = _driver.ToBase64();
        Position = (int)reply.Last.Calls;
        _previous = reply.Last.Sha256;
    }

    /// <summary>Ends the job as succeeded. A job that has ended already, or that the caller may only read, stays as it is.</summary>
    public async Task CloseAsync() =>
        Job = (await AskAsync(calls => calls.AskAsync(new DriverFrame { Close = true }, CancellationToken.None))).Job;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _dialogue.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private void RequireOpen(DriverReply reply, CancellationToken cancel)
    {
        if (reply.Cancelled)
        {
            throw new OperationCanceledException(cancel);
        }

        if (reply.Job is not { } ended)
        {
            return;
        }

        Job = ended;
        string reason = TextTable.Printable(ended.Reason).TrimEnd('.');
        string message =
            ended.State == JobState.Succeeded
                ? $"Job {ended.Number} is closed, and has no stored answer to this call. Open a new job."
                : $"Job {ended.Number} has ended: {reason}. To resume it with its stored totals, open it again by its number.";
        throw new CliException(message, ExitCode.Failed);
    }

    private async Task<T> AskAsync<T>(Func<DriverCalls, Task<T>> request)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _requests.Writer.TryWrite(async calls => done.SetResult(await request(calls)));
        if (await Task.WhenAny(done.Task, _dialogue) == _dialogue)
        {
            await _dialogue;
        }

        return await done.Task;
    }

    /// <summary>Serves the requests on one stream. Each stays queued until its reply, so the next stream repeats it.</summary>
    private async Task ConverseAsync(AsyncDuplexStreamingCall<DriverFrame, DriverReply> stream, Action answered)
    {
        var calls = new DriverCalls(stream, text => OnProgress(text), _stop.Token);
        var attach = new DriverAttach { Number = Job.Number, Driver = _driver };
        Job = (await calls.AskAsync(new DriverFrame { Attach = attach }, CancellationToken.None)).Job;
        answered();
        _attached.TrySetResult();
        while (await _requests.Reader.WaitToReadAsync(_stop.Token) && _requests.Reader.TryPeek(out var request))
        {
            await request(calls);
            _requests.Reader.TryRead(out _);
        }
    }
}

/// <summary>The answer to a call.</summary>
/// <param name="Value">The totals as a map of arrays, or the sites' released tables as one.</param>
/// <param name="Record">The call's stored header, which names any imprecise totals.</param>
/// <param name="IsStored">Whether the call had been answered before, so that no site has computed it again.</param>
internal sealed record CallResult(CallValue Value, CallRecord Record, bool IsStored);

/// <summary>Some sites gave no result for a call, so no total was revealed.</summary>
internal sealed class CallFailedException(IDictionary<string, CallFault> faults, string message) : Exception(message)
{
    public CallFailedException(string function, IDictionary<string, string> faults)
        : this(faults.ToDictionary(site => site.Key, site => CallFault.Named(site.Value)), Describe(function, faults)) { }

    /// <summary>By the sites' names, in order.</summary>
    public SortedDictionary<string, CallFault> Faults { get; } = new(faults, StringComparer.Ordinal);

    private static string Describe(string function, IDictionary<string, string> faults)
    {
        var bySite = faults.OrderBy(site => site.Key, StringComparer.Ordinal);
        var sitesByFault = bySite.GroupBy(site => CallFault.Named(site.Value), site => TextTable.Printable(site.Key));
        var sentences = sitesByFault.Select(sites => $"At {string.Join(", ", sites)}, {sites.Key.Text}.");
        return $"The call of {function} failed, and no total was revealed. {string.Join(' ', sentences)}";
    }
}
