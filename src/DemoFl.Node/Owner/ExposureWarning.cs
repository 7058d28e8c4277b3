namespace DemoFl.Node.Owner;

/// <summary>Words the owner's warning of sums over different parties. The server supplies none of the text.</summary>
internal static class ExposureWarning
{
    public static Diagnostic Of(RunId run, bool bySampling)
    {
        string cause = bySampling ? "parties are sampled individually" : "a party was lost or joined";
        return NodeCodes.UpdateExposed.Of(
            $"{run}",
            $"in run {run}, {cause}, so differences of sums can reveal this site's update or totals to the server and the other sites. "
                + "Set fixed-parties to true in the policy to refuse such jobs"
        );
    }
}
