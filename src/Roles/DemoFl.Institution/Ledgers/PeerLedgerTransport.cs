using System.Collections.Concurrent;
using System.Collections.Immutable;
using DemoFl.Ledger;
using DemoFl.Mesh.Links;
using DemoFl.Protocol;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Contribution = DemoFl.Ledger.Contribution;

namespace DemoFl.Institution.Ledgers;

/// <summary>
/// Ledger transport between institutions: broadcasts consensus messages, and fetches blocks and vectors by hash. Thread-safe.
/// </summary>
/// <param name="others">The connections.</param>
/// <param name="self">This institution.</param>
/// <param name="holders">All institutions, in the order of the terms.</param>
/// <param name="terms">The ledger's terms.</param>
/// <param name="stop">Cancels background fetches.</param>
internal sealed class PeerLedgerTransport(
    PeerNetwork others,
    NodeId self,
    ImmutableArray<NodeId> holders,
    LedgerTerms terms,
    CancellationToken stop
) : ILedgerWays
{
    private readonly ConcurrentDictionary<(NodeId From, Hash256 Last, Hash256 Vector), bool> _underWay = new();

    /// <summary>Maximum encoded size of a vector: 10 bytes per value, plus the sender's details.</summary>
    private long MostVectorBytes => (10L * terms.Length) + 1024;

    /// <summary>This institution's ledger node.</summary>
    public LedgerNode Node { get; set; } = null!;

    public void Tell(SignedWord word) =>
        others.TellAll(new Word { Ledger = new LedgerFrame { Word = LedgerWords.ToWire(word.From, word.Message, word.Signature) } });

    public void Offer(Hash256 last, Contribution vector) =>
        others.TellAll(
            new Word
            {
                Ledger = new LedgerFrame
                {
                    Offer = new VectorOffer { Last = Field.Of(last), Vector = Field.Of(vector.Hash) },
                },
            }
        );

    /// <summary>Handles a frame from a peer.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public void Hear(NodeId from, LedgerFrame frame)
    {
        if (frame.FrameCase == LedgerFrame.FrameOneofCase.Word)
        {
            var (holder, message, signature) = LedgerWords.FromWire(frame.Word);
            Node.Hear(new SignedWord(holder, message, signature));
        }
        else if (frame.FrameCase == LedgerFrame.FrameOneofCase.Offer)
        {
            var last = Field.Hash(frame.Offer.Last, "offer.last");
            var vector = Field.Hash(frame.Offer.Vector, "offer.vector");
            if (Node.Lacks(last, vector, holders.IndexOf(from)) && _underWay.TryAdd((from, last, vector), true))
            {
                _ = TakeVectorAsync(from, last, vector);
            }
        }
    }

    public async Task<Block?> FetchAsync(int from, Hash256 block, CancellationToken cancellation)
    {
        if (
            await FetchAsync(holders[from], LedgerContent.Block, block, 1 << 20, cancellation) is not { } bytes
            || Read(() => BlockOutline.Read(bytes)) is not { } outline
        )
        {
            return null;
        }

        var vectors = ImmutableArray.CreateBuilder<Contribution>(outline.Vectors.Length);
        foreach (var hash in outline.Vectors)
        {
            if ((Node.FindVector(hash) ?? await FetchVectorAsync(holders[from], hash, cancellation)) is not { } vector)
            {
                return null;
            }

            vectors.Add(vector);
        }

        // An outline names no authors, so it is ambiguous when gradients are equal.
        var assembled = new Block(outline.Head, vectors.ToImmutable(), 0, outline.Signatures);
        return Node.IsIntact(assembled) ? assembled : await FetchFullAsync(from, LedgerContent.FullBlock, block, cancellation);
    }

    public Task<Block?> FetchBehindAsync(int from, Hash256 last, CancellationToken cancellation) =>
        FetchFullAsync(from, LedgerContent.Behind, last, cancellation);

    public async Task<PassAnswer?> AskPassAsync(int issuer, Hash256 last, ReadOnlyMemory<byte> blinded, CancellationToken cancellation)
    {
        if (holders[issuer] == self)
        {
            return await AdmitAsync(self, last, blinded);
        }

        if (await FetchAsync(holders[issuer], LedgerContent.Pass, last, 4096, cancellation, blinded) is { } bytes)
        {
            return PassAnswer.Read(bytes);
        }

        return null;
    }

    /// <summary>Admits another institution's pseudonym.</summary>
    public Task<PassAnswer?> AdmitAsync(NodeId holder, Hash256 last, ReadOnlyMemory<byte> blinded) =>
        Node.AdmitAsync(holders.IndexOf(holder), last, blinded);

    private async Task<Block?> FetchFullAsync(int from, LedgerContent content, Hash256 hash, CancellationToken cancellation)
    {
        long maxBytes = (MostVectorBytes * holders.Length) + (1 << 20);
        byte[]? bytes = await FetchAsync(holders[from], content, hash, maxBytes, cancellation);
        return bytes is null ? null : Read(() => Block.Read(bytes, terms));
    }

    private async Task TakeVectorAsync(NodeId from, Hash256 last, Hash256 hash)
    {
        if (await FetchVectorAsync(from, hash, stop) is { } vector)
        {
            Node.Take(last, vector);
        }

        _underWay.TryRemove((from, last, hash), out _);
    }

    private async Task<Contribution?> FetchVectorAsync(NodeId from, Hash256 hash, CancellationToken cancellation)
    {
        byte[]? bytes = await FetchAsync(from, LedgerContent.Vector, hash, MostVectorBytes, cancellation);
        if (bytes is null)
        {
            return null;
        }

        var vector = Read(() => Contribution.Read(bytes, terms));
        return vector?.Hash == hash ? vector : null;
    }

    /// <summary>Fetches content by hash; null if the peer does not supply it or it exceeds the size limit.</summary>
    private async Task<byte[]?> FetchAsync(
        NodeId from,
        LedgerContent content,
        Hash256 hash,
        long most,
        CancellationToken cancellation,
        ReadOnlyMemory<byte> blinded = default
    )
    {
        try
        {
            var link = others.LinkTo(from);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, link.Broken);
            using var call = new V1.Institution.InstitutionClient(new GuardedInvoker(link.Connection.Bulk)).Fetch(
                new ParametersRequest
                {
                    Hash = Field.Of(hash),
                    Ledger = content,
                    Blinded = Field.Of(blinded),
                },
                cancellationToken: either.Token
            );
            using var bytes = new MemoryStream();
            while (await call.ResponseStream.MoveNextInTimeAsync(either.Token))
            {
                bytes.Write(call.ResponseStream.Current.Piece.Span);
                PooledPieces.Release(call.ResponseStream.Current);
                if (bytes.Length > most)
                {
                    return null;
                }
            }

            return bytes.ToArray();
        }
        catch (RpcException)
        {
            // The peer lacks the content or is gone. Peers re-announce their content periodically.
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private static T? Read<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
