namespace DemoFl.Node.Tests.Rounds;

/// <summary>A node gives the statistics of its columns before training, once a stage, and only in the encoding that is known beforehand.</summary>
public sealed class StatisticsOrderTests
{
    private readonly TrainingWatch _watch = new();

    [Fact]
    public void StagesInOrder_AreTaken()
    {
        Assert.Null(Open(1, TrainingStage.Means));
        Commit(1, TrainingStage.Means);
        Assert.Null(Open(2, TrainingStage.Variances));
        Commit(2, TrainingStage.Variances);
        Assert.Null(Open(3, TrainingStage.Training));
        Commit(3, TrainingStage.Training);
        Assert.Null(Open(4, TrainingStage.Training));
    }

    [Fact]
    public void StageAgainAfterAnAbort_IsTaken()
    {
        Assert.Null(Open(1, TrainingStage.Means));
        Assert.Null(Open(2, TrainingStage.Means));
    }

    [Theory]
    [InlineData(TrainingStage.Means, true, TrainingStage.Means)]
    [InlineData(TrainingStage.Variances, false, TrainingStage.Means)]
    [InlineData(TrainingStage.Variances, true, TrainingStage.Variances)]
    [InlineData(TrainingStage.Training, false, TrainingStage.Means)]
    [InlineData(TrainingStage.Training, true, TrainingStage.Variances)]
    internal void StageThatIsOver_IsDeclined(TrainingStage first, bool committed, TrainingStage second)
    {
        Open(1, first);
        if (committed)
        {
            Commit(1, first);
        }

        Assert.Contains($"asks for the {second} of columns", Open(2, second), StringComparison.Ordinal);
        Assert.Null(Open(3, TrainingStage.Training));
    }

    [Fact]
    public void StageThatIsOver_IsRememberedOverConnections()
    {
        Open(1, TrainingStage.Variances);
        Assert.Contains("that stage is over", new TrainingWatch(_watch).Objection(Spec(2, TrainingStage.Means)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(TrainingStage.Means, 32, 4294967296.0)]
    [InlineData(TrainingStage.Means, 64, 1048576.0)]
    [InlineData(TrainingStage.Variances, 64, 4294967296.0)]
    [InlineData(TrainingStage.Variances, 64, 0.5)]
    internal void EncodingThatIsNotTheKnownOne_IsDeclined(TrainingStage stage, int ring, double clip)
    {
        var spec = Spec(1, stage);
        spec = spec with { Encoding = spec.Encoding with { RingBits = ring, Clip = clip, MinClip = clip, MaxClip = clip } };
        Assert.Contains("of columns are encoded in", _watch.Objection(spec), StringComparison.Ordinal);
    }

    private static RoundSpec Spec(ulong round, TrainingStage stage)
    {
        var spec = Some.Spec(round);
        return spec with { Training = spec.Training with { Stage = stage }, Encoding = StatisticsEncoding.Of(spec.Encoding, stage) };
    }

    private string? Open(ulong round, TrainingStage stage) => _watch.Objection(Spec(round, stage));

    private void Commit(ulong round, TrainingStage stage) => _watch.Committed(Spec(round, stage), 3, new RoundTotals(10, 0, 0, 0, 0));
}
