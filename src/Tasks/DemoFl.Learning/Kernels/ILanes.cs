using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// A SIMD register of floats with a compile-time width, so that one kernel is specialised for each <see cref="SimdWidth"/>.
/// </summary>
internal interface ILanes<T>
    where T : unmanaged, ILanes<T>
{
    /// <summary>Broadcasts the value to every lane.</summary>
    static abstract T All(float value);

    /// <summary>a * b + sum.</summary>
    static abstract T MultiplyAdd(T a, T b, T sum);
}

internal readonly record struct Lanes256(Vector256<float> Values) : ILanes<Lanes256>
{
    public static Lanes256 All(float value) => new(Vector256.Create(value));

    public static Lanes256 MultiplyAdd(Lanes256 a, Lanes256 b, Lanes256 sum) =>
        new(Vector256.MultiplyAddEstimate(a.Values, b.Values, sum.Values));
}

internal readonly record struct Lanes512(Vector512<float> Values) : ILanes<Lanes512>
{
    public static Lanes512 All(float value) => new(Vector512.Create(value));

    public static Lanes512 MultiplyAdd(Lanes512 a, Lanes512 b, Lanes512 sum) =>
        new(Vector512.MultiplyAddEstimate(a.Values, b.Values, sum.Values));
}
