using System.Collections.Immutable;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Compact block, for peers that already have most of its vectors.</summary>
/// <param name="Head">The header.</param>
/// <param name="Vectors">Vector hashes, in party order.</param>
/// <param name="Signatures">Signatures attached when the block was proposed.</param>
internal sealed record BlockOutline(BlockHead Head, ImmutableArray<Hash256> Vectors, ImmutableArray<BlockSignature> Signatures)
{
    /// <summary>Creates the compact form of a block.</summary>
    public static BlockOutline Of(Block block) => new(block.Head, [.. block.Contributions.Select(c => c.Hash)], block.Signatures);

    /// <summary>Canonical encoding.</summary>
    public byte[] ToBytes() =>
        [
            .. Head.ToBytes(),
            .. BitConverter.GetBytes(Vectors.Length),
            .. Vectors.SelectMany(v => v.ToArray()),
            .. Signatures.SelectMany(s => (byte[])[.. BitConverter.GetBytes(s.Holder), .. s.Signature.Span]),
        ];

    /// <summary>Parses a compact block.</summary>
    /// <exception cref="InvalidDataException">The bytes are malformed.</exception>
    public static BlockOutline Read(ReadOnlySpan<byte> bytes)
    {
        const int Signed = sizeof(int) + Signature.Size;
        int count = bytes.Length >= BlockHead.Size + sizeof(int) ? BitConverter.ToInt32(bytes[BlockHead.Size..]) : -1,
            rest = bytes.Length - BlockHead.Size - sizeof(int);
        if (count is < 0 or > LedgerTerms.MaxHolders || rest < count * Hash256.Size || (rest - (count * Hash256.Size)) % Signed != 0)
        {
            throw new InvalidDataException("it is not a valid block outline");
        }

        var vectors = new List<Hash256>();
        var signatures = new List<BlockSignature>();
        var next = bytes[(BlockHead.Size + sizeof(int))..];
        for (; vectors.Count < count; next = next[Hash256.Size..])
        {
            vectors.Add(new Hash256(next[..Hash256.Size]));
        }

        for (; !next.IsEmpty; next = next[Signed..])
        {
            signatures.Add(new BlockSignature(BitConverter.ToInt32(next), next[sizeof(int)..Signed].ToArray()));
        }

        return new BlockOutline(BlockHead.Read(bytes), [.. vectors], [.. signatures]);
    }
}
