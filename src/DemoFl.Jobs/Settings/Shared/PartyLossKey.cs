using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The job key <c>on-party-lost</c>. Its default depends on the start model, so it is resolved when the job is made.</summary>
internal static class PartyLossKey
{
    /// <summary>The written value; null for <c>auto</c>.</summary>
    public static readonly JobSetting<PartyLossPolicy?> Setting = JobSetting.Choice<PartyLossPolicy?>(
        "on-party-lost",
        "auto",
        "wait: the parties stay fixed, so no difference of sums reveals one; continue: training goes on, and the analyst and the exposed "
            + "owner are warned; auto: wait for exact fits and if the job sets k-min to parties",
        [("auto", null), ("wait", PartyLossPolicy.Wait), ("continue", PartyLossPolicy.Continue)],
        shapes: false
    );

    /// <summary>Puts the key into effect in a training job.</summary>
    public static Job Apply(Job job, JobValues values)
    {
        var written = values.Get(Setting);
        return job with
        {
            Rules = job.Rules with { OnPartyLost = written ?? DefaultFor(job, values) },
            Description = job.Description with { WrittenPartyLoss = written },
        };
    }

    private static PartyLossPolicy? DefaultFor(Job job, JobValues values)
    {
        if (values.IsPrivate || !values.Delivery.HasLeaders || values.Rule.Groups > 0)
        {
            return null;
        }

        bool needsAll = values.IsGiven(AggregationKeys.KMin.Key) && values.KMin == values.Parties;
        return values.Fraction == 1 && (job.IsExactFit || needsAll) ? PartyLossPolicy.Wait : PartyLossPolicy.Continue;
    }
}
