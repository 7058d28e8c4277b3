using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Jobs;

/// <summary>How a job's leaders come about, are watched and replaced, for people; of no use to a plain run, which has none.</summary>
internal static class CareText
{
    /// <summary>How leaders come about, intersect and take turns.</summary>
    public static string Service(JobValues job) => string.Join(", ",
        job.Election == ElectionMode.Appointed ? "appointed" : "elected, first come",
        job.LeadersIntersect ? "intersecting among themselves" : "intersecting through the coordinator",
        job.Tenure == 0 ? "no term limit" : $"one slot handed on every {job.Tenure.ToString("N0", CultureInfo.InvariantCulture)} rounds");

    /// <summary>The time until a loss is noticed.</summary>
    public static string Loss(JobValues job) => $"a leader that hangs is noticed after {Seconds(Patience(job))}";

    /// <summary>Settings that are allowed, and leave a lost leader's round no way to go on.</summary>
    public static IEnumerable<Diagnostic> Diagnostics(JobValues job, int processes)
    {
        if (!job.Delivery.HasLeaders || job.OnLeaderLost == LossPolicy.Abort)
        {
            yield break;
        }

        if (job.Leaders == 1)
        {
            yield return TrainingCodes.SingleLeader.Of(
                "A single leader has no other leader to approve its replacement: a round that loses it is aborted. Raise leaders."
            );
        }
        else if (job.Leaders == processes)
        {
            yield return TrainingCodes.NoSpareLeader.Of(
                $"All {processes} processes lead, and a node holds one slot: a round that loses a leader is aborted. "
                    + (job.Candidates is [] ? "Raise processes, or add --spares and name them as candidates." : "Name more candidates.")
            );
        }

        if (Patience(job) >= job.CloseDeadline)
        {
            yield return TrainingCodes.HeartbeatTooSlow.Of(
                $"A leader that hangs is noticed after {Seconds(Patience(job))}, and a round has "
                    + $"{Seconds(job.CloseDeadline)} to close: it is aborted. "
                    + "Lower heartbeat or missed-beats, or raise close-deadline"
                    + (job.DeadlineCap is null ? "." : " and set deadline-cap, without which the deadlines become fixed.")
            );
        }
    }

    private static TimeSpan Patience(JobValues job) => job.Heartbeat * job.MissedBeats;

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###} s");
}
