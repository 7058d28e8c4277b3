using System.Runtime.InteropServices;
using DemoFl.Node.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Node.Tests.Rounds;

public sealed class OwnAnswerTests
{
    private static readonly float[] Model = [1, 2, 3, 4];
    private static readonly ITrainer Steady = StubTrainer.Moving((_, _) => 0.125f, samples: 50);

    [Fact]
    public async Task Mask_Masked_IsTheWeightedDifferenceAndItsLanes()
    {
        var spec = Some.Spec(dimension: 4);
        var update = (await TrainAsync(spec, StubTrainer.Moving((_, i) => i == 0 ? 8 : 0.125f, samples: 50))).Mask([]);

        // b = 32 - 2, and half the samples of C_max weigh half.
        double unitsPerValue = ((1 << 29) - 1) / 0.5;
        int[] words = MemoryMarshal.Cast<byte, int>(update.Words.Memory.Span).ToArray();
        Assert.Equal((1 << 29) - 1, words[0]);
        Assert.All(words[1..], w => Assert.InRange(w, (0.0625 * unitsPerValue) - 1, (0.0625 * unitsPerValue) + 1));
        Assert.Equal([50UL, 1UL], MemoryMarshal.Cast<byte, ulong>(update.Lanes.Span)[..2].ToArray());
        Assert.Equal([1, 2, 3, 4], Model);
    }

    [Fact]
    public async Task Mask_Plain_IsTheDifferenceItself()
    {
        var update = (await TrainAsync(Some.Spec(layout: Layout.Plain, dimension: 4), StubTrainer.Moving((_, i) => i, samples: 5_000))).Mask([]);

        Assert.Equal([0f, 1f, 2f, 3f], MemoryMarshal.Cast<byte, float>(update.Words.Memory.Span).ToArray());
        Assert.Equal(100UL, MemoryMarshal.Cast<byte, ulong>(update.Lanes.Span)[0]);
    }

    [Theory]
    [InlineData(Layout.Masked, float.NaN)]
    [InlineData(Layout.Rotating, float.PositiveInfinity)]
    [InlineData(Layout.Plain, float.NegativeInfinity)]
    internal async Task Mask_NotFinite_IsRefusedAtTheParty(Layout layout, float value)
    {
        var trained = await TrainAsync(Some.Spec(layout: layout, dimension: 4), StubTrainer.Moving((_, i) => i == 2 ? value : 0, samples: 50));

        Assert.Equal(2, Assert.Throws<NonFiniteUpdateException>(() => trained.Mask([])).Index);
    }

    [Fact]
    public async Task Nonce_OfTwoAnswers_NeverTheSameNonce()
    {
        var first = await TrainAsync(Some.Spec(dimension: 4), Steady);
        var second = await TrainAsync(Some.Spec(dimension: 4), Steady);

        Assert.NotEqual(first.Nonce, second.Nonce);
    }

    [Fact]
    public async Task Mask_NegativeSampleCount_IsRefused()
    {
        var trained = await TrainAsync(Some.Spec(dimension: 4), new StubTrainer((_, _, _) => Task.FromResult(new TrainingResult(-1, 0, 0, 0))));

        Assert.Throws<ArgumentOutOfRangeException>(() => trained.Mask([]));
    }

    [Fact]
    public async Task Mask_WithShares_LeavesNothingOfTheUpdateInTheClear()
    {
        using var seed = new MaskSeed(new byte[MaskSeed.Size]);
        var (plain, masked) = ((await TrainAsync(Some.Spec(dimension: 4), Steady)).Mask([]), (await TrainAsync(Some.Spec(dimension: 4), Steady)).Mask([seed]));

        Assert.DoesNotContain(MemoryMarshal.Cast<byte, int>(masked.Words.Memory.Span).ToArray(), word => MemoryMarshal.Cast<byte, int>(plain.Words.Memory.Span).Contains(word));
        Assert.NotEqual(plain.Lanes.ToArray(), masked.Lanes.ToArray());
    }

    [Fact]
    public async Task Mask_OfSeveralParts_IsUndoneByEachMask()
    {
        var spec = Some.Spec(dimension: 150_001);
        spec = spec with { Encoding = spec.Encoding with { RingBits = 64 } };
        using MaskSeed first = new(new byte[MaskSeed.Size]), second = new([.. Enumerable.Repeat<byte>(7, MaskSeed.Size)]);

        var update = new OwnAnswer(spec, new ExactAnswer(new long[spec.Length]), new SpareVectors()).Mask([first, second]);

        var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
        lanes.AddAt(0, update.Lanes.Span);
        Mask.Add(first, update.Words, lanes);
        Mask.Add(second, update.Words, lanes);
        Assert.Equal(-1, update.Words.Bytes.IndexOfAnyExcept<byte>(0));
        Assert.Equal(-1, lanes.Bytes.IndexOfAnyExcept<byte>(0));
    }

    /// <summary>Rounding differs each time: the difference of two encodings under one mask would be of the update alone.</summary>
    [Fact]
    public async Task Mask_ASecondTime_IsRefused()
    {
        var trained = await TrainAsync(Some.Spec(dimension: 4), Steady);
        trained.Mask([]);

        Assert.Throws<InvalidOperationException>(() => trained.Mask([]));
    }

    [Fact]
    public async Task Clear_LeavesZeros()
    {
        var update = (await TrainAsync(Some.Spec(dimension: 4), Steady)).Mask([]);

        update.Clear();

        Assert.All(update.Words.Bytes.ToArray().Concat(update.Lanes.ToArray()), b => Assert.Equal(0, b));
    }

    private static async Task<OwnAnswer> TrainAsync(RoundSpec spec, ITrainer trainer)
    {
        var spares = new SpareVectors();
        var party = new TrainingParty(trainer.TrainAsync, new TrainingWatch(), spares);
        return new OwnAnswer(spec, await party.AnswerAsync(spec, new KnownModel(), CancellationToken.None), spares);
    }

    private sealed class KnownModel : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => throw new NotSupportedException("Training takes values.");

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) => Task.FromResult<(ReadOnlyMemory<float>, bool)>((Model, false));
    }
}
