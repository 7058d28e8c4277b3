namespace DemoFl.Sharing.Replicated;

/// <summary>Bit-slices numbers: each word holds one bit position of 64 numbers, so that one gate processes all of them.</summary>
internal static class BitMatrix
{
    /// <summary>Numbers per block. A block occupies one word of each row.</summary>
    public const int Side = 64;

    /// <summary>The row length in words for this many numbers.</summary>
    public static int WordsFor(int count) => (count + Side - 1) / Side;

    /// <summary>
    /// Slices the low <paramref name="width"/> bits into one row per position, least significant first. Skipped blocks are 0.
    /// </summary>
    public static ulong[] Of(ReadOnlySpan<Int192> numbers, int width, Func<int, bool> takes)
    {
        int words = WordsFor(numbers.Length);
        ulong[] rows = new ulong[width * words];
        Span<ulong> block = stackalloc ulong[Side];
        for (int word = 0; word < words; word++)
        {
            if (!takes(word))
            {
                continue;
            }

            var part = numbers[(word * Side)..Math.Min((word + 1) * Side, numbers.Length)];
            for (int limb = 0; limb * Side < width; limb++)
            {
                block.Clear();
                for (int i = 0; i < part.Length; i++)
                {
                    block[i] = limb switch
                    {
                        0 => part[i].Low,
                        1 => part[i].Middle,
                        _ => part[i].High,
                    };
                }

                Transpose(block);
                for (int bit = 0; bit < Math.Min(Side, width - (limb * Side)); bit++)
                {
                    rows[(((limb * Side) + bit) * words) + word] = block[bit];
                }
            }
        }

        return rows;
    }

    /// <summary>
    /// Transposes a 64x64 bit matrix by recursive block swaps (Warren, Hacker's Delight, 7-3), least significant bit first.
    /// </summary>
    private static void Transpose(Span<ulong> rows)
    {
        ulong mask = 0x0000_0000_FFFF_FFFF;
        for (int half = Side / 2; half > 0; half /= 2, mask ^= mask << half)
        {
            for (int i = 0; i < Side; i = (i + half + 1) & ~half)
            {
                ulong swap = ((rows[i] >> half) ^ rows[i + half]) & mask;
                rows[i] ^= swap << half;
                rows[i + half] ^= swap;
            }
        }
    }
}
