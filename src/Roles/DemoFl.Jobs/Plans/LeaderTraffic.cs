using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>The traffic that leading adds to a round without a dropout, in vectors.</summary>
internal static class LeaderTraffic
{
    /// <summary>The vectors that a leading party sends. In the masked mode, its sum travels inside its own upload.</summary>
    public static int Sent(JobValues job) => job.Delivery.ToLeaders ? 2 : 1;

    /// <summary>The parties' vectors that a leader receives, on average.</summary>
    public static double Received(JobValues job) => job.Delivery.ToLeaders ? (double)job.Selected() / job.Leaders : 0;

    /// <summary>The most sums that travel alone in a round of so many parties. A named candidate may be a node without data.</summary>
    public static int SeparateSums(JobValues job, int selected)
    {
        int leaders = job.Delivery.Leaders(job.Leaders);
        return job.Delivery.ToLeaders || job.Candidates.Length > 0 ? leaders : Math.Min(leaders, job.Parties - selected);
    }

    /// <summary>Writes a plan's line about a leader's upload, if the job has leaders.</summary>
    public static void Write(JobValues job, long vectorBytes, TextWriter output)
    {
        string one = Bytes.Show(vectorBytes);
        string two = Bytes.Show(2 * vectorBytes);
        if (job.Task.DeclarationOf(job).SumsStaySecret)
        {
            output.WriteLine(IRunPlan.Line("leader", $"many times more than a party, for the three-party computation"));
        }
        else if (job.Delivery.ToLeaders)
        {
            string received = Bytes.Show((long)(Received(job) * vectorBytes));
            output.WriteLine(IRunPlan.Line("leader", $"{two} up in all, and about {received} more down"));
        }
        else if (job.Delivery.HasLeaders)
        {
            output.WriteLine(IRunPlan.Line("leader", $"{one} up in all, or {two} in a round with a dropout"));
        }
    }
}
