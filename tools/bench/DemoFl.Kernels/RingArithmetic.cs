using BenchmarkDotNet.Attributes;
using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>Words to words modulo 2^k.</summary>
public class RingArithmetic : VectorBenchmark
{
    private RingVector _sum = null!;
    private RingVector _vector = null!;

    /// <summary>Makes both vectors.</summary>
    [GlobalSetup]
    public void SetUp()
    {
        (_sum, _vector) = (new RingVector(Ring, Length), new RingVector(Ring, Length));
        new Random(1).NextBytes(_vector.Bytes);
    }

    /// <summary>sum += vector.</summary>
    [Benchmark]
    public void Add() => _sum.Add(_vector);

    /// <summary>sum -= vector.</summary>
    [Benchmark]
    public void Subtract() => _sum.Subtract(_vector);
}
