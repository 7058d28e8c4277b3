using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Sharing.Registers;

/// <summary>Eight doubles.</summary>
internal readonly struct Doubles512(Vector512<double> value) : IDoubles<Doubles512>
{
    private readonly Vector512<double> _value = value;

    public static int Count => Vector512<double>.Count;

    public static Doubles512 operator +(Doubles512 left, Doubles512 right) => new(left._value + right._value);

    public static Doubles512 operator -(Doubles512 left, Doubles512 right) => new(left._value - right._value);

    public static Doubles512 operator *(Doubles512 left, Doubles512 right) => new(left._value * right._value);

    public static Doubles512 operator ^(Doubles512 left, Doubles512 right) => new(left._value ^ right._value);

    public static Doubles512 Create(double value) => new(Vector512.Create(value));

    public static Doubles512 Abs(Doubles512 value) => new(Vector512.Abs(value._value));

    public static Doubles512 Floor(Doubles512 value) => new(Vector512.Floor(value._value));

    public static Doubles512 Clamp(Doubles512 value, Doubles512 least, Doubles512 most) =>
        new(Vector512.ClampNative(value._value, least._value, most._value));

    public static bool AllLess(Doubles512 left, Doubles512 right) => Vector512.LessThanAll(left._value, right._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles512 IncrementIfLess(Doubles512 value, Doubles512 left, Doubles512 right) =>
        new(Vector512.ConditionalSelect(Vector512.LessThan(left._value, right._value), value._value + Vector512<double>.One, value._value));

    public static double Sum(Doubles512 value) => Vector512.Sum(value._value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles512 Load(ref float source, nuint at) =>
        new(Vector512.WidenLower(Vector256.LoadUnsafe(ref source, at).ToVector512Unsafe()));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Doubles512 LoadWords(RingWidth ring, ref byte source, nuint at)
    {
        var words = ring == RingWidth.Bits16
            ? Vector256.WidenLower(Vector128.LoadUnsafe(ref source, 2 * at).AsUInt16().ToVector256Unsafe())
            : Vector256.LoadUnsafe(ref source, 4 * at).AsUInt32();
        return new(Vector512.WidenLower(words.ToVector512Unsafe()).AsDouble());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Store(ref float target, nuint at) => Vector512.Narrow(_value, _value).GetLower().StoreUnsafe(ref target, at);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void StoreWords(RingWidth ring, ref byte target, nuint at)
    {
        var words = Vector512.Shuffle(_value.AsUInt32(), Vector512.Create(0u, 2, 4, 6, 8, 10, 12, 14, 0, 0, 0, 0, 0, 0, 0, 0)).GetLower();
        if (ring == RingWidth.Bits32)
        {
            words.AsByte().StoreUnsafe(ref target, 4 * at);
            return;
        }

        Vector256.Shuffle(words.AsUInt16(), Vector256.Create((ushort)0, 2, 4, 6, 8, 10, 12, 14, 0, 0, 0, 0, 0, 0, 0, 0))
            .GetLower().AsByte().StoreUnsafe(ref target, 2 * at);
    }
}
