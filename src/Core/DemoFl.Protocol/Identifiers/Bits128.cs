namespace DemoFl.Protocol;

/// <summary>
/// Stores the value of an identifier. No method is compiled ahead of time if it passes a struct that holds a <see cref="UInt128"/>, and
/// nearly every method of a round passes an identifier.
/// </summary>
internal readonly record struct Bits128(ulong High, ulong Low) : IComparable<Bits128>
{
    public static implicit operator Bits128(UInt128 value) => new((ulong)(value >> 64), (ulong)value);

    public static implicit operator UInt128(Bits128 bits) => new(bits.High, bits.Low);

    public int CompareTo(Bits128 other) => High != other.High ? High.CompareTo(other.High) : Low.CompareTo(other.Low);

    /// <summary>Seeded for each process, because other parties choose identifiers.</summary>
    public override int GetHashCode() => HashCode.Combine(High, Low);
}
