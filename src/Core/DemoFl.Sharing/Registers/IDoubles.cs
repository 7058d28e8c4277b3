namespace DemoFl.Sharing.Registers;

/// <summary>
/// A register full of doubles: what the kernels need of Vector128, Vector256 and Vector512, so that each kernel is written once. The
/// platform's own interface of the three, ISimdVector, is not public. Results do not depend on the width, but for rounded sums.
/// </summary>
/// <typeparam name="TSelf">The register.</typeparam>
internal interface IDoubles<TSelf>
    where TSelf : struct, IDoubles<TSelf>
{
    /// <summary>Doubles in a register.</summary>
    static abstract int Count { get; }

    static abstract TSelf operator +(TSelf left, TSelf right);

    static abstract TSelf operator -(TSelf left, TSelf right);

    static abstract TSelf operator *(TSelf left, TSelf right);

    /// <summary>Of the bits.</summary>
    static abstract TSelf operator ^(TSelf left, TSelf right);

    static abstract TSelf Create(double value);

    static abstract TSelf Abs(TSelf value);

    static abstract TSelf Floor(TSelf value);

    /// <summary>Of NaN, anything.</summary>
    static abstract TSelf Clamp(TSelf value, TSelf least, TSelf most);

    /// <summary>Whether left is below right everywhere; NaN is below nothing.</summary>
    static abstract bool AllLess(TSelf left, TSelf right);

    /// <summary>One more than the value where left is below right, else the value.</summary>
    static abstract TSelf IncrementIfLess(TSelf value, TSelf left, TSelf right);

    /// <summary>Of all its doubles, in an order that depends on the width.</summary>
    static abstract double Sum(TSelf value);

    /// <summary>The values of the floats from <paramref name="at"/> on.</summary>
    static abstract TSelf Load(ref float source, nuint at);

    /// <summary>The words of 16 or 32 bits from <paramref name="at"/> on, each in the low bits of a double that is zero above.</summary>
    static abstract TSelf LoadWords(RingWidth ring, ref byte source, nuint at);

    /// <summary>Rounds to floats.</summary>
    void Store(ref float target, nuint at);

    /// <summary>Writes the low 16 or 32 bits of each double.</summary>
    void StoreWords(RingWidth ring, ref byte target, nuint at);
}
