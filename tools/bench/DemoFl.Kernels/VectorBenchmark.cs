using BenchmarkDotNet.Attributes;
using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>What runs over whole vectors: one that stays in the caches and one that does not, in every ring that a job may set.</summary>
public abstract class VectorBenchmark
{
    /// <summary>d.</summary>
    [Params(1_000, 1_000_000)]
    public int Length { get; set; }

    /// <summary>k.</summary>
    [Params(16, 32, 64)]
    public int Bits { get; set; }

    internal RingWidth Ring => (RingWidth)Bits;
}
