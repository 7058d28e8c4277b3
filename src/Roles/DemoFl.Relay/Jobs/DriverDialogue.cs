using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Rounds.Functions;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Serves one driver of a job of site functions. A call that equals the stored one at its position gets the stored answer, which any
/// reader of the job may have. Any other call is new, may come only from the job's author, and once answered replaces the history from
/// there on. The audit log gets each read of a stored answer, each new call and each change of driver.
/// </summary>
internal sealed class DriverDialogue(JobStore store, DriverStream stream, Caller caller, TimeProvider clock, CancellationToken cancellation)
{
    /// <summary>The limit on the answers and arguments that one job stores.</summary>
    private const long MaxStoredBytes = 4L << 30;

    private JobEntry _job = new();
    private Guid _driver;
    private SettledProgress _progress = new(clock);

    /// <summary>The desk of the current request; null if the job has ended.</summary>
    private CallDesk? _desk;

    /// <summary>The last call of a job that has ended, once it has been read.</summary>
    private StoredCall? _final;

    /// <summary>Gives a job as its client may see it, or throws: the caller may not, or another server coordinates it.</summary>
    public required Func<uint, Task<JobEntry>> FindJob { get; init; }

    /// <summary>Brings one of the job's files from the cluster's other servers.</summary>
    public required Func<JobEntry, JobFileInfo, Task> Fetch { get; init; }

    public async Task RunAsync()
    {
        if (await stream.ReadAsync() is not { Attach: { Driver.Length: 16 } attach })
        {
            throw new WireFormatException("A driver begins by attaching to a job.");
        }

        _driver = new Guid(attach.Driver.Span);
        _job = await FindJob(attach.Number);
        if (!_job.IsDriven)
        {
            throw Refusal($"Job {_job.Number} has no site functions. Open a job with the task functions.");
        }

        await stream.WriteAsync(new DriverReply { Job = _job });
        while (await NextRequestAsync() is { } frame)
        {
            if (caller.HasExpired())
            {
                string reason = $"The access token has expired. Get a new one, and open job {_job.Number} again by its number.";
                throw new RpcException(new Status(StatusCode.Unauthenticated, reason));
            }

            _progress = new SettledProgress(clock);
            var reply = frame.PartCase switch
            {
                DriverFrame.PartOneofCase.Call => await AnswerAsync(await stream.ReadCallAsync(frame.Call), frame.Call),
                DriverFrame.PartOneofCase.FindLast => await FindLastAsync(),
                DriverFrame.PartOneofCase.Close => await CloseAsync(),

                // A cancel has crossed its call's answer.
                _ => null,
            };
            if (reply is not null)
            {
                await stream.WriteAsync(reply);
            }
        }
    }

    private static RpcException Refusal(string reason) => new(new Status(StatusCode.InvalidArgument, reason));

    private async Task<DriverFrame?> NextRequestAsync()
    {
        // A server that stops must not wait for an idle driver.
        while (!stream.HasFrame)
        {
            await stream.WaitAsync();
            await LookAsync();
        }

        _desk = null;
        await LookAsync();
        return await stream.ReadAsync();
    }

    /// <summary>Refreshes the job and its desk.</summary>
    /// <exception cref="RpcException">Unavailable: the desk is gone with its queue, so the driver must repeat its request.</exception>
    private async Task LookAsync()
    {
        cancellation.ThrowIfCancellationRequested();
        _job = await FindJob(_job.Number);
        var desk = JobStore.IsOver(_job) ? null : store.Calls.Of(_job, clock);
        if (_desk is not null && desk is not null && desk != _desk)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The job's queue has stopped or has begun again."));
        }

