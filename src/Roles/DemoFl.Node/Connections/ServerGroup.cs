using System.Diagnostics.CodeAnalysis;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Connections;

/// <summary>
/// Finds the coordinator in a server cluster; only it accepts nodes. Probes all configured servers concurrently, so that an unresponsive
/// one causes no delay, and contacts no others. The nodes of a process share the probes. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created, so there is nothing to dispose.")]
internal sealed class ServerGroup
{
    /// <summary>Interval between probes of a node's current server.</summary>
    internal static readonly TimeSpan Pace = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long a probe result is reused. Less than <see cref="Pace"/>: timers are coarse, and a node woken early would otherwise reuse its
    /// own previous result.
    /// </summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1.25);

    /// <summary>Probe timeout for the current server. A busy server keeps its nodes, which leave only for a new coordinator.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Probe timeout during a search; the other servers are polled meanwhile.</summary>
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(5);

    /// <summary>Delay before logging that there is no coordinator.</summary>
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(3);

    /// <summary>Serialises probes and searches.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private readonly ChangeSignal _change = new();
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;

    private volatile Candidate[] _candidates;

    // Both fields are guarded by _turn.
    private (Candidate Server, long At)? _found;
    private (Candidate Server, long At, bool Stays)? _lastProbe;

    /// <param name="servers">One connection per server; owned by the caller.</param>
    /// <param name="logger">Logs unusable servers.</param>
    /// <param name="clock">For waits.</param>
    public ServerGroup(IEnumerable<ServerConnection> servers, ILogger<ServerGroup> logger, TimeProvider? clock = null)
    {
        _candidates = [.. servers.Select(s => new Candidate(s))];
        _logger = logger;
        _clock = clock ?? TimeProvider.System;
    }

    /// <summary>The servers' addresses.</summary>
    public IEnumerable<Uri> Addresses => _candidates.Select(c => c.Connection.Address);

    /// <inheritdoc cref="NodeOptions.KeepsTrying"/>
    internal bool KeepsTrying { get; init; }

    /// <summary>Whether every server was healthy but had no run when last probed.</summary>
    internal bool HasNoRun => _candidates.All(c => c.HasNoRun);

    /// <summary>One connection per server.</summary>
    internal IReadOnlyList<ServerConnection> Connections => [.. _candidates.Select(c => c.Connection)];

    /// <summary>Completes when the list of servers changes.</summary>
    internal Task Change => _change.Next;

    /// <summary>Replaces the list of servers, unless the new one is empty. For one thread at a time.</summary>
    internal void Update(IReadOnlyList<ServerConnection> servers)
    {
        if (servers.Count > 0 && !servers.SequenceEqual(Connections))
        {
            _candidates = [.. servers.Select(CandidateOf)];
            _change.Raise();
        }
    }

    /// <summary>Gives the other servers a head start in the next searches, because the roster does not accept this one.</summary>
    internal void Shun(Uri server) => Array.Find(_candidates, c => c.Connection.Address == server)?.ShunnedAt = _clock.GetTimestamp();

    /// <summary>Finds the server that reports itself as coordinator.</summary>
    /// <param name="patience">The search timeout.</param>
    /// <param name="cancellation">Cancels the search.</param>
    /// <exception cref="NodeRefusedException">Every server failed permanently.</exception>
    /// <exception cref="RpcException">No coordinator was found; the status lists each server's response.</exception>
    internal Task<ServerConnection> FindAsync(TimeSpan patience, CancellationToken cancellation) =>
        InTurnAsync(
            async began =>
            {
                if (_found is not { } known || known.At < began)
                {
                    Candidate? coordinator = null;
                    while (coordinator is null)
                    {
                        coordinator = await SearchAsync(patience, cancellation);
                    }

                    known = (coordinator, _clock.GetTimestamp());
                    _found = known;
                }

                return known.Server.Connection;
            },
            cancellation
        );

