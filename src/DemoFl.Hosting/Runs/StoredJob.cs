using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Makes the job for a folder that may hold a run.</summary>
internal static partial class StoredJob
{
    /// <summary>The run's journal, and the consensus journal of a cluster or an institution.</summary>
    private static readonly string[] Journals = [RunFiles.Journal, "agreement"];

    /// <summary>Makes the job, and keeps copies of its files in the folder. A stored run resumes with those copies.</summary>
    public static Relay.Job Make(string folder, JobValues values, Func<JobValues, Relay.Job> make)
    {
        if (values.Task.IsDriven)
        {
            throw new CliException(FunctionsTask.NeedsDriver);
        }

        string? stored = TextOf(folder);
        var job = Load(folder, values, make);
        foreach (var (input, original) in stored is null || stored == job.Text ? values.Inputs : [])
        {
            if (stored is null || input.CopyIn(folder) is not { } copy)
            {
                input.Keep(original, folder);
            }
            else if (OrNull(() => input.Describe(original)) is { } now && now.Sha256 != JobFolder.Describe("", copy).Sha256)
            {
                string text = $"{original} has changed since the run began. It resumes with its own copy, {copy}.";
                DiagnosticSink.Report(GeneralCodes.InputChanged.Of(input.Key, text));
            }
        }

        return job;
    }

    /// <summary>Makes the job without writing to the folder.</summary>
    public static Relay.Job Load(string folder, JobValues values, Func<JobValues, Relay.Job> make)
    {
        var (job, _, isReadOtherwise) = Match(folder, values, make);
        if (isReadOtherwise)
        {
            Warn(folder);
        }

        return FixedDeadlines.Apply(folder, values) ? job with { Rules = job.Rules with { DeadlineCap = null } } : job;
    }

    /// <summary>The job and its settings: as the stored run read them, or else as given.</summary>
    public static (Relay.Job Job, JobValues Values, bool IsReadOtherwise) Match(
        string folder,
        JobValues values,
        Func<JobValues, Relay.Job> make
    )
    {
        if (TextOf(folder) is { } stored)
        {
            values = WithStoredNotes(folder, WithExpressionsOfRun(folder, values.OfStoredRun(), make).WithInputsIn(folder));
            foreach (var candidate in ReadingsOf(values))
            {
                if (OrNull(() => make(candidate)) is { } job && job.Text == stored)
                {
                    return (job, candidate, candidate != values);
                }
            }
        }

        return (make(values), values, false);
    }

    /// <summary>Whether a server, a cluster's member or an institution has begun a run in the folder.</summary>
    public static bool HasRun(string folder) => TextOf(folder) is not null;

    private static string? TextOf(string folder) =>
        Journals.Select(name => TextIn(Path.Combine(folder, name))).FirstOrDefault(t => t is not null);

    private static string? TextIn(string journal) =>
        File.Exists(journal) ? OrNull(() => Journal.CreationIn(Journal.Peek(journal).Records, journal).Job) : null;

    /// <summary>An error that matters recurs, and is reported, when the job is made as given and its journal is opened.</summary>
    private static T? OrNull<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (Refusals.IsExpected(e) && !InternalError.Is(e))
        {
            return null;
        }
    }
}
