using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// Says which decisions make up the request of each job, in a file for each node. It is stored, because a job can end while its node is
/// down. Losing it loses no decision: a job that still waits is listed again when its node next sees it.
/// </summary>
/// <param name="state">The state folder.</param>
internal sealed class RequestIndex(string state)
{
    private readonly string _folder = Path.Combine(state, "waiting-jobs");

    /// <summary>The sections of each job's request.</summary>
    public IEnumerable<ListedSection[]> All
    {
        get
        {
            string[] paths = Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*.json") : [];
            var nodes = paths.Select(path => Read(Path.GetFileNameWithoutExtension(path)));
            return nodes.SelectMany(sections => sections.GroupBy(section => section.Run, (_, ofJob) => ofJob.ToArray()));
        }
    }

    /// <summary>A node holds this while it changes a request, so that no owner sees a part of one.</summary>
    public FileStream Lock()
    {
        Directory.CreateDirectory(_folder);
        return OwnerBook.AcquireLock(_folder);
    }

    /// <summary>The same for an owner, who must not create a file that the node could not open; null if she cannot take it.</summary>
    public FileStream? TryLock()
    {
        try
        {
            return File.Exists($"{_folder}.lock") ? OwnerBook.AcquireLock(_folder) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public ListedSection[] Read(string node)
    {
        try
        {
            return JsonLines.ReadWhole(PathOf(node), ConsentJson.Default.ListedSectionArray) ?? [];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    public void Write(string node, ListedSection[] sections)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(sections, ConsentJson.Default.ListedSectionArray);
        JsonLines.Replace(PathOf(node), json, isShared: true);
    }

    private string PathOf(string node) => Path.Combine(_folder, $"{node}.json");
}

/// <summary>A section of a job's request.</summary>
/// <param name="Run">The job's run id.</param>
/// <param name="Job">Its number.</param>
/// <param name="Place">The name of the section's <see cref="ConsentPlace"/>.</param>
/// <param name="Folder">The folder of that place.</param>
/// <param name="Request">The ID of its ask.</param>
/// <param name="IsAwaited">Whether the job waits for it in a queue, so that the job's end withdraws the request.</param>
internal sealed record ListedSection(string Run, uint Job, string Place, string Folder, string Request, bool IsAwaited = true)
{
    [JsonIgnore]
    public ConsentPlace Address => new(Place, Folder);

    public bool Is(string folder, string id) => Folder == folder && Request == id;

    public bool IsSameAs(ListedSection other) => Is(other.Folder, other.Request);

    /// <summary>Null if its decision has gone, or cannot be read.</summary>
    public FiledSection? Find() => new DecisionStore(Address).FindReadable(Request) is { } found ? new FiledSection(Address, found) : null;

    public bool IsPending() => Find()?.Decision.State == RequestState.Pending;
}
