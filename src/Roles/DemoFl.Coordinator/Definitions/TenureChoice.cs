namespace DemoFl.Coordinator.Definitions;

/// <summary>Completes the default of <c>tenure</c>. An election costs as much as several rounds of queries and trees.</summary>
internal static class TenureChoice
{
    private static readonly TimeSpan Minimum = TimeSpan.FromMinutes(1);

    public static LeaderCare Of(Job job)
    {
        var care = job.Rules.Care;
        bool isSet = care.Tenure != LeaderCare.Default.Tenure || job.Submission.GivenKeys?.Contains(JobKeyNames.Tenure) == true;
        return job.Definition.Task.HasShortRounds && !isSet ? care with { MinimumTenure = Minimum } : care;
    }
}
