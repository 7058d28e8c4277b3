using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests;

public sealed class CalibrationTests : IRoundContent
{
    private static readonly RoundSpec Calibration = new(
        default,
        default,
        default,
        Layout.Masked,
        new EncodingRules(32, 1, 1000, 20, 1, 1),
        new TrainingPlan("external", 2, 1, 1, 0.1, 0, 0, 1),
        [default, default, default],
        3,
        TimeSpan.Zero,
        TimeSpan.Zero
    )
    {
        Details = new RoundDetails(RoundPurpose.Calibration, 1, 10, 1) { IsExact = true, Metrics = new(["dice"]) },
    };

    private static readonly RoundSpec First = Calibration with
    {
        Round = new Round(1),
        Details = Calibration.Details! with { Purpose = RoundPurpose.Update, Limits = new([10]) },
    };

    private readonly TrainingParty _party;

    public CalibrationTests() =>
        _party = new TrainingParty(Train, new TrainingWatch(), new SpareVectors())
        {
            Tensors = new ParameterLayout([new TensorShape("w", [2])]),
        };

    [Fact]
    public async Task Answer_Calibration_HoldsOnePowerOfTwoAndNothingElse()
    {
        long[] words = await AnswerAsync(Calibration);

        Assert.Equal(32, Assert.Single(words, word => word != 0));
    }

    [Fact]
    public async Task Answer_Overflow_HidesCountAndMetricsToo()
    {
        var tight = First with { Details = First.Details! with { Limits = new([0]), Wide = new(new([0]), 2) } };

        long[] one = await AnswerAsync(tight),
            other = await AnswerAsync(tight);

        Assert.All(one[..^5].Zip(other), pair => Assert.NotEqual(pair.First, pair.Second));
        Assert.Equal([1, 0, 0, 32, 0], one[^5..]);
    }

    [Fact]
    public void Objection_OtherNumberOfTensors_Refuses()
    {
        Assert.Null(_party.Objection(Calibration));
        Assert.NotNull(_party.Objection(Calibration with { Details = Calibration.Details! with { Tensors = 2 } }));
        WideTensors[] wrong = [new(new([1]), 2), new(new([0]), 1), new(new([0, 0]), 4)];
        Assert.All(wrong, wide => Assert.NotNull(_party.Objection(First with { Details = First.Details! with { Wide = wide } })));
    }

    Task<ReadOnlyMemory<byte>> IRoundContent.BytesAsync(CancellationToken cancellation) => throw new NotSupportedException();

    Task<(ReadOnlyMemory<float> Values, bool IsSpare)> IRoundContent.ValuesAsync(CancellationToken cancellation) =>
        Task.FromResult<(ReadOnlyMemory<float>, bool)>((new float[2], false));

    private Task<TrainingResult> Train(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        parameters.Span[0] = 3;
        return Task.FromResult(new TrainingResult(7, 1, 1, 7) { Metrics = new([new MetricSum("dice", 1, 2)]) });
    }

    private async Task<long[]> AnswerAsync(RoundSpec spec)
    {
        var vector = new RingVector(RingWidth.Bits32, spec.Length);
        var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
        (await _party.AnswerAsync(spec, this, CancellationToken.None)).Write(vector, lanes);
        return [.. Enumerable.Range(0, vector.Length).Select(vector.SignedAt), .. Enumerable.Range(0, lanes.Length).Select(lanes.SignedAt)];
    }
}
