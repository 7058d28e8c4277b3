using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Security.Cryptography;
using DemoFl.Sharing.Prg;

namespace DemoFl.Sharing;

/// <summary>
/// Adds or subtracts PRG(s_ij), the share that a seed stands for: a party subtracts one for each slot, a leader adds up
/// those of its slot. The keystream's bytes are read as little-endian words of the ring, hence uniform in Z_2^k.
/// </summary>
internal static class Mask
{
    // Small enough for the first-level cache and the stack, large enough to amortise a call into the platform's AES.
    private const int PieceSize = 4096;

    // Small enough for the second-level cache, large enough to amortise a key's expansion.
    private const int CachedBytes = 256 * 1024;

    /// <summary>vector += PRG_vector(seed), lanes += PRG_lanes(seed).</summary>
    /// <param name="seed">The seed, of one party, slot and round.</param>
    /// <param name="vector">The vector, any ring and length.</param>
    /// <param name="lanes">The lanes, at least <see cref="Lanes.Count"/> words of 64 bits.</param>
    /// <exception cref="ArgumentException">The lanes have another shape.</exception>
    /// <exception cref="ObjectDisposedException">The seed was disposed.</exception>
    public static void Add(MaskSeed seed, RingVector vector, RingVector lanes)
    {
        Lanes.RequireShape(lanes);
        Apply(seed.VectorKey, vector, subtract: false);
        Apply(seed.LanesKey, lanes, subtract: false);
    }

    /// <summary>vector -= PRG_vector(seed), lanes -= PRG_lanes(seed).</summary>
    /// <inheritdoc cref="Add"/>
    public static void Subtract(MaskSeed seed, RingVector vector, RingVector lanes)
    {
        Lanes.RequireShape(lanes);
        Apply(seed.VectorKey, vector, subtract: true);
        Apply(seed.LanesKey, lanes, subtract: true);
    }

    /// <summary>Subtracts the masks of some seeds and adds those of others, in one pass over the vector.</summary>
    internal static void ApplyAll(ReadOnlySpan<MaskSeed> seeds, ReadOnlySpan<MaskSeed> added, RingVector vector, RingVector lanes)
    {
        Lanes.RequireShape(lanes);
        for (long offset = 0; offset < vector.LongByteLength;)
        {
            var chunk = vector.ChunkFrom(offset).Span;
            var part = chunk[..Math.Min(chunk.Length, CachedBytes)];
            foreach (var seed in seeds) ApplyAt(seed.VectorKey, vector.Ring, offset, part, subtract: true);
            foreach (var seed in added) ApplyAt(seed.VectorKey, vector.Ring, offset, part, subtract: false);
            offset += part.Length;
        }

        foreach (var seed in seeds) Apply(seed.LanesKey, lanes, subtract: true);
        foreach (var seed in added) Apply(seed.LanesKey, lanes, subtract: false);
    }

    /// <summary>By the processor's AES: each block of keystream goes from the registers into the words.</summary>
    internal static void ApplyInPlace(ReadOnlySpan<byte> key, RingWidth ring, ulong counter, Span<byte> words, bool subtract)
    {
        Span<Vector128<byte>> schedule = stackalloc Vector128<byte>[AesBlocks.ScheduleLength];
        AesBlocks.ExpandKey(key, schedule);
        var whole = words.Length - (words.Length % AesCtr.BlockSize);
        Apply(schedule, ring, subtract, counter, words[..whole]);
        if (whole < words.Length)
        {
            Span<byte> last = stackalloc byte[AesCtr.BlockSize];
            words[whole..].CopyTo(last);
            Apply(schedule, ring, subtract, counter + (uint)(whole / AesCtr.BlockSize), last);
            last[..(words.Length - whole)].CopyTo(words[whole..]);
            CryptographicOperations.ZeroMemory(last);
        }

        CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(schedule));
    }

    /// <summary>By any keystream, a piece at a time.</summary>
    internal static void ApplyByPieces(AesCtr stream, RingWidth ring, Span<byte> words, bool subtract)
    {
        Span<byte> piece = stackalloc byte[PieceSize];
        for (var rest = words; !rest.IsEmpty;)
        {
            var length = Math.Min(rest.Length, PieceSize);
            var mask = piece[..length];
            stream.Fill(mask);
            if (subtract)
                RingWords.Subtract(ring, rest[..length], mask);
            else
                RingWords.Add(ring, rest[..length], mask);
            rest = rest[length..];
        }

        CryptographicOperations.ZeroMemory(piece);
    }

    /// <summary>Applies the keystream from a byte offset, which is a multiple of the AES block size.</summary>
    internal static void ApplyAt(ReadOnlySpan<byte> key, RingWidth ring, long offset, Span<byte> words, bool subtract)
    {
        var counter = (ulong)(offset / AesCtr.BlockSize);
        if (AesBlocks.IsSupported)
        {
            ApplyInPlace(key, ring, counter, words, subtract);
            return;
        }

        using var stream = AesCtr.Create(key, counter);
        ApplyByPieces(stream, ring, words, subtract);
    }

    private static void Apply(ReadOnlySpan<byte> key, RingVector vector, bool subtract)
    {
        for (long offset = 0; offset < vector.LongByteLength;)
        {
            var chunk = vector.ChunkFrom(offset).Span;
            ApplyAt(key, vector.Ring, offset, chunk, subtract);
            offset += chunk.Length;
        }
    }

    private static void Apply(ReadOnlySpan<Vector128<byte>> schedule, RingWidth ring, bool subtract, UInt128 counter, Span<byte> blocks)
    {
        switch (ring, subtract)
        {
            case (RingWidth.Bits8, false): AesBlocks.Apply<Adding<byte>>(schedule, counter, blocks); break;
            case (RingWidth.Bits8, true): AesBlocks.Apply<Subtracting<byte>>(schedule, counter, blocks); break;
            case (RingWidth.Bits16, false): AesBlocks.Apply<Adding<ushort>>(schedule, counter, blocks); break;
            case (RingWidth.Bits16, true): AesBlocks.Apply<Subtracting<ushort>>(schedule, counter, blocks); break;
            case (RingWidth.Bits32, false): AesBlocks.Apply<Adding<uint>>(schedule, counter, blocks); break;
            case (RingWidth.Bits32, true): AesBlocks.Apply<Subtracting<uint>>(schedule, counter, blocks); break;
            case (_, false): AesBlocks.Apply<Adding<ulong>>(schedule, counter, blocks); break;
            default: AesBlocks.Apply<Subtracting<ulong>>(schedule, counter, blocks); break;
        }
    }
}
