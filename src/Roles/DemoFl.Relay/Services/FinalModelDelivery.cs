using System.Collections.Concurrent;
using System.Security.Cryptography;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Services;

/// <summary>
/// Sends the last checkpoint to the nodes that ask for it. This precedes the run's end, after which a server may exit. Thread-safe.
/// </summary>
internal sealed class FinalModelDelivery(Job job, string folder, TrafficMeter traffic, TimeProvider clock, ILogger logger)
{
    /// <summary>Sets the deadline, so that one node cannot hold up the queue.</summary>
    private const int SlowestBytesPerSecond = 128 * 1024;

    private readonly ConcurrentDictionary<Session, Recipient> _recipients = new();

    /// <param name="session">A node that has joined.</param>
    /// <param name="stream">Its control stream.</param>
    /// <param name="ended">Cancelled when that stream ends.</param>
    public void Add(Session session, KeptStream<ServerFrame> stream, CancellationToken ended)
    {
        if (session.Has(Capabilities.KeepsModel) && session.HasData && job.Definition.Task.HasModel)
        {
            _recipients[session] = new Recipient(stream, new(TaskCreationOptions.RunContinuationsAsynchronously), ended);
        }
    }

    /// <summary>Stops waiting for a node, which has the model or has left.</summary>
    public void Remove(Session session)
    {
        if (_recipients.TryRemove(session, out var recipient))
        {
            recipient.Done.SetResult();
        }
    }

    /// <summary>Completes when every node has the model or has failed. A failure does not fail the run.</summary>
    public Task DeliverAsync(CancellationToken stop, CancellationToken whileElected)
    {
        string extension = job.Definition.StateExtension;
        if (_recipients.IsEmpty)
        {
            return Task.CompletedTask;
        }

        var checkpoints = new CheckpointSeries(Path.Combine(folder, RunFiles.Checkpoints), extension);
        if (checkpoints.Newest is not var (path, _))
        {
            return Task.CompletedTask;
        }

        var deliveries = _recipients.Select(pair => SendAsync(path, pair.Key, pair.Value, stop, whileElected));
        return Task.WhenAll(deliveries);
    }

    private async Task SendAsync(string path, Session session, Recipient to, CancellationToken stop, CancellationToken whileElected)
    {
        try
        {
            await using var file = JobFolder.OpenRead(path);
            var patience = TimedStreams.Patience + TimeSpan.FromSeconds(file.Length / SlowestBytesPerSecond);
            using var late = new CancellationTokenSource(patience, clock);
            using var over = CancellationTokenSource.CreateLinkedTokenSource(to.Ended, late.Token, stop, whileElected);
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            byte[] buffer = new byte[WireLimits.PieceBytes];
            while (await file.ReadAsync(buffer, over.Token) is > 0 and var count)
            {
                hash.AppendData(buffer, 0, count);
                var piece = new ModelPiece
                {
                    Data = ByteString.CopyFrom(buffer, 0, count),
                    Sha256 = file.Position == file.Length ? ByteString.CopyFrom(hash.GetCurrentHash()) : ByteString.Empty,
                };
                traffic.Count(Traffic.ModelDown, piece);
                await to.Stream.WriteInTimeAsync(new ServerFrame { ModelPiece = piece }, over.Token);
            }

            await to.Done.Task.WaitAsync(over.Token);
        }
        catch (Exception e) when (e is IOException or RpcException or OperationCanceledException or InvalidOperationException)
        {
            Log.ModelNotDelivered(logger, session.Credentials.Name, e.Message);
        }
    }

    private sealed record Recipient(KeptStream<ServerFrame> Stream, TaskCompletionSource Done, CancellationToken Ended);
}
