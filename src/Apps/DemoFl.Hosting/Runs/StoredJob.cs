using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Makes the job for a folder that may hold a run.</summary>
internal static class StoredJob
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
        var job = make(ValuesIn(folder, values));
        return values.HasSchema && HasRun(folder) ? EarlierRuns.Resumed(folder, job) : job;
    }

    /// <summary>The settings with the folder's copies of their files, if it holds a run; otherwise as given.</summary>
    public static JobValues ValuesIn(string folder, JobValues values) =>
        HasRun(folder) ? values.ForResuming().WithInputsIn(folder) : values;

    /// <summary>The settings of a ledger job, whose folder may hold its ledger.</summary>
    public static JobValues ForLedger(string folder, JobValues values) =>
        values.HasSchema && LedgerRun.LedgerIn(folder).Exists ? EarlierRuns.ReadingFor(folder, values.ForResuming()) : values;

    /// <summary>Whether a server, a cluster's member or an institution has begun a run in the folder.</summary>
    public static bool HasRun(string folder) => TextOf(folder) is not null;

    private static string? TextOf(string folder) =>
        Journals.Select(name => TextIn(Path.Combine(folder, name))).FirstOrDefault(t => t is not null);

    private static string? TextIn(string journal) =>
        File.Exists(journal) ? OrNull(() => Journal.CreationIn(Journal.Peek(journal).Records, journal).Job) : null;

    /// <summary>An error that matters recurs, and is reported, when the job is made as given and its journal is opened.</summary>
    public static T? OrNull<T>(Func<T?> read)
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
