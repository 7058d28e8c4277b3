using System.Text.Json;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Stores one node's requests for jobs. The node writes <c>ID.json</c>; the owner's command adds an empty <c>ID.approved</c> or
/// <c>ID.denied</c>, which the node sees even if another user made it.
/// </summary>
internal sealed class JobRequestFiles(string folder, int capacity) : IRequestFiles
{
    private static readonly RequestState[] Decisions = [RequestState.Approved, RequestState.Denied];

    public string Folder => folder;

    /// <summary>The requests by job number. The node rewrites a damaged one when it next sees the job.</summary>
    public IEnumerable<OwnerRequest> All
    {
        get
        {
            string[] paths = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : [];
            var requests = paths.Select(path => Find(Path.GetFileNameWithoutExtension(path)));
            return requests.OfType<OwnerRequest>().OrderBy(request => request.Job!.Job);
        }
    }

    public OwnerRequest? Find(string id)
    {
        try
        {
            var job = JsonSerializer.Deserialize(File.ReadAllText(PathOf(id)), JobRequestJson.Default.JobRequest);
            return job?.Id == id ? OwnerRequest.OfJob(job) with { State = DecisionOn(id) } : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public RequestState? StateOf(string id) => DecisionOn(id);

    /// <summary>Stores a request. It replaces another announcement of the same job, whose approval lapses.</summary>
    public (RequestState State, bool IsNew) Submit(OwnerRequest request)
    {
        var job = request.Job!;
        var known = All.ToList();
        bool isNew = known.TrueForAll(other => other.Id != job.Id);
        if (isNew)
        {
            foreach (var old in known.Where(other => other.Job!.Job == job.Job).Concat(known.SkipLast(capacity - 1)))
            {
                Remove(old);
            }

            Directory.CreateDirectory(folder);
            DurableFile.Write(PathOf(job.Id), file => JsonSerializer.Serialize(file, job, JobRequestJson.Default.JobRequest));
        }

        return (DecisionOn(job.Id), isNew);
    }

    public bool Decide(OwnerRequest request, RequestState state)
    {
        if (state != RequestState.Pending)
        {
            DurableFile.WriteShared(PathOf(request.Id, state), _ => { });
        }

        foreach (var other in Decisions.Where(other => other != state))
        {
            File.Delete(PathOf(request.Id, other));
        }

        return true;
    }

    public void Remove(OwnerRequest request)
    {
        Decide(request, RequestState.Pending);
        File.Delete(PathOf(request.Id));
    }

    private RequestState DecisionOn(string id)
    {
        if (File.Exists(PathOf(id, RequestState.Denied)))
        {
            return RequestState.Denied;
        }

        return File.Exists(PathOf(id, RequestState.Approved)) ? RequestState.Approved : RequestState.Pending;
    }

    private string PathOf(string id) => Path.Combine(folder, $"{id}.json");

    private string PathOf(string id, RequestState decision) => Path.Combine(folder, id + $".{decision}".ToLowerInvariant());
}
