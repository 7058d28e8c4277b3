using System.Runtime.Intrinsics;
using System.Security.Cryptography;

namespace DemoFl.Identity;

/// <summary>
/// A cache of imported public keys. Importing costs more than verifying a signature, and most keys recur in every round. Each key is lent
/// to one caller at a time. Thread-safe.
/// </summary>
internal static class PublicKeyCache
{
    /// <summary>The size of a generation. When the new one is full, the keys still in the old one are evicted.</summary>
    private const int GenerationSize = 2048;

    /// <summary>An admission filter: keys are cached only on their second use, because most joining nodes are verified just once.</summary>
    private static readonly int[] SeenOnce = new int[4096];

    private static readonly Lock Gate = new();
    private static Dictionary<Vector512<long>, ECDsa> _new = [],
        _old = [];

    /// <summary>Lends a key, or returns null if the bytes are invalid; see <see cref="Return"/>.</summary>
    /// <param name="publicKey">The encoded key; untrusted.</param>
    public static ECDsa? Take(ReadOnlySpan<byte> publicKey)
    {
        if (!IdentityPublicKey.IsEncoded(publicKey))
        {
            return null;
        }

        var point = PointOf(publicKey);
        lock (Gate)
        {
            if (_new.Remove(point, out var key) || _old.Remove(point, out key))
            {
                return key;
            }
        }

        return IdentityPublicKey.TryImport(publicKey);
    }

    /// <summary>Returns a borrowed key. The caller must not use it afterwards.</summary>
    public static void Return(ReadOnlySpan<byte> publicKey, ECDsa key)
    {
        var point = PointOf(publicKey);
        int hash = point.GetHashCode();
        lock (Gate)
        {
            ref int before = ref SeenOnce[(uint)hash % SeenOnce.Length];
            if (before != hash || !_new.TryAdd(point, key))
            {
                before = hash;
                key.Dispose();
            }
            else if (_new.Count == GenerationSize)
            {
                foreach (var unneeded in _old.Values)
                {
                    unneeded.Dispose();
                }

                _old = _new;
                _new = [];
            }
        }
    }

    private static Vector512<long> PointOf(ReadOnlySpan<byte> publicKey) => Vector512.Create(publicKey[^Vector512<byte>.Count..]).AsInt64();
}