        _desk = desk;
        _final = desk is null ? _final : null;
    }

    /// <summary>Tells the driver of the progress until something may have changed. Returns true if the driver cancels.</summary>
    private async Task<bool> WaitAsync(Task? change)
    {
        string progress = _job.Waiting;
        if (_desk?.Pending?.Computing is [_, ..] computing)
        {
            progress = $"waits for the result of {SiteClauses.Names([.. computing])}";
        }

        if (_progress.IsNews(progress))
        {
            await stream.WriteAsync(new DriverReply { Progress = progress });
        }

        await stream.WaitAsync(change, store.Change);
        await LookAsync();

        // The end of the stream leaves the call to its run, so that a driver that returns finds the answer.
        return stream.HasFrame && (await stream.ReadAsync() ?? throw new RpcException(Status.DefaultCancelled)).Cancel;
    }

    /// <summary>Waits until the job's history is known. Returns false if the driver cancels.</summary>
    private async Task<bool> AwaitHistoryAsync()
    {
        while (_desk is { Change: var change, IsOpen: false })
        {
            if (await WaitAsync(change))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<StoredCall?> LastAsync()
    {
        if (_desk is not null)
        {
            return _desk.Last;
        }

        if (_final is null && _job.Results.FirstOrDefault(file => JobFolder.IsCheckpoint(file.Name)) is { } checkpoint)
        {
            _final = StoredCall.In(await ReadAsync(checkpoint));
        }

        return _final;
    }

    private async Task<DriverReply> FindLastAsync()
    {
        if (!await AwaitHistoryAsync())
        {
            return new DriverReply { Cancelled = true };
        }

        var position = await LastAsync() is { } last
            ? new DriverPosition { Calls = (uint)last.Record.Position + 1, Sha256 = Field.Of(last.Link.Hash) }
            : new DriverPosition();
        return new DriverReply { Last = position };
    }

    /// <summary>Returns the reply that ends the call; null if it was answered.</summary>
    private async Task<DriverReply?> AnswerAsync(FunctionCall call, DriverCall header)
    {
        bool isAudited = false;
        while (await AwaitHistoryAsync())
        {
            var last = await LastAsync();
            var previous = await AtAsync(last, call.Position - 1);
            bool continuesHistory = previous is null ? call.Position == 0 : header.Previous == Field.Of(previous.Link.Hash);
            if (!continuesHistory)
            {
                throw Refusal(
                    $"Job {_job.Number} no longer has this driver's earlier calls, because another driver has changed it or it was "
                        + "restored from a backup. Run the program again with this job's number."
                );
            }

            if (await AtAsync(last, call.Position) is { } stored && stored.Record.Call == call.Hash)
            {
                Audit("read", call);
                return await SendAsync(stored, isStored: true);
            }

            if (_desk is not { } desk)
            {
                return new DriverReply { Job = _job };
            }

            RequireAuthor();
            Claim(desk);
            RequireRoom(call, last);
            if (!isAudited)
            {
                Audit("call", call);
                isAudited = true;
            }

            var submitted = new PendingCall(call, previous);
            if ((desk.TrySubmit(submitted, last) ? submitted : desk.Pending) is not { } pending)
            {
                continue;
            }

            // The pending call may be that of a driver that has died, and may be the same as this one.
            bool isThisCall = pending.Call.Hash == call.Hash && !pending.IsCancelled;
            if (!isThisCall)
            {
                desk.Cancel(pending);
            }

            bool hasCancelled = await AwaitOutcomeAsync(desk, pending);
            switch (pending.Outcome.IsCompleted && isThisCall ? await pending.Outcome : null)
            {
                case CallOutcome.Answered answered:
                    return await SendAsync(answered.Call, isStored: false);
                case CallOutcome.Failed failed:
                    return new DriverReply { Failure = new DriverFailure { Faults = { failed.Faults.ToDictionary() } } };
                case var _ when hasCancelled:
                    return new DriverReply { Cancelled = true };
            }
        }

        return new DriverReply { Cancelled = true };
    }

    /// <summary>Waits for a call's outcome or the job's end, and returns whether the driver has cancelled meanwhile.</summary>
    private async Task<bool> AwaitOutcomeAsync(CallDesk desk, PendingCall pending)
    {
        bool hasCancelled = false;
        while (!pending.Outcome.IsCompleted && _desk is not null)
        {
            if (await WaitAsync(pending.Outcome))
            {
                hasCancelled = true;
                desk.Cancel(pending);
            }
        }

        return hasCancelled;
    }

    private async Task<DriverReply> CloseAsync()
    {
        if (_desk is { } desk && JobAccess.MayChange(caller, _job))
        {
            Claim(desk);
            desk.Close();
            caller.Audit("close", _job);
            while (_desk is not null)
            {
                await WaitAsync(change: null);
            }
        }

        return new DriverReply { Job = _job };
    }

    /// <summary>The owners have approved the job for its author, and their logs give every call her name.</summary>
    private void RequireAuthor()
    {
        if (caller.Name != _job.Author)
        {
            string reason =
                $"Job {_job.Number} has no stored answer to this call, and only its author, {_job.Author}, may make a new one. "
                + "Open a job of your own.";
            throw new RpcException(new Status(StatusCode.PermissionDenied, reason));
        }
    }

    private void Claim(CallDesk desk)
    {
        if (!desk.TryClaim(_driver, out bool displacesAnother))
        {
            throw Refusal(
                $"Another driver has taken over job {_job.Number}. A job has one driver at a time, so stop one, or open a new job."
            );
        }

        if (displacesAnother)
        {
            caller.Audit("take-over", _job);
        }
    }

    /// <summary>The hash is the one that each site logs for the call. It comes first, because a long line is cut.</summary>
    private void Audit(string action, FunctionCall call) =>
        caller.Audit(action, _job, $"{call.Hash}, position {call.Position}, function {call.Function}");

    private void RequireRoom(FunctionCall call, StoredCall? last)
    {
        long words = call.Layout.LengthFor((int)_job.Parties);
        if (words > ResultLayout.MaxWords)
        {
            throw Refusal($"The released tables of {_job.Parties} sites are too large for one call. Lower max_rows, or split the call.");
        }

        long total = sizeof(double) * (call.Layout.IsReleased ? words : call.Layout.Numbers);
        if ((last?.Record.EarlierBytes + last?.Length ?? 0) + call.Content.Length + total > MaxStoredBytes)
        {
            throw Refusal($"Job {_job.Number} would store more than {MaxStoredBytes >> 30} GiB of arguments and totals. Open a new job.");
        }
    }

    private async Task<StoredCall?> AtAsync(StoredCall? last, int position) =>
        position >= 0 && position <= last?.Record.Position ? await last.AtAsync(position, ReadAsync) : null;

    private async Task<DriverReply?> SendAsync(StoredCall call, bool isStored)
    {
        await stream.WriteAnswerAsync(await ReadAsync(StoredCall.FileOf(call.Link)), call.Record, isStored);
        return null;
    }

    private async Task<Blob> ReadAsync(JobFileInfo file)
    {
        string folder = store.FolderOf(_job.Number);
        if (StoredCall.Read(folder, file) is { } content)
        {
            return content;
        }

        await Fetch(_job, file);
        return StoredCall.Read(folder, file)
            ?? throw Refusal($"Job {_job.Number}: {file.Name} is missing or damaged on the server. Restore a backup, or open a new job.");
    }
}
