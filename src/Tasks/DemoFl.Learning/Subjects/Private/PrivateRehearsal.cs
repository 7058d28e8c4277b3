using DemoFl.Learning.Direct;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Runs <see cref="PrivateTraining"/> without the protocol, to measure the effect of its noise. Thread-safe.</summary>
internal static class PrivateRehearsal
{
    /// <summary>Returns the trained parameters.</summary>
    /// <param name="model">The model architecture.</param>
    /// <param name="start">The initial parameters.</param>
    /// <param name="parties">Each party's rows.</param>
    /// <param name="terms">The run's noise parameters.</param>
    /// <param name="rate">The learning rate.</param>
    /// <param name="sources">The number of leaders that each add full noise to every sum; 0 for no noise.</param>
    /// <param name="cancellation">Aborts the simulation.</param>
    public static float[] Train(
        Model model,
        ReadOnlySpan<float> start,
        IReadOnlyList<Dataset> parties,
        NoiseTerms terms,
        double rate,
        int sources,
        CancellationToken cancellation = default
    )
    {
        var rules = RulesOf(model, terms, rate, sources);
        var subject = new PrivateTraining(rules, model);
        var training = UnstoredRun.TrainAsync(rules, subject, start.ToArray(), new Owners(model, parties), cancellation);
        return training.GetAwaiter().GetResult();
    }

    /// <summary>Private training reads only the rate, the noise and the number of leaders.</summary>
    private static CoordinatorRules RulesOf(Model model, NoiseTerms terms, double rate, int leaders)
    {
        var encoding = new EncodingRules(RingBits: 64, Clip: 1, MaxSampleCount: 1, LossFractionBits: 0, MinClip: 1, MaxClip: 1);
        int length = model.Layout.Length;
        var plan = new TrainingPlan(model.Name, length, Epochs: 1, BatchSize: 1, rate, Momentum: 0, WeightDecay: 0, Seed: 0);
        var unusedDeadline = TimeSpan.Zero;
        var rules = new CoordinatorRules(
            Run: default,
            leaders,
            ElectionMode.Appointed,
            unusedDeadline,
            unusedDeadline,
            MinimumNodes: 1,
            Fraction: 1,
            KMin: 1,
            Layout.Masked,
            encoding,
            plan,
            unusedDeadline,
            unusedDeadline,
            terms.Rounds
        );
        return rules with { Noise = terms };
    }

    private sealed class Owners(Model model, IReadOnlyList<Dataset> rows) : DirectParties
    {
        public override int Count => rows.Count;

        public override string NameOf(int party) => $"party-{party + 1}";

        public override IPartySubject SubjectOf(int party, RoundOrder order) => new PrivateParty(model, rows[party]);
    }
}
