using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DemoFl.Simulation;

/// <summary>Answers as words of Z_2^64: the parameters, then the lanes. A 32-bit ring is the low half of each word.</summary>
internal static class Ring
{
    public const int Dimension = 8;

    public const int Width = Dimension + ExactAnswer.LaneCount;

    public static ulong[] Zero => new ulong[Width];

    public static ulong[] Draw(SplitMix64 randomness) => Words(randomness.Next256());

    public static void Add(ulong[] to, ReadOnlySpan<ulong> words)
    {
        for (int i = 0; i < Width; i++)
        {
            to[i] = unchecked(to[i] + words[i]);
        }
    }

    public static void Subtract(ulong[] from, ReadOnlySpan<ulong> words)
    {
        for (int i = 0; i < Width; i++)
        {
            from[i] = unchecked(from[i] - words[i]);
        }
    }

    public static ulong[] Sum(IEnumerable<ulong[]> vectors)
    {
        ulong[] sum = Zero;
        foreach (ulong[] vector in vectors)
        {
            Add(sum, vector);
        }

        return sum;
    }

    /// <summary>The mask of one party towards one slot: a hash of the pair's key and the context that the design binds it to; null where there is none.</summary>
    public static Hash256? Mask(PairMask<PairKeys> mask) =>
        mask.Context is { } context ? new Hash256(SHA256.HashData([.. mask.Keys.Key.ToArray(), .. context])) : null;

    /// <summary>A mask, written out.</summary>
    public static ulong[] Words(Hash256 hash)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        hash.CopyTo(bytes);
        var stream = new SplitMix64(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        ulong[] words = new ulong[Width];
        for (int i = 0; i < Width; i++)
        {
            words[i] = stream.Next();
        }

        return words;
    }
}
