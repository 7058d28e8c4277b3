namespace DemoFl.Sharing.Replicated;

/// <summary>
/// An element of Z_2^192, signed in two's complement. Wide enough to compare two ratios of million-row sums by cross-multiplication.
/// </summary>
/// <param name="Low">The lowest 64 bits.</param>
/// <param name="Middle">Bits 64 to 127.</param>
/// <param name="High">Bits 128 to 191.</param>
internal readonly record struct Int192(ulong Low, ulong Middle, ulong High)
{
    /// <summary>0.</summary>
    public static Int192 Zero => default;

    /// <summary>Sign-extends a 64-bit integer.</summary>
    public static implicit operator Int192(long value) => new((ulong)value, (ulong)(value >> 63), (ulong)(value >> 63));

    /// <summary>Sum.</summary>
    public static Int192 operator +(Int192 a, Int192 b)
    {
        ulong low = a.Low + b.Low,
            middle = a.Middle + b.Middle;
        ulong carry = low < a.Low ? 1UL : 0,
            over = middle < a.Middle ? 1UL : 0;
        middle += carry;
        over += middle < carry ? 1UL : 0;
        return new Int192(low, middle, a.High + b.High + over);
    }

    /// <summary>Difference.</summary>
    public static Int192 operator -(Int192 a, Int192 b) => a + -b;

    /// <summary>Negation.</summary>
    public static Int192 operator -(Int192 a)
    {
        ulong low = 0 - a.Low,
            middle = ~a.Middle + (a.Low == 0 ? 1UL : 0);
        return new Int192(low, middle, ~a.High + (a.Low == 0 && a.Middle == 0 ? 1UL : 0));
    }

    /// <summary>Product.</summary>
    public static Int192 operator *(Int192 a, Int192 b)
    {
        ulong first = Math.BigMul(a.Low, b.Low, out ulong low);
        ulong second = Math.BigMul(a.Low, b.Middle, out ulong one),
            third = Math.BigMul(a.Middle, b.Low, out ulong other);
        UInt128 middle = (UInt128)first + one + other;
        ulong carries = (ulong)(middle >> 64) + second + third;
        ulong high = (a.Low * b.High) + (a.Middle * b.Middle) + (a.High * b.Low);
        return new Int192(low, (ulong)middle, carries + high);
    }

    /// <summary>Left shift by 0 to 63 bits.</summary>
    public static Int192 operator <<(Int192 a, int bits)
    {
        // C# takes shift counts modulo 64, so a shift by 64 - 0 would not clear a word.
        if (bits == 0)
        {
            return a;
        }

        ulong middle = (a.Middle << bits) | (a.Low >> (64 - bits));
        ulong high = (a.High << bits) | (a.Middle >> (64 - bits));
        return new Int192(a.Low << bits, middle, high);
    }
}
