using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Node.Rounds;
using DemoFl.Sharing;
using DemoFl.Storage;

namespace DemoFl.Node.Tests.Rounds;

public sealed class LargeVectorTests
{
    private const int Length = (2 * LargeVectors.ChunkValues) + 200_003;

    [LinuxFact]
    public void OfFile_BeyondTheLimit_IsRefusedUnread()
    {
        using var folder = new TemporaryFolder();
        using (var sparse = File.Create(folder["huge"]))
        {
            sparse.SetLength(Blob.MaxLength + 1);
        }

        Assert.Contains("8 GiB", Assert.Throws<InvalidDataException>(() => Blob.OfFile(folder["huge"])).Message, StringComparison.Ordinal);
    }

    /// <summary>Earlier releases compute the contiguous vector.</summary>
    [Theory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void InPlaceOf_EncodedMaskedAndApplied_EqualsTheContiguousVector(RingWidth ring)
    {
        // The second tensor is wide and spans two blocks; the third falls to zero and must not pass it.
        const int Edge = LargeVectors.ChunkValues;
        var encoding = new ExactEncoding(3, [0..(Edge - 5), (Edge - 5)..(Edge + 5), (Edge + 5)..Length]) { Wide = [1] };
        using var seed = new MaskSeed(RandomNumberGenerator.GetBytes(MaskSeed.Size));

        Assert.Equal(Outcome(isInPlace: false), Outcome(isInPlace: true));

        (Hash256 Masked, Hash256 Model) Outcome(bool isInPlace)
        {
            float[] before = [.. Enumerable.Range(0, Length).Select(i => i % 1009 / 1009f)];
            float[] after = [.. before.Select((value, i) => i < Edge + 5 ? -value : i % 2 * value / 3)];
            float[] model = [.. before];
            var vector = isInPlace ? RingVector.InPlaceOf(ring, before, after) : new RingVector(ring, Length);
            var lanes = new RingVector(RingWidth.Bits64, 10 + encoding.LaneCount);
            encoding.Write(before, after, 1, [2, 2, 2], new RoundingDown(), dither: new RoundingDown(), vector, lanes);
            encoding.Apply(vector, lanes, [2, 2, 2], 1, model);
            Mask.Subtract(seed, vector, lanes);
            return (Blob.HashOf([.. vector.Chunks, lanes.Memory]), new Blob(model).Hash);
        }
    }

    [Fact]
    public void Mask_LargeUpdate_AllocatesNoThirdModel()
    {
        var spec = Some.Spec(dimension: LargeVectors.MinLength) with { Encoding = Rules.Encoding with { RingBits = 64 } };
        var spares = new SpareVectors();
        var update = new LocalUpdate
        {
            Before = new float[spec.Length],
            OwnsBefore = true,
            After = new float[spec.Length],
            Tensors = [],
            Result = StubTrainer.Result(1),
            HasValidationData = false,
        };
        long allocated = GC.GetAllocatedBytesForCurrentThread();

        new OwnAnswer(spec, new TrainedUpdate(spec, update, spares, new()), spares).Mask([]).Clear();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 6 * LargeVectors.ChunkBytes);
        Assert.Same(update.OwnBefore, spares.TakeParameters(spec.Length));
        Assert.Same(update.After, spares.TakeParameters(spec.Length));
        Assert.NotSame(update.OwnBefore, spares.TakeParameters(spec.Length));
    }

    [Fact]
    public async Task StreamedSum_ResumedAtAnyOffset_IsTheWholeMask()
    {
        using var seed = new MaskSeed(RandomNumberGenerator.GetBytes(MaskSeed.Size));
        var whole = new RingVector(RingWidth.Bits32, Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        Mask.Add(seed, whole, lanes);
        using var sum = new StreamedSum(Some.Spec(dimension: Length), new SumSeeds([seed], []), []);
        const int Offset = (2 * LargeVectors.ChunkBytes) + 13;

        Assert.Equal(whole.Memory[Offset..].ToArray(), (await sum.Vector.ReadAsync(Offset)).ToArray());
        Assert.Equal(lanes.Bytes, sum.SumLanes().Bytes);
    }

    [Fact]
    public void SpilledVector_InUnalignedPieces_StoresOnlyCiphertextUntilCleared()
    {
        var storage = new float[25];
        byte[] words = RandomNumberGenerator.GetBytes(100);
        var read = new byte[100];
        var spilled = new SpilledVector(storage);
        spilled.Write(0, words.AsSpan(..37));
        spilled.Write(37, words.AsSpan(37..));

        spilled.Read(0, read);
        Assert.Equal(words, read);
        Assert.All(words.Chunk(10), part => Assert.Equal(-1, MemoryMarshal.AsBytes<float>(storage).IndexOf(part)));
        spilled.Clear();
        spilled.Read(0, read);
        Assert.NotEqual(words, read);
    }

    [LinuxFact]
    public void OfFile_OfABillionParameters_IsReadBeyondTwoGibibytes()
    {
        const long Bytes = (long)RoundSpec.MaxDimension * sizeof(float);
        using var folder = new TemporaryFolder();
        using (var sparse = File.Create(folder["model"]))
        {
            sparse.Position = Bytes - sizeof(float);
            sparse.Write(BitConverter.GetBytes(1.5f));
        }

        var blob = Blob.OfFile(folder["model"]);
        File.Delete(folder["model"]);
        var vector = new RingVector(RingWidth.Bits32, RoundSpec.MaxDimension, MemoryMarshal.AsMemory(blob.Values));

        Assert.Equal(BitConverter.SingleToInt32Bits(1.5f), vector.SignedAt(vector.Length - 1));
        Assert.Equal(BitConverter.GetBytes(1.5f)[1..], blob.Chunks(from: Bytes - 3).Single().ToArray());
        Assert.Equal(Bytes, vector.Chunks.Sum(chunk => (long)chunk.Length));
        Assert.Throws<InvalidOperationException>(() => vector.Memory);
        Assert.Throws<InvalidOperationException>(() => blob.Bytes);
    }

    [LinuxFact]
    public void Scratch_FolderMissing_UsesTheNextOrTheHeapAndLeavesNoFile()
    {
        using var folder = new TemporaryFolder();

        Assert.False(MemoryMarshal.TryGetArray<float>(MappedMemory.Scratch(9, [folder["missing"], folder[""]]), out _));
        Assert.True(MemoryMarshal.TryGetArray<float>(MappedMemory.Scratch(9, [folder["missing"]]), out _));
        Assert.Empty(Directory.GetFileSystemEntries(folder[""]));
    }

    [Fact]
    public void BlobWriter_GrowingIntoAScratchFile_KeepsEveryPieceUpToItsCapacity()
    {
        byte[] piece = RandomNumberGenerator.GetBytes(65_521);
        var writer = new BlobWriter(300 * piece.Length);

        Assert.Equal(300, Enumerable.Range(0, 301).Count(_ => writer.TryWrite(piece)));
        Assert.Equal(300, writer.ToBlob().Chunks(piece.Length).Count(chunk => chunk.Span.SequenceEqual(piece)));
    }

    private sealed class RoundingDown : IRoundingSource
    {
        public void Fill(Span<byte> bytes) => bytes.Fill(byte.MaxValue);
    }
}
