using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Node.Standby;

/// <summary>
/// The owner's pause of one node process, the jobs that the owner has left, and the running jobs that can be left. Each is a file that is
/// read afresh, so a command in another process takes effect at once, and outlasts a restart. Thread-safe.
/// </summary>
/// <param name="state">The state folder, which several nodes may share.</param>
/// <param name="node">The node's name.</param>
internal sealed class NodeControls(string state, string node)
{
    private const string Root = "controls";

    private readonly string _folder = Path.Combine(state, Root, node);

    public bool IsPaused => File.Exists(PauseMark);

    private string PauseMark => Path.Combine(_folder, "paused");

    /// <summary>The nodes that have called <see cref="Register"/> in a state folder.</summary>
    public static string[] NodesIn(string state)
    {
        var root = new DirectoryInfo(Path.Combine(state, Root));
        var folders = root.Exists ? root.GetDirectories() : [];
        return [.. folders.Select(folder => folder.Name).Order(StringComparer.Ordinal)];
    }

    /// <summary>Shows the owner's commands that this node obeys them.</summary>
    public void Register() => Attempt(CreateFolder);

    public void Pause() => Mark(PauseMark);

    public void Resume()
    {
        File.Delete(PauseMark);
        DurableFile.SyncDirectory(_folder);
    }

    /// <summary>The mark is never removed, because a job that has ended can be resumed under the same run id.</summary>
    public void Leave(RunningJob job) => Mark(LeftMark(job.Run));

    public bool HasLeft(string run) => File.Exists(LeftMark(run));

    /// <summary>The owner's reason for keeping the node out of a run, or null.</summary>
    public Holdup? HoldupOf(RunId run)
    {
        if (HasLeft($"{run}"))
        {
            return Holdup.Left;
        }

        return IsPaused ? Holdup.Paused : null;
    }

    /// <summary>The jobs that have begun here and that have neither ended nor been left, also while another job has its turn.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public RunningJob[] RunningJobs()
    {
        var jobs = JobFiles().Select(ReadJob).OfType<RunningJob>();
        return [.. jobs.Where(job => !HasLeft(job.Run)).OrderBy(job => job.Number)];
    }

    /// <summary>Lists a job as running. It replaces another run of the same number, such as a server's previous single job.</summary>
    public void Add(JobOffer offer)
    {
        var job = RunningJob.Of(offer);
        string path = Path.Combine(_folder, $"{job.Number}-{job.Run}.json");
        if (File.Exists(path))
        {
            return;
        }

        Remove((run, number) => number == job.Number && run != job.Run);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(job, RunningJobJson.Default.RunningJob);
        Attempt(() => JsonLines.Replace(path, json, isShared: true));
    }

    /// <summary>Takes the jobs that have ended, given by run id and job number, off the list.</summary>
    public void Remove(Func<string, uint, bool> hasEnded)
    {
        Attempt(() => Array.ForEach(Array.FindAll(JobFiles(), IsOfEndedJob), File.Delete));

        bool IsOfEndedJob(string path) =>
            Path.GetFileNameWithoutExtension(path).Split('-') is [var job, var run]
            && uint.TryParse(job, CultureInfo.InvariantCulture, out uint number)
            && hasEnded(run, number);
    }

    private static RunningJob? ReadJob(string path)
    {
        try
        {
            return JsonLines.ReadWhole(path, RunningJobJson.Default.RunningJob);
        }
        catch (FileNotFoundException)
        {
            // The job has just ended.
            return null;
        }
    }

    private static void Attempt(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            // With --no-log, a node may run on a read-only state folder. The owner's pause or leave then fails with its own error.
        }
    }

    private string[] JobFiles() => Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*.json") : [];

    private string LeftMark(string run) => Path.Combine(_folder, $"{run}.left");

    private void Mark(string path)
    {
        CreateFolder();
        DurableFile.WriteShared(path, _ => { });
    }

    private void CreateFolder()
    {
        if (!Directory.Exists(_folder))
        {
            Directory.CreateDirectory(_folder);
            DurableFile.SyncDirectory(Path.Combine(state, Root));
            DurableFile.SyncDirectory(state);
        }
    }
}

/// <summary>A job that has begun at a node, in the server's words. A server's single job has the number 0.</summary>
internal sealed record RunningJob(string Run, uint Number, string Name, string Task, string Author, string Purpose)
{
    /// <summary>Whether exact sums may continue without this site, so that their difference can reveal its update.</summary>
    public bool MayExposeSite { get; init; }

    [JsonIgnore]
    public string Title => Name.Length > 0 ? $"Job {Number}: {Name}" : $"Job {Number}";

    public static RunningJob Of(JobOffer offer)
    {
        var brief = offer.Brief;
        return new RunningJob($"{offer.Run}", brief.Number, brief.Name, brief.Task, brief.Author, brief.Purpose)
        {
            MayExposeSite = offer.Terms is { HasWeights: true, HasFixedParties: false, Noise: null, Delivery.HasLeaders: true },
        };
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(RunningJob))]
internal sealed partial class RunningJobJson : JsonSerializerContext;
