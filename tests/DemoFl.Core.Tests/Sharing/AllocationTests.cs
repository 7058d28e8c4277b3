using DemoFl.Sharing.Prg;

namespace DemoFl.Sharing.Tests;

public sealed class AllocationTests
{
    [InPlaceFact]
    public void Kernels_AnyCall_AllocateNothing()
    {
        const int Length = 5000;
        var encoding = new Encoding(RingWidth.Bits32, 3, 1, 10);
        var (words, lanes) = (new RingVector(RingWidth.Bits32, Length), new RingVector(RingWidth.Bits64, Lanes.Count));
        var (before, after) = (new float[Length], new float[Length]);
        using var seed = new MaskSeed(new byte[MaskSeed.Size]);
        using var rounding = new SecureRounding();

        void Round()
        {
            FixedPoint.EncodeDelta(before, after, 1, encoding, rounding, words);
            Mask.Subtract(seed, words, lanes);
            Mask.Add(seed, words, lanes);
            words.AddAt(0, words.Bytes);
            FixedPoint.Apply(words, encoding, 10, before);
        }

        // What the first call needs once, e.g. to find the generic code.
        Round();
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        Round();
        Assert.Equal(allocated, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void Apply_LargeTensorIn64Bits_DoesNotCopyIt()
    {
        const int Length = 1_000_003;
        var encoding = new ExactEncoding(3, [0..Length]);
        var sum = new RingVector(RingWidth.Bits64, Length);
        var lanes = new RingVector(RingWidth.Bits64, encoding.LaneCount);
        float[] model = new float[Length];

        long allocated = GC.GetAllocatedBytesForCurrentThread();
        encoding.Apply(sum, lanes, [0], count: 1, model);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, Length / 10);
    }

    private sealed class InPlaceFactAttribute : FactAttribute
    {
        public InPlaceFactAttribute()
        {
            if (!AesBlocks.IsSupported)
                Skip = "the platform's AES allocates";
        }
    }
}
