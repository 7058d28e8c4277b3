using DemoFl.Coordinator.Vectors;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Tests.Vectors;

public sealed class VectorBufferTests
{
    [Fact]
    public void Read_AfterPiecesOfAnySize_GivesTheSameBytesFromMemoryAndFile()
    {
        using var folder = new TemporaryFolder();
        for (int seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            int length = 8 * random.Next(1, 40_000);
            byte[] content = Uploaded.RandomVectors(seed, 1, length)[0];
            using var file = new SpillFile(folder["spill"]);
            file.Reserve(random.Next(3));
            IVectorBuffer[] buffers = [new MemoryBuffer(new byte[length]), new SpillBuffer(file, length)];
            for (int at = 0; at < length;)
            {
                int piece = Math.Min(length - at, random.Next(2) == 0 ? SpillFile.SegmentBytes : random.Next(1, SpillFile.SegmentBytes));
                Assert.All(buffers, b => b.Append(content.AsSpan(at, piece)));
                at += piece;
                Assert.All(buffers, b => Assert.Equal(at, b.Written));
            }

            Assert.All(buffers, b => Assert.True(content.AsSpan().SequenceEqual(Whole(b)), $"seed {seed}: {b.GetType().Name} differs"));
        }
    }

    [Fact]
    public void Read_FromAFile_GivesPiecesOfWholeWords()
    {
        using var folder = new TemporaryFolder();
        using var file = new SpillFile(folder["spill"]);
        var buffer = new SpillBuffer(file, SpillFile.SegmentBytes + 16);
        buffer.Append(new byte[SpillFile.SegmentBytes - 3]);
        buffer.Append(new byte[19]);
        var pieces = new List<(int, int)>();
        buffer.Read((offset, bytes) => pieces.Add((offset, bytes.Length)));

        Assert.Equal([(0, SpillFile.SegmentBytes), (SpillFile.SegmentBytes, 16)], pieces);
    }

    [Theory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void Release_InPiecesThatSplitWords_AddsTheWholeVectors(RingWidth ring)
    {
        var (sum, expected, random) = (new RingVector(ring, 100), new RingVector(ring, 100), new Random(1));
        var release = new Release(Attempt.First, sum);
        foreach (byte[] vector in Uploaded.RandomVectors(2, 3, sum.ByteLength))
        {
            expected.AddAt(0, vector);
            for (var buffer = release.Open(); buffer.Written < vector.Length;)
            {
                buffer.Append(vector.AsSpan(buffer.Written, Math.Min(random.Next(1, 30), vector.Length - buffer.Written)));
            }
        }

        Assert.Equal(expected.Bytes.ToArray(), sum.Bytes.ToArray());
    }

    [Theory]
    [InlineData(Layout.Masked, 32, 25_000_000, 2)]
    [InlineData(Layout.Masked, 32, 100_000_000, 0)]
    [InlineData(Layout.Masked, 64, 25_000_000, 0)]
    [InlineData(Layout.Plain, 32, 25_000_000, 1)]
    internal void AllowanceOf_ALargeModel_HoldsTheUploadsThatFitTheBound(Layout layout, int ring, int parameters, int uploads)
    {
        var spec = Some.Spec(layout, parameters, ring);

        Assert.Equal(uploads, VectorMemory.AllowanceOf(spec, VectorMemory.DefaultBytes) / spec.LongByteLength);
    }

    [Fact]
    public void AllowanceOf_ALargeSumOfAnotherTask_HoldsNoMoreThanForAModel()
    {
        var terms = new Protocol.SubjectTerms("functions", default, Length: 20_000_000);
        var order = new Protocol.SubjectOrder(default, new Round(1), terms, Layout.Masked, [], 3, default, default);

        Assert.Equal(0, VectorMemory.AllowanceOf(order, VectorMemory.DefaultBytes) / order.LongByteLength);
    }

    [Fact]
    public void Allocate_BeyondTheRoundsAllowance_Spills()
    {
        using var folder = new TemporaryFolder();
        using var space = new RoundSpace(new VectorMemory(1000), folder["spill/round-1.bin"]) { MaxBytes = 100 };

        Assert.IsType<MemoryBuffer>(space.Allocate(60));
        Assert.IsType<SpillBuffer>(space.Allocate(60));
    }

    [Fact]
    public void Allocate_BeyondTheBudget_SpillsAndDisposingGivesTheMemoryBack()
    {
        using var folder = new TemporaryFolder();
        var memory = new VectorMemory(100);
        var space = new RoundSpace(memory, folder["spill/round-1.bin"]);
        Assert.IsType<MemoryBuffer>(space.Allocate(60));
        Assert.IsType<SpillBuffer>(space.Allocate(60));
        Assert.IsType<MemoryBuffer>(space.Allocate(40));
        Assert.IsType<SpillBuffer>(space.Allocate(1));
        Assert.True(File.Exists(folder["spill/round-1.bin"]));
        space.Dispose();
        space.Dispose();

        Assert.False(File.Exists(folder["spill/round-1.bin"]));
        Assert.NotNull(memory.TryTake(100));
        Assert.Null(memory.TryTake(1));
    }

    [Fact]
    public void Append_WhenItsRoundIsOver_LeavesTheNextRoundsVectorAlone()
    {
        var memory = new VectorMemory(100);
        var first = new RoundSpace(memory, "unused");
        var late = first.Allocate(100);
        late.Append([1, 2]);
        first.Dispose();

        var next = new RoundSpace(memory, "unused").Allocate(100);
        next.Append([3, 4, 5]);
        Assert.Throws<VectorRefusedException>(() => late.Append([6]));
        Assert.Throws<VectorRefusedException>(() => late.Read((_, _) => { }));
        next.Read((_, bytes) => Assert.Equal<byte>([3, 4, 5], bytes.ToArray()));
    }

    [Fact]
    public void TryTake_AfterReturn_GivesTheSameArrayUnlessTheLengthDiffers()
    {
        var memory = new VectorMemory(100);
        byte[] array = memory.TryTake(80)!;
        memory.Return(array);
        Assert.Same(array, memory.TryTake(80));
        memory.Return(array);

        Assert.Equal(60, memory.TryTake(60)!.Length);
        Assert.NotSame(array, memory.TryTake(40));
        Assert.Equal(100, memory.Taken);
    }

    private static byte[] Whole(IVectorBuffer buffer)
    {
        var whole = new byte[buffer.Length];
        buffer.Read((offset, bytes) => bytes.CopyTo(whole.AsSpan(offset)));
        return whole;
    }
}
