using DemoFl.V1;

namespace DemoFl.Coordinator.Sessions;

/// <summary>Reduces the control stream of a node without data to what a leader needs.</summary>
internal static class SpareView
{
    /// <summary>A reason can quote a metric, a count or an owner's refusal.</summary>
    private const string Withheld = "only the parties are told the details";

    /// <summary>The frame without results. Frames are shared between sessions, so one that changes is a copy.</summary>
    public static ServerFrame Of(ServerFrame frame)
    {
        if (frame is { Accepted: null, RoundCommitted: null, RoundAborted: null, RunFinished: null })
        {
            return frame;
        }

        var copy = frame.Clone();
        if (copy.Accepted?.Job is { } job)
        {
            job.Plan = "";
            job.FrozenFingerprint = "";
            job.Brief?.Settings.Clear();
        }

        if (copy.RoundCommitted is { } commit)
        {
            // A leader checks the next clipping bound against this count.
            commit.Totals = new V1.RoundTotals { Clipped = commit.Totals.Clipped };
        }

        copy.RoundAborted?.Reason = Withheld;
        copy.RunFinished?.Reason = Withheld;
        return copy;
    }
}
