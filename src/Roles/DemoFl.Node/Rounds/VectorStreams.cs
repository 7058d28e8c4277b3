using System.Buffers;
using System.Security.Cryptography;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Rounds;

/// <summary>Moves W_t in and vectors out, in pieces. A stream that breaks is taken up where it broke.</summary>
internal sealed class VectorStreams(ServerSession session, SpareVectors spares)
{
    private const int MaxTries = 5;

    /// <summary>What the last round of another subject was answered from: the next one's may begin with it.</summary>
    private volatile KnownContent? _known;

    private delegate void PieceTaker(ReadOnlySpan<byte> piece, long offset);

    public JobTerms Job => session.Job;

    public ModelCalls Downloads { get; } = new(request =>
    {
        session.Record?.Count(request.CalculateSize());
        return session.Vectors.FetchModel(request, session.Call(CancellationToken.None));
    });

    /// <summary>W_t, checked against the hash that the round's specification signs.</summary>
    public async Task<float[]> FetchModelAsync(RoundOrder spec, CancellationToken cancellation)
    {
        float[] model = spares.TakeParameters(spec.LocalTraining()?.Dimension ?? spec.Length);
        long byteLength = (long)model.Length * sizeof(float);
        long received = await FetchAsync(spec, known: null, (piece, at) =>
        {
            if (piece.Length > byteLength - at)
            {
                throw new WireFormatException($"The model is longer than its {byteLength} bytes.");
            }

            piece.CopyTo(model.AsMemory().BytesAt(at, piece.Length).Span);
        }, cancellation);
        return received == byteLength ? model : throw new WireFormatException($"The model has {received} of its {byteLength} bytes.");
    }

    /// <summary>What a round of another subject is answered from, likewise checked.</summary>
    public async Task<ReadOnlyMemory<byte>> FetchContentAsync(RoundOrder spec, CancellationToken cancellation)
    {
        // A log is extended in place, because copying it in every round would take quadratic time. Only one download may do that.
        var known = Interlocked.Exchange(ref _known, null);
        var content = new ArrayBufferWriter<byte>();
        await FetchAsync(spec, known, (piece, at) =>
        {
            if (at > 0 && content.WrittenCount == 0)
            {
                content = known!.Buffer;
            }

            if (piece.Length > WireLimits.MaxContentBytes - at)
            {
                throw new WireFormatException($"The round's content is longer than {WireLimits.MaxContentBytes} bytes.");
            }

            content.Write(piece);
        }, cancellation);
        var bytes = content.WrittenMemory;
        _known = bytes.Length > 0 ? new KnownContent(content, bytes, spec.Content) : null;
        return bytes;
    }

    /// <summary>A file that the announced job names by its hash.</summary>
    public async Task<Blob> FetchFileAsync(Round round, Hash256 hash, long bytes, CancellationToken cancellation)
    {
        var request = new ModelRequest { Round = round.Value, File = Field.Of(hash) };
        session.Record?.Count(request.CalculateSize());
        using var call = session.Vectors.FetchModel(request, session.Call(cancellation));
        var writer = new BlobWriter(Math.Clamp(bytes, 0, Blob.MaxLength));
        while (await call.ResponseStream.MoveNextInTimeAsync(cancellation))
        {
            if (!writer.TryWrite(call.ResponseStream.Current.Piece.Span))
            {
                throw new WireFormatException($"The model is longer than its {bytes} bytes.");
            }

            PooledPieces.Release(call.ResponseStream.Current);
        }

        var file = writer.ToBlob();
        return file.Hash == hash ? file : throw new WireFormatException("The model is not the one that the job announced.");
    }

