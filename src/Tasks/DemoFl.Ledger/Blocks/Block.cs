using System.Collections.Immutable;

namespace DemoFl.Ledger;

/// <summary>One gradient step of the model, with all inputs needed to recompute it.</summary>
/// <param name="Head">The signed header.</param>
/// <param name="Contributions">At most one per party, in party order.</param>
/// <param name="Attempt">The voting attempt that committed the block; 0 under proof of work.</param>
/// <param name="Signatures">Signatures that certify the block, in party order (<see cref="WriterRule"/>).</param>
internal sealed record Block(
    BlockHead Head,
    ImmutableArray<Contribution> Contributions,
    int Attempt,
    ImmutableArray<BlockSignature> Signatures
)
{
    /// <summary>Serialises the block in its file format.</summary>
    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        BlockFile.Write(this, bytes);
        return bytes.ToArray();
    }

    /// <summary>Parses a block.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a block of a ledger with these terms.</exception>
    public static Block Read(byte[] bytes, LedgerTerms terms) => BlockFile.Read(new MemoryStream(bytes), terms);
}

/// <summary>A party's signature on a block.</summary>
/// <param name="Holder">The party's index in the ledger's terms.</param>
/// <param name="Signature">Signature of its consensus message.</param>
internal sealed record BlockSignature(int Holder, ReadOnlyMemory<byte> Signature);
