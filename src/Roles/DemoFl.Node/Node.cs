using DemoFl.Consent;
using DemoFl.Node.Connections;
using DemoFl.Node.Standby;
using DemoFl.Node.Telemetry;
using DemoFl.Storage;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node;

/// <summary>
/// One node of a federation: joins, stays, and joins again when the connection breaks, until the run ends. Several may share a process and a
/// <see cref="ServerConnection"/>.
/// </summary>
internal sealed class Node(
    NodeOptions options, ServerConnection connection, INodeObserver observer, ILogger<Node> logger, TimeProvider? clock = null)
{
    /// <summary>For a server that answers the nodes of this process, and takes none of them.</summary>
    private static readonly TimeSpan BusyPatience = TimeSpan.FromMinutes(5);

    private readonly TimeProvider _clock = clock ?? TimeProvider.System;

    // The server that this node is at, or tries; where it was last, and why it is there no more.
    private ServerConnection _server = connection;
    private Uri? _home;
    private string? _lost;

    // When a server was last heard of, how long all may be silent from then on, and how often joining has failed since.
    private long _lastSeen;
    private TimeSpan _patience;
    private int _attempt;

    private volatile JobOffer? _joined;
    private volatile string? _absence = $"{options.Name} has not joined a server yet.";

    /// <summary>
    /// Why this node is at no server now, as a sentence; null while it is at one, and while its servers are well and have no run for it. For probes, thread-safe.
    /// </summary>
    public string? Absence =>
        options.Jobs?.Refusal ?? (options.Servers is { HasNoRun: true } || options.Jobs is { IsStandingBy: true } ? null : _absence);

    /// <summary>The job that the node has joined, or null. Thread-safe.</summary>
    internal JobOffer? Joined => _joined;

    /// <summary>Runs until the server says that the run is over. The memories last from one coordinator to the next.</summary>
    /// <exception cref="NodeRefusedException">The server does not admit this node, or the owner's policy does not admit the job.</exception>
    /// <exception cref="RpcException">The server has not answered for <see cref="NodeOptions.Patience"/>.</exception>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public async Task<(bool Succeeded, string Reason)> RunAsync(RunMemories memories, CancellationToken cancellation)
    {
        if (options.Errors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, errors)).DueToInput();
        }

        SharedLogs.Watch();
        try
        {
            return await JoinUntilOverAsync(memories, cancellation);
        }
        catch (NodeRefusedException e)
        {
            // A node that only sits a job out is still at its server, also while it looks at that job again.
            _absence = e.Holdup is not null && options.Jobs is { IsConnected: true } ? null : e.Message;
            throw;
        }
        catch (Exception e) when (Learning.MemoryLimit.Caused(e) && options.Jobs?.Offer is { } offer)
        {
            // Under an epsilon the server gets the reason of any unreadable dataset, because the size depends on the rows.
            var holdup = offer.Terms.Noise is null ? Holdup.TooLarge : Holdup.Unreadable;
            var refusal = holdup.ToException(options.Name, Learning.MemoryLimit.DatasetTooLarge);
            _absence = refusal.Message;
            throw refusal;
        }
    }

    private async Task<(bool Succeeded, string Reason)> JoinUntilOverAsync(RunMemories memories, CancellationToken cancellation)
    {
        // A node that has taken part in the run knows the job, and is waited for.
        bool looks = options.Trainer is TableTrainer && memories.IsEmpty, turnedAway = false;
        (_home, _lost, _lastSeen, _patience) = (null, null, _clock.GetTimestamp(), options.Patience);
        for (_attempt = 1; ; _attempt++)
        {
            try
            {
                if (options.Jobs is { } jobs && await jobs.WaitForRunAsync(cancellation))
                {
                    (_lastSeen, _attempt, _absence) = (_clock.GetTimestamp(), 1, null);
                }

                if (await AttendAsync(looks, memories, cancellation) is { } outcome)
                {
                    _absence = null;
                    return outcome;
                }

                _lost ??= "the run is interrupted";
                (_patience, _absence) = (options.AbsencePatience, $"{options.Name} waits for {_server.Address}: {_lost}.");
                await PauseAsync(Delay, cancellation);
            }
            catch (OperationCanceledException) when (options.Jobs is { Turn.IsCompleted: true } && !cancellation.IsCancellationRequested)
            {
                // A notice has ended the search for a coordinator.
                _attempt = 0;
            }
            catch (UnreadTableException unread)
            {
                await ReadAsync(unread, cancellation);
                (looks, _lastSeen, _attempt) = (false, _clock.GetTimestamp(), 0);
            }
            catch (RecordException e) when (HasPatience && _home is not null)
            {
                _absence = $"{options.Name} does not take part: {e.Message}";
                var delay = Backoff.Delay(_attempt);
                Log.NotRecorded(logger, options.Name, e.Message, delay.TotalSeconds);
                await Task.Delay(delay, _clock, cancellation);
            }
            catch (RecordException e)
            {
                throw new NodeRefusedException($"{options.Name} does not take part: {e.Message}", e);
            }
            catch (WireFormatException e)
            {
                throw new NodeRefusedException($"The server broke the protocol: {e.Message}", e);
            }
            catch (Exception e) when (e is InvalidOperationException or ArgumentException or ArithmeticException)
            {
                // Something that no bound caught: the connection's state is not to be trusted any more, the node is.
                var delay = Backoff.Delay(_attempt);
                Log.SessionFailed(logger, options.Name, delay, e);
                await Task.Delay(delay, _clock, cancellation);
            }
            catch (RpcException) when (cancellation.IsCancellationRequested)
            {
                throw new OperationCanceledException(cancellation);
            }
            catch (RpcException e) when (FaultOf(e, turnedAway) is { } fault && fault.Ends(options.KeepsTrying))
            {
                throw new NodeRefusedException(fault.Text, e) { Passes = _server.IsOutOfTime };
            }
            catch (RpcException e) when (HasPatience)
            {
                string reason = FaultOf(e, turnedAway)?.Text.TrimEnd('.') ?? _server.ProxyFailureOf(e)?.Reason ?? CallFailure.Reason(e);
                turnedAway = _server.RefusalOf(e) is not null;
                _lost ??= reason;
                _absence = CallFailure.HasNoRun(e) ? null : $"{options.Name} is not connected to {_server.Address}: {reason}.";
                var delay = Delay;
                if (CallFailure.HasNoRun(e))
                {
                    Log.NoRun(logger, $"{_server.Address} ({reason})");
                }
                else if (options.Servers is null)
                {
                    Log.Retrying(logger, options.Name, _server.Address, reason, delay.TotalSeconds);
                }
                else
                {
                    Log.ServerLost(logger, options.Name, _server.Address, reason);
                }

                await PauseAsync(delay, cancellation);
            }
        }
    }

    private ContactFault? FaultOf(RpcException failure, bool again) => _home is null ? FirstContact.FaultOf(_server, failure, again) : null;

    private async Task ReadAsync(UnreadTableException unread, CancellationToken cancellation)
    {
        if (unread.Work is { } work)
        {
            options.Jobs?.BeginLoading();
            await Task.Factory.StartNew(() => work(cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            options.Jobs?.EndLoading();
        }

        if (unread.Trainer is null)
        {
            return;
        }

        try
        {
            options.Jobs?.BeginLoading();
            var level = (options.Jobs?.Rules ?? options.Owner)?.Policy.LevelOf(options.Jobs?.Offer?.Dataset ?? options.Dataset);
            await unread.Trainer.ReadAsync(unread.Job, unread.Run, level ?? Privacy.ProtectionLevel.Strict);
            options.Jobs?.EndLoading();
        }
        catch (Learning.NoAnswerException e)
        {
            throw new Holdup(e.Message) { MayPass = true }.ToException(options.Name, e.Message);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or FormatException or UnauthorizedAccessException or ArgumentException)
        {
            string? misfit = e is FormatException ? Learning.Datasets.ReasonOf(e, isPrivate: unread.Job.Noise is not null) : null;
            var holdup = misfit is null ? Holdup.OfRecords(e) ?? Holdup.Unreadable : Holdup.Unreadable with { Told = misfit };
            throw new NodeRefusedException($"{options.Name} does not take part: {e.Message}", e) { Holdup = holdup };
        }
    }

    /// <summary>Waits before the next attempt, but not beyond the coordinator's notice of another run.</summary>
    private Task PauseAsync(TimeSpan delay, CancellationToken cancellation) =>
        ChangeSignal.AnyAsync([options.Jobs?.Turn], delay, _clock, cancellation);

    /// <summary>Searches for the coordinator. A notice cancels the search, whose probes may be seconds apart by then.</summary>
    private async Task<ServerConnection> FindAsync(ServerGroup servers, TimeSpan patience, CancellationToken cancellation)
    {
        using var search = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var found = servers.FindAsync(patience, search.Token);
        await Task.WhenAny(found, options.Jobs?.Turn ?? found);
        await search.CancelAsync();
        return await found;
    }

    /// <summary>What the server does for any node of this process counts: a thousand of them may have to wait for their turn.</summary>
    private bool HasPatience => _clock.GetElapsedTime(Math.Max(_lastSeen, _server.Joins.LastAnswer)) < _patience
        && _clock.GetElapsedTime(Math.Max(_lastSeen, _server.Joins.LastJoin)) < (_patience > BusyPatience ? _patience : BusyPatience);

    /// <summary>One server is given time to come back. Of several, another may coordinate by now, and they are asked at once.</summary>
    private TimeSpan Delay => options.Servers is null ? Backoff.Delay(_attempt) : _attempt <= 1 ? TimeSpan.Zero : Backoff.DelayOfAsking(_attempt);

    /// <summary>Takes part at the server, or at that of several which coordinates, until the connection ends.</summary>
    private async Task<(bool Succeeded, string Reason)?> AttendAsync(bool looks, RunMemories memories, CancellationToken cancellation)
    {
        if (options.Servers is not { } servers)
        {
            return await AttendAsync(options, looks, memories, cancellation);
        }

        // The search reports no failure while it lasts, which may be a day.
        if (options.Jobs is { IsConnected: false })
        {
            _absence ??= $"{options.Name} is not connected to any of its servers.";
        }

        // A timer takes seven weeks at most, and a server needs a moment to answer.
        double left = Math.Clamp((_patience - _clock.GetElapsedTime(_lastSeen)).TotalSeconds, 2, 86_400);
        _server = await FindAsync(servers, TimeSpan.FromSeconds(left), cancellation);
        return await servers.StayAsync(_server, stay => AttendAsync(options with { Server = _server.Address }, looks, memories, stay), cancellation);
    }

    private async Task<(bool Succeeded, string Reason)?> AttendAsync(NodeOptions here, bool looks, RunMemories memories, CancellationToken cancellation)
    {
        here = here with { Certificate = here.CertificateNow?.Invoke() ?? here.Certificate };
        _server.Refresh();
        using var session = await ServerSession.JoinAsync(here, looks, _server, memories, _clock, cancellation);
        Log.Connected(logger, here.Name, here.Server);
        if (here.Servers is not null)
        {
            observer.On(here.Name, new NodeEvent.Joined(here.Server.ToString(), _home?.ToString(), _home is null ? null : _lost));
        }

        (_home, _lost, _absence, _attempt, _patience) = (here.Server, null, null, 0, here.Patience);
        return await StayAsync(session.Options, session, memories, cancellation);
    }

    /// <summary>
    /// Takes part until the connection ends. A method of its own: the filters of its caller's catch clauses ask for the moment that is noted here, and filters run
    /// before the finally blocks of their own method.
    /// </summary>
    private async Task<(bool Succeeded, string Reason)?> StayAsync(NodeOptions here, ServerSession session, RunMemories memories, CancellationToken cancellation)
    {
        var earlier = await memories.RecallAsync(session.Run);
        using var loop = new NodeLoop(here, session, earlier, memories.Training, new NodeSignals(observer), _clock, logger);
        try
        {
            _joined = options.Jobs?.Offer;
            var outcome = await loop.RunAsync(cancellation);
            await (outcome is null ? Task.CompletedTask : memories.Training.CancelAsync(session.Run));
            return outcome;
        }
        finally
        {
            _joined = null;
            memories.Keep(session.Run, loop.Recollection);
            _absence = $"{options.Name} is not connected to {here.Server} any more.";
            (_lastSeen, _lost) = (_clock.GetTimestamp(), loop.RejoinsBecause);
        }
    }
}