    /// <summary>Runs a node's session. Cancels it if its server stops responding or steps down, and another server takes over.</summary>
    /// <exception cref="RpcException">Another server took over.</exception>
    internal async Task<T> StayAsync<T>(ServerConnection connection, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var stay = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var server = CandidateOf(connection);
        server.Enter();
        var watching = WatchAsync(server, stay);
        try
        {
            return await work(stay.Token);
        }
        catch (Exception e)
            when (e is OperationCanceledException or RpcException && stay.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, server.Reason));
        }
        finally
        {
            server.Leave();
            await stay.CancelAsync();
            await watching;
        }
    }

    /// <summary>Cancels the session when another server becomes coordinator.</summary>
    private async Task WatchAsync(Candidate server, CancellationTokenSource stay)
    {
        try
        {
            do
            {
                await Task.Delay(Pace, _clock, stay.Token);
            } while (
                await StillCoordinatesAsync(server, stay.Token)
                || await FindAsync(Timeout.InfiniteTimeSpan, stay.Token) == server.Connection
            );
            await stay.CancelAsync();
        }
        catch (OperationCanceledException)
        {
            // The session ended first.
        }
    }

    private Task<bool> StillCoordinatesAsync(Candidate server, CancellationToken cancellation) =>
        InTurnAsync(
            async began =>
            {
                if (
                    _lastProbe is { } last
                    && last.Server == server
                    && (last.At >= began || (last.Stays && _clock.GetElapsedTime(last.At) < Fresh))
                )
                {
                    return last.Stays;
                }

                bool stays = true;
                try
                {
                    await server.AskAsync(Patience, _clock, cancellation);
                }
                catch (RpcException e)
                {
                    server.Note(e, again: false);
                    stays = false;
                }

                _lastProbe = (server, _clock.GetTimestamp(), stays);
                return stays;
            },
            cancellation
        );

    /// <summary>Serialises callers. Each gets its arrival timestamp, so that it can reuse a result obtained while it waited.</summary>
    private async Task<T> InTurnAsync<T>(Func<long, Task<T>> ask, CancellationToken cancellation)
    {
        long began = _clock.GetTimestamp();
        await _turn.WaitAsync(cancellation);
        try
        {
            return await ask(began);
        }
        finally
        {
            _turn.Release();
        }
    }

    private Candidate CandidateOf(ServerConnection server) => Array.Find(_candidates, c => c.Connection == server) ?? new Candidate(server);

    /// <summary>Returns null if the list of servers changes during the search.</summary>
    private async Task<Candidate?> SearchAsync(TimeSpan patience, CancellationToken cancellation)
    {
        var change = Change;
        using var late = new CancellationTokenSource(patience, _clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        var asking = _candidates.Select(c => AskUntilItCoordinatesAsync(c, over.Token)).ToArray();
        try
        {
            var first = Task.WhenAny([.. asking, change]);
            if (await Task.WhenAny(first, Task.Delay(WarnAfter, _clock, over.Token)) != first && !over.IsCancellationRequested)
            {
                if (HasNoRun)
                {
                    Log.NoRun(_logger, Answers());
                }
                else
                {
                    Log.NobodyCoordinates(_logger, Answers());
                }
            }

            return await first is Task<Candidate> found ? await found : null;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"None of the servers coordinates a run: {Answers()}"));
        }
        finally
        {
            await over.CancelAsync();
            await ((Task)Task.WhenAll(asking)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Candidate> AskUntilItCoordinatesAsync(Candidate server, CancellationToken cancellation)
    {
        if (server.ShunnedAt is { } shunned && _clock.GetElapsedTime(shunned) < Pace)
        {
            await Task.Delay(Pace, _clock, cancellation);
        }

        bool rejected = false;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await server.AskAsync(LongPatience, _clock, cancellation);
                return server;
            }
            catch (RpcException e)
            {
                server.Note(e, rejected);
                rejected = server.Connection.RefusalOf(e) is not null;
            }

            if (_found is null && _candidates.All(c => c.Fault?.Ends(KeepsTrying) == true))
            {
                throw new NodeRefusedException(string.Join(Environment.NewLine, _candidates.Select(c => c.Fault?.Text).Distinct()));
            }

            if (server.HasNews)
            {
                Log.PassedOver(_logger, server.Connection.Address, server.Reason);
            }

            if (Backoff.IsTimeToDoubt(attempt))
            {
                server.Doubt();
            }

            await Task.Delay(Backoff.DelayOfAsking(attempt), _clock, cancellation);
        }
    }

    private string Answers() => string.Join("; ", _candidates.Select(c => $"{c.Connection.Address} ({c.Reason})"));
}
