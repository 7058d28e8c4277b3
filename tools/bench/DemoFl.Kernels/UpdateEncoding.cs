using BenchmarkDotNet.Attributes;
using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>W_i - W_t to words of the ring: difference, weight, clip, scale, stochastic rounding.</summary>
public class UpdateEncoding : VectorBenchmark
{
    private readonly SecureRounding _rounding = new();
    private readonly ZeroRounding _zeros = new();
    private Update _update = null!;

    /// <summary>Makes the models.</summary>
    [GlobalSetup]
    public void SetUp() => _update = new Update(Ring, Length);

    /// <summary>As a party does, with a keystream of fresh rounding bits.</summary>
    [Benchmark]
    public void Encode() => _update.Encode(_rounding);

    /// <summary>The arithmetic alone.</summary>
    [Benchmark]
    public void Quantise() => _update.Encode(_zeros);

    private sealed class ZeroRounding : IRoundingSource
    {
        public void Fill(Span<byte> bytes) => bytes.Clear();
    }
}
