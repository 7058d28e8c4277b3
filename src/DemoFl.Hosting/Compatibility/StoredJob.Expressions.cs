using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

// Earlier releases wrote out less of R's notation. A job's text covers its expressions, so it shows how a stored run has read them.
internal static partial class StoredJob
{
    /// <summary>The settings, with their expressions as an earlier release wrote them out if the folder's run began with those.</summary>
    public static JobValues WithExpressionsOfRun(string folder, JobValues values, Func<JobValues, Relay.Job> make)
    {
        if (TextOf(folder) is not { } stored)
        {
            return values;
        }

        return Array.Find(values.WithEarlierExpressions(), IsStored) ?? values;

        bool IsStored(JobValues earlier)
        {
            var ofFolder = WithStoredNotes(folder, earlier.WithInputsIn(folder));
            return OrNull(() => make(ofFolder))?.Text == stored;
        }
    }
}
