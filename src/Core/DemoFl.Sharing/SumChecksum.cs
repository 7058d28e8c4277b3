using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>
/// A linear checksum of a vector and its counters (docs/develop/rounds.md): the parties' checksums add up to that of their sum. It finds
/// accidents and no lies, because its multipliers are public. Thread-safe.
/// </summary>
/// <remarks>
/// A sum in Z_2^k lies in the top k bits of its 64-bit word. In the low bits, the carries between parties would reveal more than the sum.
/// </remarks>
internal static class SumChecksum
{
    /// <summary>The checksum's 64-bit words, which follow the counters.</summary>
    public const int Words = 4;

    private const int Bytes = Words * sizeof(ulong);

    /// <summary>A multiplier is the XOR of a number for its block and one for its position in the block (simple tabulation).</summary>
    private const int BlockWords = 512;

    /// <summary>Adds the checksum of a vector and its counters to the last <see cref="Words"/> lanes.</summary>
    /// <param name="vector">The unmasked vector.</param>
    /// <param name="lanes">The unmasked counters, followed by <see cref="Words"/> zeros.</param>
    public static void Write(RingVector vector, RingVector lanes)
    {
        var checksum = Of(vector.Ring, vector.Length, vector.Read, CountersIn(lanes.Bytes));
        lanes.AddAt(lanes.ByteLength - Bytes, checksum.Bytes);
        checksum.Clear();
    }

    /// <summary>Whether unmasked lanes end with the checksum of a vector and of the counters in them.</summary>
    /// <param name="ring">The vector's ring.</param>
    /// <param name="length">Its number of words.</param>
    /// <param name="read">Passes each chunk of whole words with its byte offset.</param>
    /// <param name="lanes">The counters and the checksum.</param>
    public static bool Matches(RingWidth ring, int length, Action<Action<long, ReadOnlySpan<byte>>> read, ReadOnlySpan<byte> lanes) =>
        lanes[^Bytes..].SequenceEqual(Of(ring, length, read, CountersIn(lanes)).Bytes);

    /// <summary>The lanes without the checksum.</summary>
    public static ReadOnlySpan<byte> CountersIn(ReadOnlySpan<byte> lanes) => lanes[..^Bytes];

    private static RingVector Of(RingWidth ring, int length, Action<Action<long, ReadOnlySpan<byte>>> read, ReadOnlySpan<byte> counters)
    {
        ulong[] sums = new ulong[Words];
        read((offset, chunk) => Add(ring, offset / ((int)ring / 8), chunk, sums));
        Add(RingWidth.Bits64, length, counters, sums);

        var checksum = new RingVector(RingWidth.Bits64, Words);
        for (int j = 0; j < Words; j++)
        {
            checksum.SetAt(j, (long)sums[j]);
        }

        Array.Clear(sums);
        return checksum;
    }

    private static void Add(RingWidth ring, long index, ReadOnlySpan<byte> words, ulong[] sums)
    {
        switch (ring)
        {
            case RingWidth.Bits8:
                Add<byte>(index, words, sums);
                break;
            case RingWidth.Bits16:
                Add<ushort>(index, words, sums);
                break;
            case RingWidth.Bits32:
                Add<uint>(index, words, sums);
                break;
            default:
                Add<ulong>(index, words, sums);
                break;
        }
    }

    private static void Add<T>(long index, ReadOnlySpan<byte> words, ulong[] sums)
        where T : unmanaged, IBinaryInteger<T>
    {
        int size = Unsafe.SizeOf<T>();
        while (!words.IsEmpty)
        {
            int position = (int)(index % BlockWords);
            int count = Math.Min(BlockWords - position, words.Length / size);
            for (int j = 0; j < Words; j++)
            {
                var ofBlock = T.CreateTruncating(OfBlock(index / BlockWords, j));
                var sum = Dot<T>(words[..(count * size)], Positions<T>.Numbers[j].AsSpan(position, count), ofBlock);
                sums[j] += ulong.CreateTruncating(sum) << (64 - (8 * size));
            }

            index += count;
            words = words[(count * size)..];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static T Dot<T>(ReadOnlySpan<byte> words, ReadOnlySpan<T> ofPositions, T ofBlock)
        where T : unmanaged, IBinaryInteger<T>
    {
        // Registers hold native words, which are those of the wire only on a little-endian host.
        var registers = BitConverter.IsLittleEndian ? MemoryMarshal.Cast<byte, Vector<T>>(words) : [];
        var positions = MemoryMarshal.Cast<T, Vector<T>>(ofPositions)[..registers.Length];
        var block = new Vector<T>(ofBlock);
        var sums = Vector<T>.Zero;
        for (int i = 0; i < registers.Length; i++)
        {
            sums += registers[i] * (positions[i] ^ block);
        }

        var sum = Vector.Sum(sums);
        int size = Unsafe.SizeOf<T>();
        for (int i = registers.Length * Vector<T>.Count; i < ofPositions.Length; i++)
        {
            sum += T.ReadLittleEndian(words.Slice(i * size, size), isUnsigned: true) * (ofPositions[i] ^ ofBlock);
        }

        return sum;
    }

    // The first word's multipliers are odd, so it changes with any one word. If all were odd, two flipped top bits would always cancel.
    private static ulong OfPosition(int position, int j) => SplitMix64((2L * Words * position) + j + 1) | (j == 0 ? 1UL : 0);

    private static ulong OfBlock(long block, int j)
    {
        ulong number = SplitMix64((2L * Words * block) + Words + j + 1);
        return j == 0 ? number & ~1UL : number;
    }

    /// <summary>The nth output of SplitMix64 from the seed 0 (Steele, Lea and Flood, 2014).</summary>
    private static ulong SplitMix64(long n)
    {
        ulong z = (ulong)n * 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    private static class Positions<T>
        where T : IBinaryInteger<T>
    {
        /// <summary><see cref="OfPosition"/> by checksum word and position.</summary>
        public static readonly T[][] Numbers = [.. Enumerable.Range(0, Words).Select(Of)];

        private static T[] Of(int j)
        {
            var numbers = new T[BlockWords];
            for (int position = 0; position < BlockWords; position++)
            {
                numbers[position] = T.CreateTruncating(OfPosition(position, j));
            }

            return numbers;
        }
    }
}
