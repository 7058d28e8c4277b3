using BenchmarkDotNet.Attributes;
using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>A seed to as many words as the vector has, straight into it.</summary>
public class MaskExpansion : VectorBenchmark
{
    private readonly MaskSeed _seed = new(new byte[MaskSeed.Size]);
    private readonly RingVector _lanes = new(RingWidth.Bits64, Lanes.Count);
    private RingVector _vector = null!;

    /// <summary>Makes the vector.</summary>
    [GlobalSetup]
    public void SetUp() => _vector = new RingVector(Ring, Length);

    /// <summary>As a leader does.</summary>
    [Benchmark]
    public void Add() => Mask.Add(_seed, _vector, _lanes);

    /// <summary>As a party does.</summary>
    [Benchmark]
    public void Subtract() => Mask.Subtract(_seed, _vector, _lanes);
}
