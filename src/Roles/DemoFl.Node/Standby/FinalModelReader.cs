using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Standby;

/// <summary>Takes the pieces of the final model out of the control stream, and hands the whole file to the owner.</summary>
internal sealed class FinalModelReader(IAsyncStreamReader<ServerFrame> frames, JobOffer offer, IJobOwner owner, Func<NodeFrame, Task> reply)
    : IAsyncStreamReader<ServerFrame>
{
    private BlobWriter? _file;

    public ServerFrame Current => frames.Current;

    /// <summary>Room for a network's parameters and header, or for another task's state.</summary>
    private long MaxBytes => WireLimits.MaxContentBytes + ((long)sizeof(float) * offer.Terms.Dimension);

    /// <exception cref="IOException">The model is too large or corrupt.</exception>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        while (await frames.MoveNext(cancellationToken))
        {
            if (Current.ModelPiece is not { } piece)
            {
                return true;
            }

            _file ??= new BlobWriter(MaxBytes);
            if (!_file.TryWrite(piece.Data.Span))
            {
                throw new IOException("The final model is larger than the job allows.");
            }

            if (piece.Sha256.IsEmpty)
            {
                continue;
            }

            var file = _file.ToBlob();
            if (!piece.Sha256.Span.SequenceEqual(file.Hash.ToArray()))
            {
                throw new IOException("The final model does not match its SHA-256.");
            }

            owner.KeepModel(offer, file);
            _file = null;
            await reply(new NodeFrame { ModelReceived = new ModelReceived() });
        }

        return false;
    }
}
