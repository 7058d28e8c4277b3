using System.Numerics;
using System.Runtime.InteropServices;
using DemoFl.Sharing.Prg;

namespace DemoFl.Sharing;

/// <summary>
/// A public randomised Hadamard rotation: random signs, then a blockwise Walsh-Hadamard transform (Suresh, Yu, Kumar, McMahan 2017). It
/// evens out magnitudes within a block, so few bits per value suffice. Being linear, it can be inverted after aggregation. Immutable and
/// thread-safe.
/// </summary>
internal sealed class Rotation
{
    /// <summary>The block length. Shorter vectors use the largest power of two that fits.</summary>
    public const int LongestBlock = 4096;

    /// <summary>The key size in bytes.</summary>
    public const int KeySize = AesCtr.KeySize;

    private const int BitsOfAByte = 8;

    private readonly int _length;
    private readonly int _block;
    private readonly byte[] _signs;

    /// <summary>Draws the signs.</summary>
    /// <param name="key">A public seed of <see cref="KeySize"/> bytes.</param>
    /// <param name="length">The vector length d, at least 1.</param>
    public Rotation(ReadOnlySpan<byte> key, int length)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(length, 1);
        _length = length;
        _block = Math.Min(LongestBlock, 1 << BitOperations.Log2((uint)length));
        Scale = Math.Sqrt(_block);
        _signs = new byte[Windows * SignBytes];
        using var stream = AesCtr.Create(key);
        stream.Fill(_signs);
    }

    /// <summary>The square root of the block length. A rotated value is about the block's L2 norm divided by this.</summary>
    public double Scale { get; }

    /// <summary>The number of blocks. If the length is not a multiple of the block length, the last two overlap.</summary>
    private int Windows => (_length + _block - 1) / _block;

    private int SignBytes => (_block + BitsOfAByte - 1) / BitsOfAByte;

    /// <summary>Rotates d values in place, preserving their L2 norm.</summary>
    public void Turn(Span<float> values)
    {
        RequireLength(values);
        for (var window = 0; window < Windows; window++)
        {
            var block = BlockOf(values, window);
            Flip(block, window);
            Transform(block);
        }
    }

    /// <summary>Applies the inverse rotation.</summary>
    public void TurnBack(Span<float> values)
    {
        RequireLength(values);
        for (var window = Windows - 1; window >= 0; window--)
        {
            var block = BlockOf(values, window);
            Transform(block);
            Flip(block, window);
        }
    }

    private Span<float> BlockOf(Span<float> values, int window) => values.Slice(Math.Min(window * _block, _length - _block), _block);

    private void Flip(Span<float> block, int window)
    {
        var signs = _signs.AsSpan(window * SignBytes, SignBytes);
        var bits = MemoryMarshal.Cast<float, int>(block);
        for (var i = 0; i < bits.Length; i++)
            bits[i] ^= (signs[i / BitsOfAByte] >> (i % BitsOfAByte)) << 31;
    }

    /// <summary>The orthonormal transform, which is its own inverse.</summary>
    private void Transform(Span<float> block)
    {
        for (var half = 1; half < block.Length; half *= 2)
        {
            for (var at = 0; at < block.Length; at += 2 * half)
                Butterfly(block.Slice(at, half), block.Slice(at + half, half));
        }

        var factor = (float)(1 / Scale);
        foreach (ref var value in block)
            value *= factor;
    }

    private static void Butterfly(Span<float> low, Span<float> high)
    {
        var done = 0;
        for (; done <= low.Length - Vector<float>.Count; done += Vector<float>.Count)
        {
            Vector<float> a = new(low[done..]),
                b = new(high[done..]);
            (a + b).CopyTo(low[done..]);
            (a - b).CopyTo(high[done..]);
        }

        for (; done < low.Length; done++)
            (low[done], high[done]) = (low[done] + high[done], low[done] - high[done]);
    }

    private void RequireLength(Span<float> values)
    {
        if (values.Length != _length)
            throw new ArgumentException($"{values.Length} values must be {_length}.", nameof(values));
    }
}
