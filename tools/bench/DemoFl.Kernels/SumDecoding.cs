using BenchmarkDotNet.Attributes;
using DemoFl.Sharing;

namespace DemoFl.Kernels;

/// <summary>A sum of the parties' words to the next model.</summary>
public class SumDecoding : VectorBenchmark
{
    private Update _update = null!;

    /// <summary>Encodes an update, which stands for the sum.</summary>
    [GlobalSetup]
    public void SetUp()
    {
        _update = new Update(Ring, Length);
        using var rounding = new SecureRounding();
        _update.Encode(rounding);
    }

    /// <summary>Moves the model by it.</summary>
    [Benchmark]
    public void Apply() => _update.Apply(totalSampleCount: 50_000);
}
