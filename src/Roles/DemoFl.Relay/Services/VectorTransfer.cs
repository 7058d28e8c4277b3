using DemoFl.Protocol;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Services;

/// <summary>Moves models out and vectors in, piece by piece, on streams of their own.</summary>
internal sealed class VectorTransfer(CoordinatorLoop loop, VectorIntake vectors, TrafficMeter traffic)
{
    /// <summary>Half of the shortest deadline that a job can have.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(500);

    private readonly DownloadThrottle _turns = new(Environment.ProcessorCount, TimeProvider.System);

    /// <summary>Told that the disk has no space for a vector; null if only that upload fails.</summary>
    public Action<IOException>? DiskIsFull { get; init; }

    public async Task SendModelAsync(Round round, Hash256? known, IServerStreamWriter<VectorFrame> responses, CancellationToken cancellation)
    {
        ModelSnapshot model = loop.ModelOf(round)
            ?? throw new RpcException(new Status(StatusCode.FailedPrecondition, $"Round {round} is not open."));
        await SendAsync(model, round, known, responses, cancellation);
    }

    public Task SendFileAsync(Round round, Hash256 hash, IServerStreamWriter<VectorFrame> responses, CancellationToken cancellation)
    {
        var file = loop.FileOf(hash) ?? throw new RpcException(new Status(StatusCode.NotFound, "The job has no such file."));
        return SendAsync(file, round, known: null, responses, cancellation);
    }

    private async Task SendAsync(
        ModelSnapshot model, Round round, Hash256? known, IServerStreamWriter<VectorFrame> responses, CancellationToken cancellation)
    {
        var (offset, pieces) = model.Beyond(known);

        // A small model leaves in one packet with its header and the call's end. A larger one needs the back pressure of flushing.
        responses.WriteOptions = pieces.Count <= 1 ? BatchedWrites.Unflushed : null;
        await WriteAsync(new VectorFrame
        {
            Header = new VectorHeader
            {
                Key = new VectorKey { Round = round.Value, Kind = VectorKind.Model },
                ByteLength = (ulong)model.LongByteLength, Offset = (ulong)offset,
            },
        });
        await _turns.SendAsync(model.LongByteLength - offset, WritePiecesAsync, cancellation);

        async Task WritePiecesAsync()
        {
            foreach (var piece in pieces)
            {
                await WriteAsync(piece);
            }
        }

        Task WriteAsync(VectorFrame frame)
        {
            traffic.Count(Traffic.ModelDown, frame);
            return responses.WriteInTimeAsync(frame, cancellation);
        }
    }

    public async Task<VectorReceipt> ReceiveAsync(Session session, IAsyncStreamReader<VectorFrame> requests, CancellationToken cancellation)
    {
        try
        {
            return await StoreAsync(session, requests, cancellation);
        }
        catch (IOException e) when (Jobs.FullDisk.Is(e))
        {
            DiskIsFull?.Invoke(e);
            throw;
        }
    }

    private async Task<VectorReceipt> StoreAsync(Session session, IAsyncStreamReader<VectorFrame> requests, CancellationToken cancellation)
    {
        if (!await requests.MoveNextInTimeAsync(cancellation) || requests.Current.Header is not { } header)
        {
            throw new WireFormatException("A vector begins with its header.");
        }

        var account = header.Key?.Kind is VectorKind.Sum or VectorKind.Locked ? Traffic.SumUp : Traffic.VectorUp;
        traffic.Count(account, requests.Current);
        var vector = vectors.Accept(session.Node, header);
        if (header.Key!.Kind == VectorKind.Masked)
        {
            session.Versions = Functions.SiteVersions.Parse(header.Versions);
        }

        if (!vector.TryBegin())
        {
            throw new VectorRefusedException("Another stream is sending this vector.");
        }

        bool wasComplete = vector.IsComplete;
        try
        {
            if (header.Offset != (ulong)vector.LongReceived)
            {
                throw new WireFormatException($"header.offset is {header.Offset}; {vector.LongReceived} bytes are here. Ask VectorState and resume from that offset.");
            }

            long reported = TimeProvider.System.GetTimestamp();
            while (!vector.IsComplete && await requests.MoveNextInTimeAsync(cancellation))
            {
                traffic.Count(account, requests.Current);
                bool advances = !requests.Current.Piece.IsEmpty;
                vector.Take(requests.Current);
                PooledPieces.Release(requests.Current);
                if (advances && TimeProvider.System.GetElapsedTime(reported) >= ProgressInterval)
                {
                    reported = TimeProvider.System.GetTimestamp();
                    await loop.PostAsync(new CoordinatorInput.TransferAdvanced(session.Node, new Round(header.Key!.Round)));
                }
            }
        }
        finally
        {
            vector.End();
        }

        // A receipt counts only bytes, and would pass for a complete upload.
        if (vector is { HasKey: true, Key: null })
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The upload ended before its key."));
        }

        if (vector.IsComplete && !wasComplete && header.Key!.Kind != VectorKind.Locked)
        {
            if (account == Traffic.VectorUp)
            {
                vectors.Complete(new Round(header.Key!.Round), vector);
            }

            await loop.PostAsync(header.Key!.Kind == VectorKind.Sum
                ? new CoordinatorInput.SumReceived(session.Node, new Round(header.Key.Round), new Attempt((int)header.Key.Attempt))
                : new CoordinatorInput.VectorReceived(session.Node, new Round(header.Key.Round), vector.NonceHash)
                {
                    Unlocked = vector.Unlocked,
                });
        }

        return new VectorReceipt { ReceivedBytes = (ulong)vector.LongReceived };
    }
}
