using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Storage;

namespace DemoFl.Privacy;

internal enum RequestState
{
    Pending,
    Approved,
    Denied,
}

/// <summary>Something that an analyst may do with a dataset only if its owner approves.</summary>
/// <param name="Kind">What it is, in one word: plan, question, reading, filter or cohort.</param>
/// <param name="Terms">Exactly what an approval covers. The same terms have the same ID at every site.</param>
/// <param name="Title">One line for the owner.</param>
internal sealed record OwnerRequest(string Kind, string Terms, string Title)
{
    [JsonIgnore]
    public string Id => CohortApprovals.IdOf(Kind == CohortApprovals.Kind ? Terms : $"{Kind}\n{Terms}");

    /// <summary>The last clause of a refusal.</summary>
    [JsonIgnore]
    public string HowToApprove => $"its owner can approve it with `demofl approve {Id}`";

    /// <summary>The version of the data that an approval covers; empty for any. Another version makes the request pending again.</summary>
    public string Version { get; init; } = "";

    /// <summary>A sketch of the rows of that version, from which the differences to a later one are counted; or empty.</summary>
    public string Sketch { get; init; } = "";

    /// <summary>The <see cref="Sketch"/> of another version for which the owner has approved the same terms; or empty.</summary>
    public string ApprovedSketch { get; init; } = "";

    /// <summary>The job's author as the server names it; empty if unknown.</summary>
    public string Author { get; init; } = "";

    /// <summary>What the owner reads before deciding. It may describe their rows, and never leaves the site.</summary>
    public string[] Details { get; init; } = [];

    /// <summary>What the owner is told that the answers reveal. An approval does not cover more.</summary>
    public string[]? Disclosures { get; init; }

    public RequestState State { get; init; }

    public DateTimeOffset Time { get; init; }

    /// <summary>Whether a decision on this request also holds for a later one with the same terms.</summary>
    public bool Covers(OwnerRequest later) => Version == later.Version && !(later.Disclosures ?? []).Except(Disclosures ?? []).Any();
}

/// <summary>A dataset's requests and its owner's decisions: one file each, beside the disclosure log. Safe across processes.</summary>
internal sealed class OwnerRequests(string disclosureLog)
{
    /// <summary>Older pending requests are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxPending = 100;

    private readonly string _folder = $"{disclosureLog}.requests";

    /// <summary>Called when a request becomes pending.</summary>
    public Action<OwnerRequest>? Arrived { get; init; }

    /// <summary>Oldest first.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public IEnumerable<OwnerRequest> All =>
        (Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*.json") : []).Select(Read).OfType<OwnerRequest>().OrderBy(r => r.Time);

    /// <summary>The stored request with the same terms, for any version of the data; null if there is none.</summary>
    public OwnerRequest? Find(OwnerRequest request) => Read(PathOf(request.Id));

    /// <summary>The state of the request with this ID; null if there is none.</summary>
    public RequestState? StateOf(string id) => Read(PathOf(id))?.State;

    /// <summary>The owner's decision. A request that no earlier one covers is kept as pending.</summary>
    public RequestState Submit(OwnerRequest request)
    {
        using (OwnerBook.AcquireLock(_folder))
        {
            if (Find(request) is { } known && known.Covers(request))
            {
                return known.State;
            }

            Write(request = request with { State = RequestState.Pending, Time = TimeProvider.System.GetUtcNow() });
            foreach (var old in All.Where(other => other.State == RequestState.Pending).SkipLast(MaxPending))
            {
                File.Delete(PathOf(old.Id));
            }
        }

        Arrived?.Invoke(request);
        return RequestState.Pending;
    }

    /// <summary>Records a decision; false if there is no request with this ID.</summary>
    public bool Decide(string id, RequestState state)
    {
        using var fileLock = OwnerBook.AcquireLock(_folder);
        if (All.FirstOrDefault(request => request.Id == id) is not { } found)
        {
            return false;
        }

        Write(found with { State = state });
        return true;
    }

    /// <summary>Makes every approved request pending again.</summary>
    public void RevokeAll() => All.Where(r => r.State == RequestState.Approved).ToList().ForEach(r => Decide(r.Id, RequestState.Pending));

    private static OwnerRequest? Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), QuestionLogJson.Default.OwnerRequest) ?? throw new JsonException();
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged; delete it, and the analyst can ask again.", e);
        }
    }

    private void Write(OwnerRequest request)
    {
        Directory.CreateDirectory(_folder);
        DurableFile.Write(
            PathOf(request.Id),
            stream => JsonSerializer.Serialize(stream, request, QuestionLogJson.Default.OwnerRequest),
            UnixFileMode.UserRead | UnixFileMode.UserWrite
        );
    }

    private string PathOf(string id) => Path.Combine(_folder, $"{id}.json");
}
