namespace DemoFl.Jobs;

// Release 8 had no key exact-curves, and a project's curves were exact.
internal sealed partial class JobValues
{
    /// <summary>Whether that release has begun the job's run. A service stores every key that it knows with a job.</summary>
    internal bool PredatesPooledCurves => HasBegun && !IsGiven(StudyKeys.ExactCurves.Key);
}
