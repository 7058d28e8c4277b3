using System.Text;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Stores each cohort's terms as <c>ID.pending</c>, <c>ID.approved</c> or <c>ID.denied</c>, and its rating as <c>ID.json</c>.
/// </summary>
internal sealed class CohortFiles(string folder) : IRequestFiles
{
    /// <summary>Older requests are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxPending = 20;

    private readonly RequestFiles _rated = new(folder);

    public string Folder => folder;

    public IEnumerable<OwnerRequest> All =>
        from file in Files
        from state in Enum.GetValues<RequestState>()
        where file.Extension == ExtensionOf(state)
        orderby file.LastWriteTimeUtc
        select ReadRequest(file, state);

    private FileInfo[] Files => Directory.Exists(folder) ? new DirectoryInfo(folder).GetFiles() : [];

    public OwnerRequest? Find(string id) => All.FirstOrDefault(cohort => cohort.Id == id);

    public RequestState? StateOf(string id) => Find(id)?.State;

    public (RequestState State, bool IsNew) Submit(OwnerRequest request)
    {
        if (All.FirstOrDefault(cohort => cohort.Terms == request.Terms) is { } known)
        {
            return (known.State, IsNew: false);
        }

        if (request.Summary is not null)
        {
            _rated.Write(request);
        }

        Directory.CreateDirectory(folder);
        DurableFile.WriteShared(PathOf(request.Id, RequestState.Pending), stream => stream.Write(Encoding.UTF8.GetBytes(request.Terms)));
        foreach (var old in All.Where(cohort => cohort.State == RequestState.Pending).SkipLast(MaxPending))
        {
            Remove(old);
        }

        return (RequestState.Pending, IsNew: true);
    }

    public bool Decide(OwnerRequest request, RequestState state)
    {
        foreach (var cohort in All.Where(cohort => cohort.Id == request.Id && cohort.State != state).ToList())
        {
            FileRename.Move(PathOf(cohort.Id, cohort.State), PathOf(cohort.Id, state), overwrite: true);
            DurableFile.SyncDirectory(folder);
        }

        return true;
    }

    public void Remove(OwnerRequest request)
    {
        File.Delete(PathOf(request.Id, request.State));
        _rated.Remove(request);
    }

    private OwnerRequest ReadRequest(FileInfo file, RequestState state)
    {
        var cohort = OwnerRequest.OfCohort(File.ReadAllText(file.FullName));
        return Rated(cohort) with { State = state, Time = file.LastWriteTimeUtc };
    }

    private OwnerRequest Rated(OwnerRequest cohort)
    {
        try
        {
            return _rated.Find(cohort.Id) is { } rated && rated.Terms == cohort.Terms ? rated : cohort;
        }
        catch (Exception e) when (e is InvalidDataException or UnauthorizedAccessException)
        {
            // The decision does not depend on the rating, and must stay revocable.
            return cohort;
        }
    }

    private static string ExtensionOf(RequestState state) => $".{state}".ToLowerInvariant();

    private string PathOf(string id, RequestState state) => Path.Combine(folder, id + ExtensionOf(state));
}
