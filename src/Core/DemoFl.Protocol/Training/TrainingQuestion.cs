using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The question of a training round. With standardisation, the first rounds ask for column means and variances.</summary>
/// <param name="Model">The model's hash, H(W_t).</param>
/// <param name="Clip">The clipping bound, c.</param>
/// <param name="Stage">The training stage.</param>
internal sealed record TrainingQuestion(Hash256 Model, double Clip, TrainingStage Stage) : Question
{
    /// <summary>The round's details; null if the rules have no <see cref="CoordinatorRules.Options"/>.</summary>
    public RoundDetails? Details { get; init; }

    /// <inheritdoc/>
    public override bool TakesAnyGroups { get; init; } = true;

    /// <summary>For an evaluation round: the step to take if it cannot be completed.</summary>
    public NextStep? IfSkipped { get; init; }

    /// <summary>For an evaluation round: whether fewer than k_min parties have reported validation data.</summary>
    internal bool LacksValidators { get; init; }

    /// <summary>Whether the round uses the 64-bit ring, because its limits are not derived from measured magnitudes.</summary>
    internal bool IsWide { get; init; }

    /// <summary>The next step after a number of committed rounds.</summary>
    /// <param name="rules">The job's rules.</param>
    /// <param name="committedRounds">Total committed rounds.</param>
    /// <param name="model">Hash of the last model.</param>
    /// <param name="clip">The next round's clipping bound.</param>
    /// <param name="judged">The last model's evaluation, if known.</param>
    public static NextStep After(CoordinatorRules rules, int committedRounds, Hash256 model, double clip, Judgement? judged) =>
        rules.OutcomeAfter(committedRounds, judged) is var (succeeded, reason)
            ? new NextStep.End(succeeded, reason)
            : new NextStep.Ask(new TrainingQuestion(model, clip, rules.StageAfter(committedRounds)));

    /// <summary>
    /// The number of parties to select. Statistics rounds take all: their ring is wide enough for as many as fit in a message.
    /// </summary>
    public override int PartiesOf(int eligible, CoordinatorRules rules)
    {
        if (Stage != TrainingStage.Training || Details?.Purpose == RoundPurpose.Evaluation)
        {
            return Math.Min(eligible, RoundSpec.MaxParticipants);
        }

        // Limited by the bits left per value in the ring (DESIGN section 6) and by the message size.
        long room = rules.Delivery.HasLeaders ? rules.Encoding.MostParties : RoundSpec.MaxParticipants;
        int most = (int)Math.Min(eligible, Math.Min(RoundSpec.MaxParticipants, room));
        return Math.Clamp(SampleSize.Of(eligible, rules.Fraction), Math.Min(rules.KMin, most), most);
    }

    /// <inheritdoc/>
    public override RoundOrder Order(CoordinatorRules rules, Round round, ImmutableArray<NodeId> parties)
    {
        var encoding = StatisticsEncoding.Of(rules.Encoding with { Clip = Clip }, Stage);
        var plan = rules.Training;
        if (Stage != TrainingStage.Training)
        {
            // Statistics bypass the server optimiser, which would scale them.
            plan = plan with { Stage = Stage, Server = default };
        }

        int kMin = Exactly.IsEmpty ? rules.KMin : parties.Length;
        return new RoundSpec(rules.Run, round, Model, rules.Layout, encoding, plan, parties, kMin, rules.LatestUpload, rules.CloseDeadline)
        {
            Details = Details,
            Encoding = IsWide ? encoding with { RingBits = StatisticsEncoding.RingBits } : encoding,
        };
    }

    /// <summary>Asks for the update under the limits that a calibration or an overflow has yielded.</summary>
    public TrainingQuestion Rescaled(ValueList<int> limits) =>
        this with
        {
            Details = Details! with { Purpose = RoundPurpose.Update, Limits = limits },
        };

    internal override Question Counted(ContributorCount count) =>
        Details is null ? this : this with { Details = Details with { Contributors = count } };

    /// <summary>Asks for local training instead of a gradient.</summary>
    internal TrainingQuestion WithSgd(CoordinatorRules rules) =>
        this with
        {
            Details = Details! with { IsGradient = false, Rounds = rules.Options?.SgdRounds ?? rules.Rounds },
        };
}
