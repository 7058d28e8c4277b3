namespace DemoFl.Protocol.Tests.Node;

public sealed class UnsentUpdateTests
{
    private const string Training = "training";
    private static readonly RoundDetails Details = new(RoundPurpose.Update, 1, 10, 1) { IsExact = true, Limits = new([10]) };
    private static readonly RoundSpec First = Some.Spec(1) with { Details = Details };
    private static readonly RoundSpec Later = Some.Spec(7, parties: 4) with { Details = Details with { Limits = new([12]) } };
    private static readonly RoundSpec Calibration = Some.Spec(0) with
    {
        Details = Details with { Purpose = RoundPurpose.Calibration, Limits = default },
    };

    private readonly List<string> _cancelled = [];
    private readonly UnsentUpdate<string> _unsent;

    public UnsentUpdateTests() => _unsent = new UnsentUpdate<string>(_cancelled.Add);

    [Fact]
    public void For_LaterRoundOfTheSameModelAndPlan_IsServedUntilTheVectorLeaves()
    {
        _unsent.Keep(First, Training);
        Assert.Equal(Training, _unsent.For(Later));

        _unsent.Send(Later);

        Assert.Null(_unsent.For(Later with { Round = new Round(8) }));
        Assert.Empty(_cancelled);
    }

    [Fact]
    public void For_AfterACalibration_ServesAnUpdateButNoSecondCalibration()
    {
        _unsent.Keep(Calibration, Training);
        Assert.Equal(Training, _unsent.For(Calibration with { Round = new Round(1) }));

        _unsent.Send(Calibration);

        Assert.Equal(Training, _unsent.For(Later));
        Assert.Null(_unsent.For(Calibration with { Round = new Round(8) }));
    }

    [Fact]
    public void For_AnyOtherTraining_CancelsTheKeptOne()
    {
        RoundOrder[] others =
        [
            Later with
            {
                Run = new RunId(1),
            },
            Later with
            {
                ModelHash = Some.Hash("other"),
            },
            Later with
            {
                Training = Later.Training with { LearningRate = 0 },
            },
            Later with
            {
                Details = Details with { Config = "{}" },
            },
            Later with
            {
                Details = Details with { Index = 2 },
            },
            Later with
            {
                Details = Details with { Purpose = RoundPurpose.Evaluation },
            },
            Later with
            {
                Details = null,
            },
            Private(2, deviation: 1),
        ];

        foreach (var other in others)
        {
            _unsent.Keep(First, Training);
            Assert.Null(_unsent.For(other));
        }

        Assert.Equal(others.Length, _cancelled.Count);
    }

    [Fact]
    public void For_TrainerUnderAnEpsilon_IsServedOnceAndOnlyUnderTheSameNoise()
    {
        _unsent.Keep(Private(1, deviation: 5), Training);
        Assert.Equal(Training, _unsent.For(Private(2, deviation: 5)));
        Assert.Null(_unsent.For(Private(3, deviation: 4)));

        _unsent.Keep(Private(3, deviation: 5), Training);
        _unsent.Send(Private(3, deviation: 5));

        Assert.Null(_unsent.For(Private(4, deviation: 5)));
    }

    [Fact]
    public void Observe_AnotherModel_CancelsOnlyInTheSameRun()
    {
        _unsent.Keep(First, Training);
        _unsent.Observe(Some.Run, First.ModelHash);
        _unsent.Observe(new RunId(1), Some.Hash("other"));
        Assert.Empty(_cancelled);

        _unsent.Observe(Some.Run, Some.Hash("other"));

        Assert.Equal([Training], _cancelled);
    }

    private static SubjectOrder Private(ulong round, uint deviation)
    {
        var noise = new NoiseTerms(deviation, 10, 1, PrivacyUnit.Owner) { Plan = new TrainerPlan(1, 8, 0.1, 0, 0, 0) };
        var terms = new SubjectTerms("private", First.ModelHash, 9) { Noise = noise };
        return new SubjectOrder(Some.Run, new Round(round), terms, Layout.Masked, Some.Nodes(3), 3, default, default);
    }
}
