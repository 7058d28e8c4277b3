using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Sharing.Registers;

/// <summary>Four doubles.</summary>
internal readonly struct Doubles256(Vector256<double> value) : IDoubles<Doubles256>
{
    private readonly Vector256<double> _value = value;

    public static int Count => Vector256<double>.Count;

    public static Doubles256 operator +(Doubles256 left, Doubles256 right) => new(left._value + right._value);

    public static Doubles256 operator -(Doubles256 left, Doubles256 right) => new(left._value - right._value);

    public static Doubles256 operator *(Doubles256 left, Doubles256 right) => new(left._value * right._value);

    public static Doubles256 operator ^(Doubles256 left, Doubles256 right) => new(left._value ^ right._value);

    public static Doubles256 Create(double value) => new(Vector256.Create(value));

    public static Doubles256 Abs(Doubles256 value) => new(Vector256.Abs(value._value));

    public static Doubles256 Floor(Doubles256 value) => new(Vector256.Floor(value._value));

    public static Doubles256 Clamp(Doubles256 value, Doubles256 least, Doubles256 most) =>
        new(Vector256.ClampNative(value._value, least._value, most._value));

    public static bool AllLess(Doubles256 left, Doubles256 right) => Vector256.LessThanAll(left._value, right._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles256 IncrementIfLess(Doubles256 value, Doubles256 left, Doubles256 right) =>
        new(value._value + (Vector256.LessThan(left._value, right._value) & Vector256<double>.One));

    public static double Sum(Doubles256 value) => Vector256.Sum(value._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles256 Load(ref float source, nuint at) =>
        new(Vector256.WidenLower(Vector128.LoadUnsafe(ref source, at).ToVector256Unsafe()));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles256 LoadWords(RingWidth ring, ref byte source, nuint at)
    {
        var words = ring == RingWidth.Bits16
            ? Vector128.WidenLower(Vector128.CreateScalarUnsafe(Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref source, 2 * at))).AsUInt16())
            : Vector128.LoadUnsafe(ref source, 4 * at).AsUInt32();
        return new(Vector256.WidenLower(words.ToVector256Unsafe()).AsDouble());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Store(ref float target, nuint at) => Vector256.Narrow(_value, _value).GetLower().StoreUnsafe(ref target, at);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void StoreWords(RingWidth ring, ref byte target, nuint at)
    {
        var words = Vector256.Shuffle(_value.AsUInt32(), Vector256.Create(0u, 2, 4, 6, 0, 0, 0, 0)).GetLower();
        if (ring == RingWidth.Bits32)
        {
            words.AsByte().StoreUnsafe(ref target, 4 * at);
            return;
        }

        var halves = Vector128.Shuffle(words.AsUInt16(), Vector128.Create((ushort)0, 2, 4, 6, 0, 0, 0, 0));
        Unsafe.WriteUnaligned(ref Unsafe.Add(ref target, 2 * at), halves.AsUInt64().ToScalar());
    }
}
