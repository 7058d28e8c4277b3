using System.Security.Cryptography;
using System.Text.RegularExpressions;
using DemoFl.V1;

namespace DemoFl.Coordinator.Storage;

/// <summary>The files that make up a job: its inputs and its results. Names are relative to its run folder, with slashes.</summary>
internal static partial class JobFolder
{
    public const string Record = "job.json";
    public const string Events = "events.jsonl";

    /// <summary>Beside the job folders: the highest number assigned, which outlives its job.</summary>
    public const string LastNumber = "last-number";

    /// <summary>Beside the job folders, after a deleted job's number: its sites, with which later jobs are still compared.</summary>
    public const string TraceExtension = ".sites";

    /// <summary>Whether this is the name of an input or a result. No such name leaves the folder.</summary>
    public static bool IsValidName(string name) => IsInput(name) || IsCheckpoint(name) || ResultName().IsMatch(name);

    public static bool IsInput(string name) => JobInput.All.Any(input => input.Name == name);

    public static bool IsCheckpoint(string name) => CheckpointName().IsMatch(name);

    /// <summary>Whether clients may have the file. A task's raw state holds sums that its result may suppress.</summary>
    public static bool IsPublished(string name) => !name.EndsWith(CheckpointSeries.States, StringComparison.Ordinal);

    /// <summary>Whether the job is a query that has failed. Its sums can hold the small counts for which it was refused.</summary>
    public static bool DiscardsSums(JobEntry? job) => job is { State: JobState.Failed, HasModel: false, IsDriven: false };

    /// <summary>The inputs and results in a job's record. The state of a failed query is none, even if the record lists it.</summary>
    public static IEnumerable<JobFileInfo> Listed(JobEntry? job) =>
        job?.Inputs.Concat(job.Results).Where(file => IsPublished(file.Name) || !DiscardsSums(job)) ?? [];

    /// <summary>Deletes a query's states and closing sums, also those that are partly written.</summary>
    public static void DeleteSums(string folder)
    {
        string[] places = [Path.Combine(folder, RunFiles.Checkpoints), Path.Combine(folder, RunFiles.Closing)];
        foreach (string file in places.Where(Directory.Exists).SelectMany(Directory.GetFiles))
        {
            File.Delete(file);
        }
    }

    public static IEnumerable<string> InputsIn(string folder)
    {
        var copied = JobInput.All.Where(input => input.CopyIn(folder) is not null);
        return copied.Select(input => input.Name);
    }

    /// <summary>The results in a folder, with the given checkpoint.</summary>
    public static IEnumerable<string> ResultsIn(string folder, string? checkpoint)
    {
        var names = Directory.GetFiles(folder).Select(path => Path.GetFileName(path));
        var results = names.Where(name => ResultName().IsMatch(name));
        if (checkpoint is not null)
        {
            results = results.Append($"{RunFiles.Checkpoints}/{Path.GetFileName(checkpoint)}");
        }

        return results.Order(StringComparer.Ordinal);
    }

    /// <summary>The path of the last committed checkpoint; null if there is none, or the folder lags behind the job's record.</summary>
    public static string? LastCheckpoint(string folder, uint committedRounds)
    {
        string checkpoints = Path.Combine(folder, RunFiles.Checkpoints);
        if (ProgressIn(folder) is { } progress && progress.CommittedRounds >= committedRounds)
        {
            return progress.Checkpoint is { } name && Path.Combine(checkpoints, name) is var path && File.Exists(path) ? path : null;
        }

        // A server that missed the run has fetched only its last checkpoint.
        var newest = new CheckpointSeries(checkpoints).Newest ?? new CheckpointSeries(checkpoints, CheckpointSeries.States).Newest;
        return newest?.Round >= committedRounds ? newest?.Path : null;
    }

    /// <summary>The state of the folder's journal; null if that is missing or damaged.</summary>
    public static RunProgress? ProgressIn(string folder)
    {
        try
        {
            string journal = Path.Combine(folder, RunFiles.Journal);
            return File.Exists(journal) ? RunProgress.Replay(Journal.Peek(journal).Records, journal) : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    public static JobFileInfo Describe(string folder, string name)
    {
        using var file = OpenRead(Path.Combine(folder, name));
        return Describe(file, name);
    }

    /// <summary>Hashes the stream from its start.</summary>
    public static JobFileInfo Describe(Stream content, string name)
    {
        content.Position = 0;
        return new JobFileInfo
        {
            Name = name,
            Sha256 = Convert.ToHexStringLower(SHA256.HashData(content)),
            Size = (ulong)content.Position,
        };
    }

    /// <summary>Whether the folder has exactly this content under this name.</summary>
    public static bool Holds(string folder, JobFileInfo file) =>
        File.Exists(Path.Combine(folder, file.Name)) && Describe(folder, file.Name).Sha256 == file.Sha256;

    /// <summary>Whether a model or a task's state, which no record lists yet, differs from its digest or from the journal's hash.</summary>
    public static bool IsDamagedModel(string folder, string name)
    {
        try
        {
            if (name.EndsWith(CheckpointSeries.States, StringComparison.Ordinal))
            {
                return ProgressIn(folder) is { } progress
                    && progress.Checkpoint == Path.GetFileName(name)
                    && Describe(folder, name).Sha256 != progress.ModelHash.ToString();
            }

            if (name == RunFiles.Best || IsCheckpoint(name))
            {
                CheckpointFile.Load(Path.Combine(folder, name));
            }

            return false;
        }
        catch (InvalidDataException)
        {
            return true;
        }
    }

    public static FileStream OpenRead(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    /// <summary>Returns 0 if the file is missing, cut or not a number.</summary>
    public static uint LastNumberIn(string jobs)
    {
        string path = Path.Combine(jobs, LastNumber);
        if (!File.Exists(path) || File.ReadAllText(path) is not [.. var digits, '\n'])
        {
            return 0;
        }

        return uint.TryParse(digits, out uint last) ? last : 0;
    }

    [GeneratedRegex(@"\Acheckpoints/round-[0-9]+\.(safetensors|state)\z")]
    private static partial Regex CheckpointName();

    [GeneratedRegex(@"\A(best\.safetensors|report\.json|events\.jsonl|(model|result)(-[^/\\\p{C}]+)?\.(?!tmp)[a-z]+)\z")]
    private static partial Regex ResultName();
}
