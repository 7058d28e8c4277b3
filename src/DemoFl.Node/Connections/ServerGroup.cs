using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Connections;

/// <summary>
/// The servers that hold a run together: one coordinates it, and the others take no nodes. Finds out which by asking all of them at once, so that one that is silent holds
/// nobody up, and asks nobody else. Shared by the nodes of a process, of which one asks for all. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing.")]
public sealed class ServerGroup
{
    /// <summary>From one look at a node's server to the next.</summary>
    internal static readonly TimeSpan Pace = TimeSpan.FromSeconds(1.5);

    /// <summary>How long one node's look serves the others. Less than <see cref="Pace"/>: timers are coarse, and a node that is woken early would take its own last look for a new one.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1.25);

    /// <summary>For a node's server to answer. One that is merely busy keeps its nodes: they leave only for another one that coordinates.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>For any server to answer, while the others are asked again and again.</summary>
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(5);

    /// <summary>After which somebody wants to know that there is no coordinator.</summary>
    private static readonly TimeSpan Unusual = TimeSpan.FromSeconds(3);

    /// <summary>Taken while somebody asks.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private readonly Candidate[] _candidates;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;

    // Both belong to whoever has the turn.
    private (Candidate Server, long At)? _found;
    private (Candidate Server, long At, bool Stays)? _looked;

    /// <param name="servers">All of them, each once; owned by the caller.</param>
    /// <param name="logger">Told of those that cannot be worked with.</param>
    /// <param name="clock">For waits.</param>
    public ServerGroup(IEnumerable<ServerConnection> servers, ILogger<ServerGroup> logger, TimeProvider? clock = null) =>
        (_candidates, _logger, _clock) = ([.. servers.Select(s => new Candidate(s))], logger, clock ?? TimeProvider.System);

    /// <summary>Where they listen.</summary>
    public IEnumerable<Uri> Addresses => _candidates.Select(c => c.Connection.Address);

    /// <summary>Whether all are well and have no run, as far as they were asked.</summary>
    internal bool HasNoRun => _candidates.All(c => c.HasNoRun);

    /// <summary>The server that coordinates now, by its own word.</summary>
    /// <param name="patience">How long to go on asking.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="NodeRefusedException">This end will never agree with any of them.</exception>
    /// <exception cref="RpcException">None has said so; the status says what each did.</exception>
    internal Task<ServerConnection> FindAsync(TimeSpan patience, CancellationToken cancellation) => InTurnAsync(async began =>
    {
        if (_found is not { } known || known.At < began)
        {
            var coordinator = await SearchAsync(patience, cancellation);
            _found = known = (coordinator, _clock.GetTimestamp());
        }

        return known.Server.Connection;
    }, cancellation);

    /// <summary>Runs what a node does at a server, and ends it when that has fallen silent, or coordinates no more, and another one does.</summary>
    /// <exception cref="RpcException">So it was.</exception>
    internal async Task<T> StayAsync<T>(ServerConnection connection, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var stay = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var server = _candidates.First(c => c.Connection == connection);
        server.Enter();
        var watching = WatchAsync(server, stay);
        try
        {
            return await work(stay.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException && stay.IsCancellationRequested && !cancellation.IsCancellationRequested)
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

    /// <summary>Ends the stay when there is another coordinator.</summary>
    private async Task WatchAsync(Candidate server, CancellationTokenSource stay)
    {
        try
        {
            do
            {
                await Task.Delay(Pace, _clock, stay.Token);
            }
            while (await StillCoordinatesAsync(server, stay.Token) || await FindAsync(Timeout.InfiniteTimeSpan, stay.Token) == server.Connection);
            await stay.CancelAsync();
        }
        catch (OperationCanceledException)
        {
            // The stay has ended before.
        }
    }

    private Task<bool> StillCoordinatesAsync(Candidate server, CancellationToken cancellation) => InTurnAsync(async began =>
    {
        if (_looked is { } last && last.Server == server && (last.At >= began || (last.Stays && _clock.GetElapsedTime(last.At) < Fresh)))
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

        _looked = (server, _clock.GetTimestamp(), stays);
        return stays;
    }, cancellation);

    /// <summary>Asks one after another of the callers; each is told when it came, since what was found out after that is news to it, too.</summary>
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

    private async Task<Candidate> SearchAsync(TimeSpan patience, CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(patience, _clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        var asking = _candidates.Select(c => AskUntilItCoordinatesAsync(c, over.Token)).ToArray();
        try
        {
            var first = Task.WhenAny(asking);
            if (await Task.WhenAny(first, Task.Delay(Unusual, _clock, over.Token)) != first && !over.IsCancellationRequested)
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

            return await await first;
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
        bool turnedAway = false;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await server.AskAsync(LongPatience, _clock, cancellation);
                return server;
            }
            catch (RpcException e)
            {
                server.Note(e, turnedAway);
                turnedAway = server.Connection.RefusalOf(e) is not null;
            }

            if (_found is null && _candidates.All(c => c.Objection is not null))
            {
                throw new NodeRefusedException(string.Join(Environment.NewLine, _candidates.Select(c => c.Objection).Distinct()));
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
