using System.Buffers;
using System.Security.Cryptography;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Standby;

/// <summary>Takes the pieces of the final model out of the control stream, and hands the whole file to the owner.</summary>
internal sealed class FinalModelReader(IAsyncStreamReader<ServerFrame> frames, JobOffer offer, IJobOwner owner, Func<NodeFrame, Task> reply)
    : IAsyncStreamReader<ServerFrame>
{
    private ArrayBufferWriter<byte> _file = new();

    public ServerFrame Current => frames.Current;

    /// <summary>Room for a network's parameters and header, or for another task's state.</summary>
    private long MaxBytes => Math.Min(Array.MaxLength, WireLimits.MaxContentBytes + ((long)sizeof(float) * offer.Terms.Dimension));

    /// <exception cref="IOException">The model is too large or corrupt.</exception>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        while (await frames.MoveNext(cancellationToken))
        {
            if (Current.ModelPiece is not { } piece)
            {
                return true;
            }

            if ((long)_file.WrittenCount + piece.Data.Length > MaxBytes)
            {
                throw new IOException("The final model is larger than the job allows.");
            }

            _file.Write(piece.Data.Span);
            if (piece.Sha256.IsEmpty)
            {
                continue;
            }

            if (!piece.Sha256.Span.SequenceEqual(SHA256.HashData(_file.WrittenSpan)))
            {
                throw new IOException("The final model does not match its SHA-256.");
            }

            owner.KeepModel(offer, _file.WrittenMemory);
            _file = new();
            await reply(new NodeFrame { ModelReceived = new ModelReceived() });
        }

        return false;
    }
}
