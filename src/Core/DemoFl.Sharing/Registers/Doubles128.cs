using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Sharing.Registers;

/// <summary>Two doubles.</summary>
internal readonly struct Doubles128(Vector128<double> value) : IDoubles<Doubles128>
{
    private readonly Vector128<double> _value = value;

    public static int Count => Vector128<double>.Count;

    public static Doubles128 operator +(Doubles128 left, Doubles128 right) => new(left._value + right._value);

    public static Doubles128 operator -(Doubles128 left, Doubles128 right) => new(left._value - right._value);

    public static Doubles128 operator *(Doubles128 left, Doubles128 right) => new(left._value * right._value);

    public static Doubles128 operator ^(Doubles128 left, Doubles128 right) => new(left._value ^ right._value);

    public static Doubles128 Create(double value) => new(Vector128.Create(value));

    public static Doubles128 Abs(Doubles128 value) => new(Vector128.Abs(value._value));

    public static Doubles128 Floor(Doubles128 value) => new(Vector128.Floor(value._value));

    public static Doubles128 Clamp(Doubles128 value, Doubles128 least, Doubles128 most) =>
        new(Vector128.ClampNative(value._value, least._value, most._value));

    public static bool AllLess(Doubles128 left, Doubles128 right) => Vector128.LessThanAll(left._value, right._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles128 IncrementIfLess(Doubles128 value, Doubles128 left, Doubles128 right) =>
        new(value._value + (Vector128.LessThan(left._value, right._value) & Vector128<double>.One));

    public static double Sum(Doubles128 value) => Vector128.Sum(value._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles128 Load(ref float source, nuint at)
    {
        var two = Unsafe.ReadUnaligned<ulong>(ref Unsafe.As<float, byte>(ref Unsafe.Add(ref source, at)));
        return new(Vector128.WidenLower(Vector128.CreateScalarUnsafe(two).AsSingle()));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles128 LoadWords(RingWidth ring, ref byte source, nuint at)
    {
        var words = ring == RingWidth.Bits16
            ? Vector128.WidenLower(Vector128.CreateScalarUnsafe(Unsafe.ReadUnaligned<uint>(ref Unsafe.Add(ref source, 2 * at))).AsUInt16())
            : Vector128.CreateScalarUnsafe(Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref source, 4 * at))).AsUInt32();
        return new(Vector128.WidenLower(words).AsDouble());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Store(ref float target, nuint at)
    {
        var two = Vector128.Narrow(_value, _value).AsUInt64().ToScalar();
        Unsafe.WriteUnaligned(ref Unsafe.As<float, byte>(ref Unsafe.Add(ref target, at)), two);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void StoreWords(RingWidth ring, ref byte target, nuint at)
    {
        if (ring == RingWidth.Bits32)
        {
            var words = Vector128.Shuffle(_value.AsUInt32(), Vector128.Create(0u, 2, 0, 0));
            Unsafe.WriteUnaligned(ref Unsafe.Add(ref target, 4 * at), words.AsUInt64().ToScalar());
            return;
        }

        var halves = Vector128.Shuffle(_value.AsUInt16(), Vector128.Create((ushort)0, 4, 0, 0, 0, 0, 0, 0));
        Unsafe.WriteUnaligned(ref Unsafe.Add(ref target, 2 * at), halves.AsUInt32().ToScalar());
    }
}
