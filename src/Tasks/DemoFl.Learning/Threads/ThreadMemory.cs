namespace DemoFl.Learning;

/// <summary>What one thread needs to compute for any layer: allocated when first needed, kept from then on.</summary>
internal sealed class ThreadMemory
{
    private AlignedBuffer _scratch = new(0);

    public Gemm Gemm { get; } = new();

    /// <summary>Room for so many floats, with anything in it.</summary>
    public unsafe float* Scratch(int length)
    {
        if (_scratch.Length < length) _scratch = new AlignedBuffer(length);
        return _scratch.Pointer;
    }
}
