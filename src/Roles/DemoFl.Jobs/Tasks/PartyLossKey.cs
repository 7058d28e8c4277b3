using DemoFl.Coordinator.Definitions;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The job key <c>on-party-lost</c>. Its default depends on the start model, so it is resolved when the job is made.</summary>
internal static class PartyLossKey
{
    public const string UnusedDeadline =
        "party-deadline is set, but the job waits for no party. Leave it out, or set on-party-lost to groups or wait.";

    private const string Meaning =
        "groups: sums cover whole groups of at least k-min sites, and training goes on without a lost site's group; wait: all sites are "
        + "one group; continue: training goes on without only that site, which can reveal its update, so each owner is asked; "
        + "auto: wait for exact fits, for trees and if the job sets k-min to parties, and otherwise groups, locally only with "
        + "party-deadline";

    /// <summary>The written value; null for <c>auto</c>.</summary>
    public static readonly JobSetting<PartyLossPolicy?> Setting = JobSetting.Choice<PartyLossPolicy?>(
        "on-party-lost",
        "auto",
        Meaning,
        [("auto", null), ("groups", PartyLossPolicy.Groups), ("wait", PartyLossPolicy.Wait), ("continue", PartyLossPolicy.Continue)]
    );

    public static readonly JobContradiction Rule = new(
        [Setting.Key, "task", "fraction", "layout", "rule", "epsilon"],
        "on-party-lost is for training and trees with secure aggregation, without epsilon or group-median; wait excludes fraction, "
            + "and trees exclude groups and continue",
        Objection
    );

    /// <summary>Puts the key into effect. The run's host completes the default, by <see cref="PartyLossChoice"/>.</summary>
    public static Job Apply(Job job, JobValues values)
    {
        if (!Applies(values))
        {
            return job;
        }

        bool hasDeadline = values.Model != TreeKeys.Model && values.FirstChanged(TreeKeys.PartyDeadline.Key) is not null;
        var written = values.Get(Setting);
        var usual = values.Model == TreeKeys.Model || job.IsExactFit ? PartyLossPolicy.Wait : PartyLossPolicy.Groups;
        return job with
        {
            Rules = job.Rules with { OnPartyLost = written ?? usual, PartyDeadline = values.PartyDeadline },
            Description = job.Description with { WrittenPartyLoss = written, HasPartyDeadline = hasDeadline },
        };
    }

    /// <summary>Whether the settings alone show that a new training job on a server has the same parties in every sum.</summary>
    public static bool Waits(JobValues values) =>
        values.Get(Setting) == PartyLossPolicy.Wait
        || (MayWaitByDefault(values) && (values.IsLbfgs || PartyLossChoice.SetsKMinToParties(values.Texts, values.Given.Keys)));

    /// <summary>Whether such a job can come to wait for a lost party.</summary>
    public static bool MayWait(JobValues values) => Applies(values) && values.Get(Setting) != PartyLossPolicy.Continue;

    /// <summary>Whether the settings leave such a job with the default of federated averaging.</summary>
    public static bool DefaultsToGroups(JobValues values) =>
        Applies(values) && values.Get(Setting) is null && values.Model != TreeKeys.Model && !Waits(values);

    private static bool MayWaitByDefault(JobValues values) => Applies(values) && values.Get(Setting) is null && values.Fraction == 1;

    private static bool Applies(JobValues values) =>
        values is { Task.HasModel: true, IsPrivate: false, Delivery.HasLeaders: true, Rule.Groups: 0 };

    private static string? Objection(JobValues values) =>
        values.Get(Setting) switch
        {
            not null when !Applies(values) =>
                "on-party-lost is set, but does not apply to queries, an epsilon, group-median, or layout plain or ledger. Leave it out.",
            PartyLossPolicy.Wait when values.Fraction < 1 =>
                $"on-party-lost is wait, which puts every party in every sum, and fraction is {values.Fraction}. Leave one of them out.",
            not (null or PartyLossPolicy.Wait) when values.Model == TreeKeys.Model =>
                $"on-party-lost is {values.Texts[Setting.Key]}, but trees need the same parties in every sum. Leave it out.",
            _ => null,
        };
}
