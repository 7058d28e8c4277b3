using System.Text.Json;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>Stores each request with its state as <c>ID.json</c>. Safe across processes.</summary>
internal sealed class RequestFiles(string folder) : IRequestFiles
{
    /// <summary>Older pending requests are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxPending = 100;

    public string Folder => folder;

    public IEnumerable<OwnerRequest> All
    {
        get
        {
            string[] paths = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : [];
            return paths.Select(Read).OfType<OwnerRequest>().OrderBy(request => request.Time);
        }
    }

    public OwnerRequest? Find(string id) => Read(PathOf(id));

    public RequestState? StateOf(string id) => Find(id)?.State;

    public (RequestState State, bool IsNew) Submit(OwnerRequest request)
    {
        using var fileLock = OwnerBook.AcquireLock(folder);
        if (Find(request.Id) is { } known && known.Covers(request) && !(known.AwaitsRating && request.Summary is not null))
        {
            return (known.State, IsNew: false);
        }

        Write(request with { State = RequestState.Pending, Time = TimeProvider.System.GetUtcNow() });
        foreach (var old in All.Where(other => other.State == RequestState.Pending).SkipLast(MaxPending))
        {
            Remove(old);
        }

        return (RequestState.Pending, IsNew: true);
    }

    public bool Decide(OwnerRequest request, RequestState state) => Change(request, found => found with { State = state, PassedAt = null });

    /// <summary>Changes the stored request; false if it is no longer the version that was read.</summary>
    public bool Change(OwnerRequest request, Func<OwnerRequest, OwnerRequest> change)
    {
        using var fileLock = OwnerBook.AcquireLock(folder);
        if (Find(request.Id) is not { } found || found.Digest != request.Digest)
        {
            return false;
        }

        Write(change(found));
        return true;
    }

    /// <inheritdoc cref="Approvals.Pass"/>
    public void Pass(OwnerRequest request)
    {
        using var fileLock = OwnerBook.AcquireLock(folder);
        if (Find(request.Id) is not { State: RequestState.Denied })
        {
            Write(request with { State = RequestState.Approved, PassedAt = request.PassesAt, Time = TimeProvider.System.GetUtcNow() });
        }
    }

    public void Remove(OwnerRequest request) => File.Delete(PathOf(request.Id));

    private static OwnerRequest? Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), ProjectJson.Default.OwnerRequest) ?? throw new JsonException();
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

    public void Write(OwnerRequest request)
    {
        Directory.CreateDirectory(folder);
        DurableFile.Write(
            PathOf(request.Id),
            stream => JsonSerializer.Serialize(stream, request, ProjectJson.Default.OwnerRequest),
            UnixFileMode.UserRead | UnixFileMode.UserWrite
        );
    }

    private string PathOf(string id) => Path.Combine(folder, $"{id}.json");
}
