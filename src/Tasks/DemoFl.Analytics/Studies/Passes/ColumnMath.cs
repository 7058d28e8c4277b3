using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Arithmetic on columns with vector instructions. The first argument sets the length, and a result may overwrite an argument. A study
/// ends before the runtime would optimise these methods by itself.
/// </summary>
internal static class ColumnMath
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Multiply(ReadOnlySpan<double> x, ReadOnlySpan<double> y, Span<double> result)
    {
        var left = Vectors(x);
        var right = Vectors(y)[..left.Length];
        var products = MemoryMarshal.Cast<double, Vector<double>>(result)[..left.Length];
        for (int i = 0; i < left.Length; i++)
        {
            products[i] = left[i] * right[i];
        }

        for (int i = left.Length * Vector<double>.Count; i < x.Length; i++)
        {
            result[i] = x[i] * y[i];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Subtract(ReadOnlySpan<double> x, double constant, Span<double> result)
    {
        var values = Vectors(x);
        var differences = MemoryMarshal.Cast<double, Vector<double>>(result)[..values.Length];
        var constants = new Vector<double>(constant);
        for (int i = 0; i < values.Length; i++)
        {
            differences[i] = values[i] - constants;
        }

        for (int i = values.Length * Vector<double>.Count; i < x.Length; i++)
        {
            result[i] = x[i] - constant;
        }
    }

    /// <remarks>Vector.Exp and Vector.Log are not inlined, and are far slower than this until the runtime has optimised them.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Exp(ReadOnlySpan<double> x, Span<double> result)
    {
        for (int i = 0; i < x.Length; i++)
        {
            result[i] = Math.Exp(x[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Dot(ReadOnlySpan<double> x, ReadOnlySpan<double> y)
    {
        var left = Vectors(x);
        var right = Vectors(y)[..left.Length];
        var sums = Vector<double>.Zero;
        for (int i = 0; i < left.Length; i++)
        {
            sums += left[i] * right[i];
        }

        double sum = Vector.Sum(sums);
        for (int i = left.Length * Vector<double>.Count; i < x.Length; i++)
        {
            sum += x[i] * y[i];
        }

        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Sum(ReadOnlySpan<double> x)
    {
        var values = Vectors(x);
        var sums = Vector<double>.Zero;
        foreach (var value in values)
        {
            sums += value;
        }

        double sum = Vector.Sum(sums);
        foreach (double value in x[(values.Length * Vector<double>.Count)..])
        {
            sum += value;
        }

        return sum;
    }

    /// <summary>The largest value; NaN if there is a NaN, and 0 without any value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Max(ReadOnlySpan<double> x)
    {
        var values = Vectors(x);
        double largest = x.IsEmpty ? 0 : x[0];
        var lanes = new Vector<double>(largest);
        foreach (var value in values)
        {
            lanes = Vector.Max(lanes, value);
        }

        for (int lane = 0; lane < Vector<double>.Count; lane++)
        {
            largest = Math.Max(largest, lanes[lane]);
        }

        foreach (double value in x[(values.Length * Vector<double>.Count)..])
        {
            largest = Math.Max(largest, value);
        }

        return largest;
    }

    /// <summary>The values at some indices.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double[] Gather(double[] values, int[] indices)
    {
        double[] gathered = new double[indices.Length];
        for (int i = 0; i < gathered.Length; i++)
        {
            gathered[i] = values[indices[i]];
        }

        return gathered;
    }

    /// <summary>The whole vectors at the start of a column.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ReadOnlySpan<Vector<double>> Vectors(ReadOnlySpan<double> x) => MemoryMarshal.Cast<double, Vector<double>>(x);
}
