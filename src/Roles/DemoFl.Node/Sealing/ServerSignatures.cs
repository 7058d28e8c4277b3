using DemoFl.Identity;

namespace DemoFl.Node.Sealing;

/// <summary>
/// Verifies a server's signatures. Every node gets the same two in each round, also if it is not sampled, so the nodes of one process
/// verify each only once. Thread-safe.
/// </summary>
internal static class ServerSignatures
{
    /// <summary>Enough for nodes that are a few rounds behind the others.</summary>
    private const int Remembered = 8;

    private static volatile Verified[] _latest = [];

    /// <inheritdoc cref="Signature.Verify"/>
    public static bool Verify(ReadOnlySpan<byte> publicKey, string domain, ReadOnlySpan<byte> statement, ReadOnlySpan<byte> signature)
    {
        foreach (var known in _latest)
        {
            bool isSameSigner = signature.SequenceEqual(known.Signature) && publicKey.SequenceEqual(known.PublicKey);
            if (isSameSigner && domain == known.Domain && statement.SequenceEqual(known.Statement))
            {
                return true;
            }
        }

        if (!Signature.Verify(publicKey, domain, statement, signature))
        {
            return false;
        }

        // An entry that another thread overwrites is only verified again.
        var verified = new Verified(publicKey.ToArray(), domain, statement.ToArray(), signature.ToArray());
        _latest = [verified, .. _latest.Take(Remembered - 1)];
        return true;
    }

    private sealed record Verified(byte[] PublicKey, string Domain, byte[] Statement, byte[] Signature);
}
