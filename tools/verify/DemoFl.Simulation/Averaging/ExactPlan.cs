namespace DemoFl.Simulation;

/// <summary>The parties' behaviour in a scenario with exact averaging.</summary>
/// <param name="SurgeOdds">For one in so many models, one party's update is thousands of times as large as usual; 0 for none.</param>
/// <param name="Validators">The number of nodes, from the first, that have validation data.</param>
internal sealed record ExactPlan(int SurgeOdds, int Validators)
{
    /// <summary>Turns a training scenario into one with exact averaging.</summary>
    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        var plan = new ExactPlan(draw.Between(0, 2), draw.OneIn(2) ? scenario.Nodes : draw.Between(0, scenario.Nodes));
        int interval = draw.OneIn(3) ? 0 : draw.Between(0, 2);
        var options = new TrainingOptions(LocalUpdate.Tensors.Length) { PartiesEvaluate = true, EvaluateEvery = interval };
        if (scenario.Rules.Encoding.RingBits == 32 && draw.OneIn(2))
        {
            options = options with { Wide = LocalUpdate.Wide };
        }

        return scenario with
        {
            Exact = plan,
            Rules = scenario.Rules with { Options = options },
        };
    }

    public bool HasValidationData(Resident node) => node.Index < Validators;
}
