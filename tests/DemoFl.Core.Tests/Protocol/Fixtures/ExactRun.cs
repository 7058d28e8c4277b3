namespace DemoFl.Protocol.Tests;

/// <summary>A coordinator that averages a model of two tensors exactly.</summary>
internal sealed class ExactRun(CoordinatorRules rules, Standing? standing = null)
{
    public static readonly ValueList<int> Limits = new([3, -2]);

    private readonly SortedSet<int> _nodes = [];

    public CoordinatorUnderTest Coordinator { get; } = new(rules, standing);

    public RoundSpec Spec => Coordinator.Spec;

    public (ulong Round, RoundPurpose Purpose) Open => (Spec.Round.Value, Spec.Purpose);

    public static CoordinatorRules Rules(int rounds = 3, int evaluateEvery = 0) =>
        Some.Rules(rounds: rounds) with
        {
            Options = new TrainingOptions(Limits.Count) { EvaluateEvery = evaluateEvery },
        };

    /// <summary>Opens the first round.</summary>
    public ExactRun Start()
    {
        for (int node = 0; node < rules.MinimumNodes; node++)
        {
            Arrive(node);
        }

        Elect();
        return this;
    }

    public void Arrive(int node, bool isSgdOnly = false)
    {
        _nodes.Add(node);
        var arrived = new CoordinatorInput.NodeArrived(Some.Node(node), $"node-{node:00}", Some.Incarnation(node), CanLead: true);
        Coordinator.Step(arrived with { IsSgdOnly = isSgdOnly });
    }

    /// <summary>Completes the open election and its key agreement.</summary>
    public void Elect()
    {
        var announced = _nodes.SelectMany(node => Coordinator.Recommend(node)).Says<ServerMessage.LeadersAnnounced>();
        foreach (var seat in announced.Leaders.Seats)
        {
            int holder = Some.NumberOf(seat.Holder);
            Coordinator.Say(holder, new NodeMessage.OfferMade(Some.Offer(seat, announced.NextRound)));
        }

        foreach (int node in _nodes)
        {
            Coordinator.Keyed(node);
        }
    }

    /// <summary>Ends the open round as a calibration or an overflow.</summary>
    public List<CoordinatorEffect> Rescale(ValueList<int>? limits = null) =>
        End(new CoordinatorInput.Rescaled(Spec.Round, limits ?? Limits));

    public List<CoordinatorEffect> Fail() => End(new CoordinatorInput.CommitFailed(Spec.Round, "the sum is corrupt"));

    public List<CoordinatorEffect> Commit()
    {
        bool evaluates = Spec.Purpose == RoundPurpose.Evaluation;
        var history = new TrainingHistory(IsExact: true) { Limits = Limits, IsEvaluation = evaluates };
        history = history with { IsLbfgs = Spec.Details is { IsGradient: true } };
        var model = Some.Hash("next model");
        var next = TrainingSchedule.After(rules, Coordinator.Machine.CommittedRounds + (evaluates ? 0 : 1), model, 0.5, null, history);
        return End(new CoordinatorInput.CommitDone(Spec.Round, model, CoordinatorUnderTest.Totals, next));
    }

    private List<CoordinatorEffect> End(CoordinatorInput outcome)
    {
        Coordinator.UploadAll();
        Coordinator.HoldAll();
        Coordinator.DigestAll();
        Coordinator.ClosingPrepared();
        Coordinator.SumAll();
        var effects = Coordinator.Step(outcome);
        if (Coordinator.Machine.Phase == CoordinatorPhase.Electing)
        {
            Elect();
        }

        return effects;
    }
}
