using System.Collections.Immutable;
using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Node.Connections;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Mesh.Models;

/// <summary>Gets what came of a round from who has it, and makes it safe here. Whatever was fetched is what its hash says. Thread-safe.</summary>
/// <param name="shelf">Where it goes.</param>
/// <param name="others">Who may have it.</param>
/// <param name="fatal">Told what makes it impossible to go on: a disk that takes nothing.</param>
/// <param name="logger">Told what did not come.</param>
/// <param name="stop">Gives up.</param>
internal sealed class ModelSupply(
    ModelShelf shelf, PeerNetwork others, TaskCompletionSource<Exception> fatal, ILogger logger, CancellationToken stop
) : IAgreedFiles
{
    private readonly Lock _gate = new();
    private readonly HashSet<Round> _underWay = [];

    /// <summary>Nothing comes any more: the institution is leaving.</summary>
    public bool IsClosed => stop.IsCancellationRequested;

    public bool Has(Agreement.RoundCommitted round) => shelf.HasSaved(round);

    /// <inheritdoc/>
    public bool Has(ImmutableArray<LogEntry> entries) => RoundsOf(entries).All(Has);

    /// <inheritdoc/>
    public bool HasLast(ConsensusSnapshot agreed) => agreed.Round is null || Has(agreed.Round);

    /// <inheritdoc/>
    public void Fetch(ImmutableArray<LogEntry> entries, NodeId first, Func<ValueTask> done)
    {
        var rounds = RoundsOf(entries);
        lock (_gate)
        {
            if (rounds.Any(r => _underWay.Contains(r.Round)))
            {
                return;
            }

            _underWay.UnionWith(rounds.Select(r => r.Round));
        }

        _ = Task.Run(async () =>
        {
            bool all = true;
            foreach (var round in rounds)
            {
                all &= await TryFetchAsync(round, first);
            }

            lock (_gate)
            {
                _underWay.ExceptWith(rounds.Select(r => r.Round));
            }

            if (all)
            {
                await done();
            }
        });
    }

    /// <summary>True when what came of a round is safe here by now.</summary>
    /// <param name="round">The round.</param>
    /// <param name="first">Whom to ask first: it should have it.</param>
    public async Task<bool> TryFetchAsync(Agreement.RoundCommitted round, NodeId? first)
    {
        if (Has(round))
        {
            return true;
        }

        foreach (var peer in others.Reached.OrderByDescending(p => p == first))
        {
            try
            {
                var model = await FetchAsync(peer, round.Result.Model, shelf.MaxBytesOf(moments: false));
                var moments = round.Result.Moments is { } hash ? await FetchAsync(peer, hash, shelf.MaxBytesOf(moments: true)) : null;
                shelf.Save(round.Round, model, moments);
                return true;
            }
            catch (Exception e) when (e is RpcException or WireFormatException or OperationCanceledException)
            {
                Log.NotSupplied(logger, round.Round, peer, e is RpcException rpc ? CallFailure.Reason(rpc) : e.Message);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                fatal.TrySetResult(e);
                return false;
            }
        }

        return false;
    }

    private static ImmutableArray<Agreement.RoundCommitted> RoundsOf(ImmutableArray<LogEntry> entries) => [.. entries.Select(e => e.Agreement).OfType<Agreement.RoundCommitted>()];

    private async Task<ModelSnapshot> FetchAsync(NodeId peer, Hash256 hash, long maxBytes) =>
        shelf.Find(hash) ?? new(await PeerFetch.FetchBlobAsync(others, peer, hash, maxBytes, stop));
}
