using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Signed consensus message of a party. Thread-safe.</summary>
/// <param name="from">The signer's party index.</param>
/// <param name="message">The message.</param>
/// <param name="signature">Its signature.</param>
internal sealed class SignedWord(int from, BlockMessage message, ReadOnlyMemory<byte> signature)
{
    private const string Domain = "ledger-word";

    /// <summary>Cached verification result, shared by the parties of a process: 0 unchecked, 1 valid, -1 invalid.</summary>
    private volatile int _verdict;

    /// <summary>The signer's party index.</summary>
    public int From => from;

    /// <summary>The message.</summary>
    public BlockMessage Message => message;

    /// <summary>Its signature.</summary>
    public ReadOnlyMemory<byte> Signature => signature;

    /// <summary>Signs a message.</summary>
    internal static SignedWord Say(int from, BlockMessage message, IdentityKey key) =>
        new(from, message, key.Sign(Domain, Statement(message)));

    /// <summary>Verifies the signature against the signer's key in the terms.</summary>
    public bool IsGenuine(LedgerTerms terms)
    {
        if (_verdict == 0)
        {
            _verdict = HasValidSignature(terms) ? 1 : -1;
        }

        return _verdict > 0;
    }

    private bool HasValidSignature(LedgerTerms terms)
    {
        if (from < 0 || from >= terms.Holders.Length)
        {
            return false;
        }

        var key = terms.Holders[from].Key;
        return Identity.Signature.Verify(key.AsSpan(), Domain, Statement(message), signature.Span);
    }

    private static byte[] Statement(BlockMessage message)
    {
        var writer = new CanonicalWriter(message.GetType().Name)
            .Hash(message.Previous)
            .UInt64((ulong)message.Height)
            .Int32(message.Attempt);
        return (
            message switch
            {
                BlockMessage.Proposal m => writer.Hash(m.Block).Int32(m.Since ?? -1),
                BlockMessage.Vote m => writer.Int32((int)m.Step).Hash(m.Block ?? default),
                BlockMessage.Found m => writer.Hash(m.Block).UInt64(m.Difficulty).UInt64((ulong)m.Time),
                _ => writer,
            }
        ).ToArray();
    }
}
