using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Jobs;

/// <summary>Turns a job's settings into the protocol's rules.</summary>
internal static class RoundRules
{
    /// <summary>Failed rounds allowed before the run drops a group.</summary>
    private const int GroupAttempts = 5;

    public static CoordinatorRules Of(JobValues values, int dimension)
    {
        // With groups the clip is fixed: a Byzantine party could move an adaptive clip by misreporting.
        bool isGrouped = values.Rule.Groups > 0;
        var encoding = new EncodingRules(
            values.ValueBits,
            values.Clip,
            values.MaxSamples,
            Lanes.LossFractionBits,
            isGrouped ? values.Clip : values.ClipMin,
            isGrouped ? values.Clip : values.ClipMax
        )
        {
            IsRotated = values.Compress > 0,
        };
        var training = new TrainingPlan(
            JobModel.SpecOf(values),
            dimension,
            values.Epochs,
            values.Batch,
            values.LearningRate,
            values.Momentum,
            values.WeightDecay,
            values.Seed,
            values.Proximal,
            ServerStepKeys.StepOf(values)
        );
        var target = values is { StopAccuracy: 0, StopLoss: 0 }
            ? null
            : new StopTarget(Wanted(values.StopAccuracy), Wanted(values.StopLoss));
        int minimumNodes = values.Parties;
        var aggregationMode = values.Layout;
        var rules = new CoordinatorRules(
            default,
            values.Leaders,
            values.Election,
            values.ElectionWindow,
            values.KeyDeadline,
            minimumNodes,
            values.Fraction,
            values.KMin,
            aggregationMode,
            encoding,
            training,
            values.UploadDeadline,
            values.CloseDeadline,
            values.Rounds
        );
        return rules with
        {
            Target = target,
            Standardize = values.Standardize,
            MaxConsecutiveAborts = isGrouped ? GroupAttempts : 20,
            Groups = values.Rule.Groups,
            Candidates = new ValueList<string>(values.Candidates),
            DeadlineCap = values.DeadlineCap,
            SettleAfter = values.SettleAfter(),
            EndsWithoutWillingParties = true,
            Care = new LeaderCare(values.Heartbeat, values.MissedBeats, values.OnLeaderLost, values.Tenure, values.LeadersIntersect),
        };
    }

    private static double? Wanted(double target) => target > 0 ? target : null;
}
