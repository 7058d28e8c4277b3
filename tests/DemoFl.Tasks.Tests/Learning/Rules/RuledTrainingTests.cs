using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Rules;

/// <summary>Robust aggregation of individual, unmasked updates.</summary>
public sealed class RuledTrainingTests
{
    private static readonly RoundSpec Round = new(
        new RunId(1),
        new Round(1),
        default,
        Layout.Plain,
        new EncodingRules(32, 0.5, 100, Lanes.LossFractionBits, 0.001, 1000),
        new TrainingPlan("external", 2, 1, 32, 0.05, 0, 0, 1),
        [.. Enumerable.Range(1, 5).Select(i => new NodeId(Hash256.Of([(byte)i])))],
        1,
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(1)
    );

    /// <summary>With one Byzantine party, the round still commits and the model stays close to the honest updates.</summary>
    [Theory]
    [InlineData(float.NaN, 50, 1)]
    [InlineData(float.PositiveInfinity, 50, 1)]
    [InlineData(3e38f, 50, 1)]
    [InlineData(1, ulong.MaxValue, 1)]
    [InlineData(1, 50, -7)]
    public void Take_OneUpdateIsNone_IsTheMedianOfTheOthers(float value, ulong samples, long correct)
    {
        IOpenAnswer[] answers =
        [
            .. new[] { 0.25f, 0.5f, 0.5f, 0.75f }.Select(x => new Answer([x, -x], 50, 1)),
            new Answer([value, value], samples, correct),
        ];
        var after = (TrainingState)Run("median").Take(Begin, Round, new RoundSum(5, null, null, answers)).State;
        Assert.Equal([0.5f, -0.5f], after.Parameters.ToArray());
    }

    [Fact]
    public void Take_NoUpdateIsOne_GivesTheRoundUp() =>
        Assert.Throws<UnusableSumException>(() =>
            Run("median").Take(Begin, Round, new RoundSum(1, null, null, [new Answer([float.NaN, 0], 50, 1)]))
        );

    private static TrainingState Begin => new(new byte[2 * sizeof(float)], 0, new ClipState(0.5, 0), null, null);

    private static RuledTraining Run(string rule)
    {
        var rules = new CoordinatorRules(
            Round.Run,
            0,
            ElectionMode.First,
            default,
            default,
            5,
            1,
            1,
            Layout.Plain,
            Round.Encoding,
            Round.Training,
            Round.UploadDeadline,
            Round.CloseDeadline,
            3
        );
        return new RuledTraining(new TrainingRun(rules), AggregationRule.Parse(rule)!);
    }

    private sealed class Answer(float[] update, ulong samples, long correct) : IOpenAnswer
    {
        private readonly byte[] _lanes = MemoryMarshal.AsBytes<ulong>([samples, 0, 0, (ulong)correct, 50]).ToArray();

        public ReadOnlySpan<byte> Lanes => _lanes;

        public void Read(Action<int, ReadOnlySpan<byte>> take) => take(0, MemoryMarshal.AsBytes(update.AsSpan()));
    }
}
