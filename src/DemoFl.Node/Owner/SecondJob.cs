namespace DemoFl.Node.Owner;

/// <summary>Words a service's notice that two jobs differ by this site. It describes neither, since the site has seen only one.</summary>
internal static class SecondJob
{
    public static Diagnostic Warning(string site) =>
        TrainingCodes
            .ExposedByJobs.Of(
                "other sites have trained both with and without this one, so the difference of the two results can reveal its own update "
                    + "or totals. Ask the analysts to pass on only one of them"
            )
            .Within(site);
}
