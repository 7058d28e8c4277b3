using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Ledger;

/// <summary>
/// ZigZag varint coding of vectors, in the byte format of <see cref="BinaryWriter.Write7BitEncodedInt64"/>. A block can hold 10^8 values,
/// so the decoder finds boundaries and unpacks values with SIMD.
/// </summary>
internal static class ZigZagVarints
{
    private const int MostBuffered = 1 << 16,
        Longest = 10;

    /// <summary>Bytes scanned for varint boundaries at a time.</summary>
    private const int Stretch = 64;

    /// <summary>Continuation bit of each byte.</summary>
    private const ulong More = 0x8080_8080_8080_8080;

    public static void Write(ReadOnlySpan<long> numbers, BinaryWriter to)
    {
        byte[] bytes = new byte[BufferFor(numbers.Length)];
        int end = 0;
        foreach (long number in numbers)
        {
            ulong rest = (ulong)((number << 1) ^ (number >> 63));
            for (; rest > 0x7F; rest >>= 7)
            {
                bytes[end++] = (byte)(rest | 0x80);
            }

            bytes[end++] = (byte)rest;
            if (end > bytes.Length - Longest)
            {
                to.Write(bytes, 0, end);
                end = 0;
            }
        }

        to.Write(bytes, 0, end);
    }

    /// <param name="stream">A seekable stream.</param>
    /// <param name="numbers">Receives the values.</param>
    /// <exception cref="EndOfStreamException">The stream holds too few values.</exception>
    /// <exception cref="FormatException">A value exceeds 64 bits.</exception>
    public static void Read(Stream stream, Span<long> numbers)
    {
        // Padding allows a maximum-length read at the last buffered position.
        int buffer = BufferFor(numbers.Length);
        byte[] bytes = new byte[buffer + Longest];
        int next = 0,
            end = 0;
        for (int i = 0; i < numbers.Length; )
        {
            if (end - next < Longest)
            {
                bytes.AsSpan(next, end - next).CopyTo(bytes);
                (next, end) = (0, end - next);
                end += stream.ReadAtLeast(bytes.AsSpan(end, buffer - end), Longest - end, throwOnEndOfStream: false);
            }

            var (count, length) = ReadMany(bytes.AsSpan(next, end - next), numbers[i..]);
            i += count;
            next += length;
            if (count == 0)
            {
                ulong number = Next(bytes, ref next);
                numbers[i++] = (long)(number >> 1) ^ -(long)(number & 1);
            }

            if (next > end)
            {
                throw new EndOfStreamException();
            }
        }

        stream.Seek(next - end, SeekOrigin.Current);
    }

    private static int BufferFor(int numbers) => (int)Math.Min(MostBuffered, (numbers + 1L) * Longest);

    /// <summary>Fast path: decodes until a varint exceeds eight bytes or either span is nearly exhausted.</summary>
    /// <returns>Values decoded and bytes consumed.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (int Count, int Length) ReadMany(ReadOnlySpan<byte> bytes, Span<long> numbers)
    {
        var (count, length) = Gather(bytes, numbers[..Math.Max(0, numbers.Length - Vector<ulong>.Count)]);

        // SIMD lanes past the last value hold garbage, which later values overwrite.
        int vectors = (count + Vector<ulong>.Count - 1) / Vector<ulong>.Count;
        foreach (ref var words in MemoryMarshal.Cast<long, Vector<ulong>>(numbers)[..vectors])
        {
            words = NumbersIn(words);
        }

        return (count, length);
    }

    /// <summary>
    /// Loads the eight bytes at the start of each varint. Boundaries come from a bit mask, so no load depends on the previous one.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static (int Count, int Length) Gather(ReadOnlySpan<byte> bytes, Span<long> words)
    {
        int count = 0,
            next = 0;
        for (int from = 0; from <= bytes.Length - Stretch - sizeof(long) && count <= words.Length - Stretch; from += Stretch)
        {
            for (ulong ends = ~Vector512.Create(bytes.Slice(from, Stretch)).ExtractMostSignificantBits(); ends != 0; ends &= ends - 1)
            {
                int behind = from + BitOperations.TrailingZeroCount(ends) + 1;
                if (behind - next > sizeof(long))
                {
                    return (count, next);
                }

                words[count++] = BinaryPrimitives.ReadInt64LittleEndian(bytes.Slice(next, sizeof(long)));
                next = behind;
            }
        }

        return (count, next);
    }

    /// <summary>Decodes the varint at the start of each word.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<ulong> NumbersIn(Vector<ulong> words)
    {
        // Mask off the bytes after the terminator, then merge the 7-bit groups pairwise.
        var last = Vector.AndNot(new Vector<ulong>(More), words);
        words &= last ^ (last - Vector<ulong>.One);
        words = Part(words, 0x007F_007F_007F_007F) | (Part(words, 0x7F00_7F00_7F00_7F00) >> 1);
        words = Part(words, 0x0000_3FFF_0000_3FFF) | (Part(words, 0x3FFF_0000_3FFF_0000) >> 2);
        words = Part(words, 0x0FFF_FFFF) | (Part(words, 0x0FFF_FFFF_0000_0000) >> 4);
        return (words >> 1) ^ -Part(words, 1);

        static Vector<ulong> Part(Vector<ulong> words, ulong bits) => words & new Vector<ulong>(bits);
    }

    private static ulong Next(byte[] bytes, ref int next)
    {
        ulong number = 0;
        for (int i = 0; i < Longest; i++)
        {
            byte part = bytes[next++];
            number |= (ulong)(part & 0x7F) << (7 * i);
            if (part <= 0x7F)
            {
                return i < Longest - 1 || part <= 1 ? number : throw new FormatException();
            }
        }

        throw new FormatException();
    }
}
