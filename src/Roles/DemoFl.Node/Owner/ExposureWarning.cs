namespace DemoFl.Node.Owner;

/// <summary>Words the owner's warning of sums over different parties. The server supplies none of the text.</summary>
internal static class ExposureWarning
{
    /// <summary>It describes neither job, since the site has seen only one.</summary>
    public static Diagnostic OfSecondJob() =>
        TrainingCodes.ExposedByJobs.Of(
            "other sites have trained both with and without this one, so the difference of the two results can reveal its own update "
                + "or totals. Ask the analysts to pass on only one of them"
        );

    public static Diagnostic Of(RunId run, bool bySampling)
    {
        string cause = bySampling ? "parties are sampled individually" : "a party was lost or joined";
        return NodeCodes.UpdateExposed.Of(
            $"{run}",
            $"in run {run}, {cause}, so differences of sums can reveal this site's update or totals to the server and the other sites. "
                + "To refuse such jobs, deny their requests, and do not pass --allow-continue"
        );
    }
}
