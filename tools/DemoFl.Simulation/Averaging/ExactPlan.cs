namespace DemoFl.Simulation;

/// <summary>The parties' behaviour in a scenario with exact averaging.</summary>
/// <param name="SurgeOdds">For one in so many models, one party's update is thousands of times as large as usual; 0 for none.</param>
/// <param name="Validators">The number of nodes, from the first, that have validation data.</param>
internal sealed record ExactPlan(int SurgeOdds, int Validators)
{
    /// <summary>A process that runs a release without <see cref="RoundDetails"/> for a while, and restarts to change releases.</summary>
    public (int Process, TimeSpan From, TimeSpan Until)? Legacy { get; init; }

    /// <summary>Turns a training scenario into one with exact averaging.</summary>
    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        var plan = new ExactPlan(draw.Between(0, 2), draw.OneIn(2) ? scenario.Nodes : draw.Between(0, scenario.Nodes));
        var options = new TrainingOptions(LocalUpdate.Tensors.Length) { PartiesEvaluate = true };
        if (draw.OneIn(3))
        {
            var from = draw.OneIn(2) ? TimeSpan.Zero : draw.BetweenMs(300, 4000);
            plan = plan with { Legacy = (draw.Below(scenario.Processes), from, from + draw.BetweenMs(300, 4000)) };
        }
        else
        {
            // The server rejects legacy nodes from a job with this setting.
            options = options with { EvaluateEvery = draw.Between(0, 2) };
        }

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

    public bool IsLegacy(Resident node, TimeSpan now) =>
        Legacy is var (process, from, until) && node.Process == process && from <= now && now < until;

    public bool HasValidationData(Resident node) => node.Index < Validators;

    public void ScheduleRestarts(Federation federation)
    {
        if (Legacy is not var (process, from, until))
        {
            return;
        }

        foreach (var moment in new[] { from, until }.Where(moment => moment > TimeSpan.Zero))
        {
            federation.Events.At(moment, () =>
            {
                if (!federation.Population.Residents.Any(r => r.Process == process && r.LeftForGood))
                {
                    federation.Population.Kill(process, forGood: false);
                }
            });
        }
    }
}
