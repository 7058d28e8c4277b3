using System.Security.Cryptography;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Privacy;

/// <summary>The cohorts that analysts have asked for and an owner has approved: one file each, beside the disclosure log.</summary>
internal sealed class CohortApprovals(string disclosureLog)
{
    public const string Kind = "cohort";

    /// <summary>Older requests are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxPending = 20;

    private readonly string _folder = $"{disclosureLog}.cohorts";

    /// <summary>Called when a cohort becomes pending.</summary>
    public Action<OwnerRequest>? Arrived { get; init; }

    /// <summary>Oldest first.</summary>
    public IEnumerable<OwnerRequest> All =>
        from file in Directory.Exists(_folder) ? new DirectoryInfo(_folder).GetFiles() : []
        from state in Enum.GetValues<RequestState>()
        where file.Extension == ExtensionOf(state)
        orderby file.LastWriteTimeUtc
        select RequestOf(File.ReadAllText(file.FullName)) with
        {
            State = state,
            Time = file.LastWriteTimeUtc,
        };

    public static string IdOf(string terms) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(terms)), 0, 16);

    /// <summary>The owner's decision on these terms, as a request. New terms are kept for the owner to read.</summary>
    public OwnerRequest Submit(string terms, string author = "")
    {
        if (All.FirstOrDefault(cohort => cohort.Terms == terms) is { } known)
        {
            return known;
        }

        Directory.CreateDirectory(_folder);
        DurableFile.WriteShared(PathOf(IdOf(terms), RequestState.Pending), stream => stream.Write(Encoding.UTF8.GetBytes(terms)));
        foreach (var old in All.Where(cohort => cohort.State == RequestState.Pending).SkipLast(MaxPending))
        {
            File.Delete(PathOf(old.Id, old.State));
        }

        var request = RequestOf(terms) with { Author = author };
        Arrived?.Invoke(request);
        return request;
    }

    /// <summary>Records a decision; false if there is no cohort with this ID.</summary>
    public bool Decide(string id, RequestState state)
    {
        var found = All.Where(cohort => cohort.Id == id).ToList();
        foreach (var cohort in found.Where(cohort => cohort.State != state))
        {
            File.Move(PathOf(id, cohort.State), PathOf(id, state), overwrite: true);
            DurableFile.SyncDirectory(_folder);
        }

        return found.Count > 0;
    }

    /// <inheritdoc cref="OwnerRequests.RevokeAll"/>
    public void RevokeAll() => All.Where(c => c.State == RequestState.Approved).ToList().ForEach(c => Decide(c.Id, RequestState.Pending));

    private static OwnerRequest RequestOf(string terms) =>
        new(Kind, terms, "A cohort for queries at level strict") { Details = terms.Split('\n', StringSplitOptions.RemoveEmptyEntries) };

    private static string ExtensionOf(RequestState state) => $".{state}".ToLowerInvariant();

    private string PathOf(string id, RequestState state) => Path.Combine(_folder, id + ExtensionOf(state));
}
