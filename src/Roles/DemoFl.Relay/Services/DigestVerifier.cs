using System.Collections.Concurrent;
using DemoFl.Identity;

namespace DemoFl.Relay.Services;

/// <summary>Verifies leaders' digests. Every leader reports all of them, so each slot's last valid one is kept. Thread-safe.</summary>
internal sealed class DigestVerifier
{
    private readonly ConcurrentDictionary<int, Verified> _lastBySlot = new();

    public bool IsSignedBy(ReadOnlyMemory<byte> publicKey, SignedDigest signed)
    {
        if (_lastBySlot.TryGetValue(signed.Slot.Index, out var last) && last.Matches(publicKey.Span, signed))
        {
            return true;
        }

        if (!Signature.Verify(publicKey.Span, RoundDigest.Domain, signed.Digest.Statement(), signed.Signature.Span))
        {
            return false;
        }

        _lastBySlot[signed.Slot.Index] = new Verified(publicKey, signed);
        return true;
    }

    private sealed record Verified(ReadOnlyMemory<byte> PublicKey, SignedDigest Signed)
    {
        public bool Matches(ReadOnlySpan<byte> publicKey, SignedDigest other) =>
            other.Digest == Signed.Digest
            && other.Signature.Span.SequenceEqual(Signed.Signature.Span)
            && publicKey.SequenceEqual(PublicKey.Span);
    }
}
