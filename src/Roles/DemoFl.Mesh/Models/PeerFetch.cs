using DemoFl.Learning;
using DemoFl.Mesh.Links;
using DemoFl.Rounds;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Mesh.Models;

/// <summary>Fetches large content from peers by hash.</summary>
internal static class PeerFetch
{
    /// <summary>Downloads content from a peer and verifies its hash.</summary>
    /// <param name="others">The peer connections.</param>
    /// <param name="peer">The peer to ask.</param>
    /// <param name="hash">The content's hash.</param>
    /// <param name="longest">Maximum size in bytes.</param>
    /// <param name="stop">Cancels the download.</param>
    /// <exception cref="Grpc.Core.RpcException">The peer lacks the content or is unreachable.</exception>
    /// <exception cref="OperationCanceledException">The connection broke, or the download was cancelled.</exception>
    /// <exception cref="WireFormatException">The content is too long or does not match the hash.</exception>
    internal static async Task<Blob> FetchBlobAsync(PeerNetwork others, NodeId peer, Hash256 hash, long longest, CancellationToken stop)
    {
        // Cancel with the link, which detects a frozen peer long before this call would time out.
        var link = others.LinkTo(peer);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, link.Broken);
        using var call = new V1.Institution.InstitutionClient(new GuardedInvoker(link.Connection.Bulk)).Fetch(
            new ParametersRequest { Hash = Field.Of(hash) },
            cancellationToken: either.Token
        );
        var content = new BlobWriter(0);
        long length = 0;
        while (await call.ResponseStream.MoveNextInTimeAsync(either.Token))
        {
            var frame = call.ResponseStream.Current;
            if (frame.Header is { } header)
            {
                length =
                    header.ByteLength <= (ulong)longest
                        ? (long)header.ByteLength
                        : throw new WireFormatException($"The content has {header.ByteLength} bytes, and {longest} are the most.");
                content = new BlobWriter(length);
                continue;
            }

            if (!content.TryWrite(frame.Piece.Span))
            {
                throw new WireFormatException($"The content is longer than its {length} bytes.");
            }

            PooledPieces.Release(frame);
        }

        var blob = content.ToBlob();
        return await HeavyWork.OnThreadOfItsOwn(() => blob.Hash) == hash
            ? blob
            : throw new WireFormatException("The content does not match the committed hash.");
    }
}
