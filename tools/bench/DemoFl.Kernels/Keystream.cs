using BenchmarkDotNet.Attributes;
using DemoFl.Sharing.Prg;

namespace DemoFl.Kernels;

/// <summary>AES-128 in counter mode and nothing else.</summary>
public class Keystream
{
    private readonly AesCtr _fastest = AesCtr.Create(new byte[AesCtr.KeySize]);
    private readonly AesCtr _platform = new PlatformAesCtr(new byte[AesCtr.KeySize], UInt128.Zero);
    private byte[] _bytes = [];

    /// <summary>Words of 32 bits.</summary>
    [Params(1_000, 1_000_000)]
    public int Length { get; set; }

    /// <summary>Makes room.</summary>
    [GlobalSetup]
    public void SetUp() => _bytes = new byte[Length * sizeof(uint)];

    /// <summary>By the processor's instructions, where it has them.</summary>
    [Benchmark]
    public void Processor() => _fastest.Fill(_bytes);

    /// <summary>By the platform's AES, as on any other processor.</summary>
    [Benchmark(Baseline = true)]
    public void Platform() => _platform.Fill(_bytes);
}
