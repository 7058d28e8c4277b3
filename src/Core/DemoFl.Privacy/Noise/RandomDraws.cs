using System.Buffers.Binary;

namespace DemoFl.Privacy;

/// <summary>
/// Exact samplers that use only integer arithmetic (Canonne, Kamath, Steinke 2020, section 5), because the gaps and biases of
/// floating-point samplers can leak the value under the noise. Not thread-safe.
/// </summary>
/// <param name="fill">
/// Fills a buffer with random bytes, such as <see cref="System.Security.Cryptography.RandomNumberGenerator.Fill"/>.
/// </param>
/// <param name="ahead">The buffer size in bytes. Reproducing a sequence requires the same size.</param>
internal sealed class RandomDraws(Action<Span<byte>> fill, int ahead = 32)
{
    private readonly byte[] _bytes = new byte[ahead];
    private int _used = ahead;

    /// <summary>A uniform integer in [0, bound).</summary>
    public uint Below(uint bound)
    {
        ArgumentOutOfRangeException.ThrowIfZero(bound);
        if (bound == 1)
        {
            return 0;
        }

        // Reject values beyond the largest multiple of the bound, to avoid modulo bias.
        bool isByte = bound <= 256;
        ulong range = isByte ? 256 : 1UL << 32,
            most = range - (range % bound);
        while (true)
        {
            ulong drawn = isByte ? Next(1)[0] : BinaryPrimitives.ReadUInt32LittleEndian(Next(4));
            if (drawn < most)
            {
                return (uint)(drawn % bound);
            }
        }
    }

    /// <summary>Samples Bernoulli(exp(-numerator / denominator)) for a fraction in [0, 1] (algorithm 1 of the paper).</summary>
    public bool ExpMinus(uint numerator, uint denominator)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(numerator, denominator);
        uint steps = 1;
        while (Below(checked(denominator * steps)) < numerator)
        {
            steps++;
        }

        return steps % 2 == 1;
    }

    /// <summary>A uniform integer in [0, bound), for a 64-bit bound.</summary>
    public ulong Below(ulong bound)
    {
        while (true)
        {
            // The product's high half is below the bound, and is uniform after rejecting a few low halves (Lemire 2019).
            ulong drawn = Math.BigMul(BinaryPrimitives.ReadUInt64LittleEndian(Next(sizeof(ulong))), bound, out ulong rest);
            if (rest >= bound || rest >= (0 - bound) % bound)
            {
                return drawn;
            }
        }
    }

    /// <summary>Samples Bernoulli(exp(-numerator / denominator)) for any non-negative fraction.</summary>
    public bool ExpMinus(UInt128 numerator, ulong denominator)
    {
        for (var wholes = numerator / denominator; wholes > 0; wholes--)
        {
            if (!ExpMinus(1u, 1u))
            {
                return false;
            }
        }

        ulong rest = (ulong)(numerator % denominator);
        uint steps = 1;
        while (Below(steps) == 0 && Below(denominator) < rest)
        {
            steps++;
        }

        return steps % 2 == 1;
    }

    private ReadOnlySpan<byte> Next(int count)
    {
        if (_used + count > _bytes.Length)
        {
            fill(_bytes);
            _used = 0;
        }

        _used += count;
        return _bytes.AsSpan(_used - count, count);
    }
}