    /// <summary>Hands over the pieces, each with its offset in bytes, and gives their length together, with what of them was known.</summary>
    private async Task<long> FetchAsync(RoundOrder spec, KnownContent? known, PieceTaker take, CancellationToken cancellation)
    {
        var request = new ModelRequest { Round = spec.Round.Value, Known = known is null ? ByteString.Empty : Field.Of(known.Hash) };
        using var call = await Downloads.OpenAsync(request, spec.Content, cancellation);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long received = 0;
        do
        {
            if (call.ResponseStream.Current.Header is { Offset: > 0 } header)
            {
                received = known is not null && header.Offset == (ulong)known.Bytes.Length
                    ? known.Bytes.Length
                    : throw new WireFormatException("The model download starts at an unexpected offset.");
                hash.AppendData(known.Bytes.Span);
            }

            var piece = call.ResponseStream.Current.Piece;
            take(piece.Span, received);
            hash.AppendData(piece.Span);
            received += piece.Length;
            PooledPieces.Release(call.ResponseStream.Current);
        }
        while (await call.ResponseStream.MoveNextInTimeAsync(cancellation));

        return new Hash256(hash.GetHashAndReset()) == spec.Content
            ? received
            : throw new WireFormatException("The model is not the one that the round's specification names.");
    }

    /// <summary>Sends a vector; after a broken stream asks how far it came and goes on there.</summary>
    public async Task SubmitAsync(Permit permit, VectorHeader header, OutgoingVector words, CancellationToken cancellation)
    {
        var payload = header.Key.Kind is VectorKind.Sum or VectorKind.Locked ? Payload.Sum : Payload.Vector;
        permit.Require(payload, session.Run, new Round(header.Key.Round));
        long offset = 0;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await SendAsync(header, words, offset, cancellation);
                return;
            }
            catch (RpcException e) when (CallFailure.MayPass(e) && attempt < MaxTries)
            {
                await Task.Delay(Backoff.Delay(attempt), cancellation);
                session.Record?.Count(header.Key.CalculateSize());
                var progress = await session.Vectors.VectorStateAsync(header.Key, session.Call(cancellation));
                offset = checked((long)progress.ReceivedBytes);
            }
        }
    }

    private async Task SendAsync(VectorHeader header, OutgoingVector words, long offset, CancellationToken cancellation)
    {
        using var call = session.Vectors.SubmitVector(session.Call(cancellation));

        // A piece need not leave before the next: the end of the stream sends the rest.
        call.RequestStream.WriteOptions = BatchedWrites.Unflushed;
        try
        {
            await WriteAsync(call.RequestStream, new VectorFrame
            {
                Header = new VectorHeader(header)
                {
                    ByteLength = (ulong)words.Length, Offset = (ulong)offset, HasKey = words.LockKey is not null,
                },
            }, cancellation);
            ReadOnlyMemory<byte> rest = default;
            for (long at = offset; at < words.Length;)
            {
                rest = rest.IsEmpty ? await words.ReadAsync(at) : rest;
                var piece = rest[..Math.Min(WireLimits.PieceBytes, rest.Length)];
                (rest, at) = (rest[piece.Length..], at + piece.Length);
                await WriteAsync(call.RequestStream, new VectorFrame { Piece = UnsafeByteOperations.UnsafeWrap(piece) }, cancellation);
            }

            if (words.LockKey is { } lockKey)
            {
                await WriteAsync(call.RequestStream, new VectorFrame { LockKey = Field.Of(lockKey.Reveal()) }, cancellation);
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            // The server has already answered; the receipt below says what.
        }

        var receipt = await call.ResponseAsync;
        if (receipt.ReceivedBytes != (ulong)words.Length)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"The server has {receipt.ReceivedBytes} of {words.Length} bytes."));
        }
    }

    private Task WriteAsync(IClientStreamWriter<VectorFrame> stream, VectorFrame frame, CancellationToken cancellation)
    {
        session.Record?.Count(frame.CalculateSize());
        return stream.WriteInTimeAsync(frame, cancellation);
    }

    private sealed record KnownContent(ArrayBufferWriter<byte> Buffer, ReadOnlyMemory<byte> Bytes, Hash256 Hash);
}
