using System.Security.Cryptography;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Privacy;

/// <summary>The cohorts that analysts have asked for and an owner has approved: one file each, beside the disclosure log.</summary>
internal sealed class CohortApprovals(string disclosureLog)
{
    private const string Approved = ".approved";
    private const string Pending = ".pending";

    /// <summary>Older requests are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxPending = 20;

    private readonly string _folder = $"{disclosureLog}.cohorts";

    /// <summary>Oldest first.</summary>
    public IEnumerable<(string Id, bool IsApproved, string Terms)> All =>
        from file in Directory.Exists(_folder) ? new DirectoryInfo(_folder).GetFiles() : []
        where file.Extension is Approved or Pending
        orderby file.LastWriteTimeUtc
        select (Path.GetFileNameWithoutExtension(file.Name), file.Extension == Approved, File.ReadAllText(file.FullName));

    public static string IdOf(string terms) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(terms)), 0, 16);

    /// <summary>Whether the owner has approved these terms. If not, they are kept for the owner to read.</summary>
    public bool Request(string terms)
    {
        if (All.Any(cohort => cohort.IsApproved && cohort.Terms == terms))
        {
            return true;
        }

        Directory.CreateDirectory(_folder);
        DurableFile.WriteShared(PathOf(IdOf(terms), isApproved: false), stream => stream.Write(Encoding.UTF8.GetBytes(terms)));
        foreach (var old in All.Where(cohort => !cohort.IsApproved).SkipLast(MaxPending))
        {
            File.Delete(PathOf(old.Id, isApproved: false));
        }

        return false;
    }

    /// <summary>Approves a cohort or revokes its approval; false if there is none with this id.</summary>
    public bool Decide(string id, bool approve)
    {
        var found = All.FirstOrDefault(cohort => cohort.Id == id);
        if (found.Id is not null && found.IsApproved != approve)
        {
            File.Move(PathOf(id, found.IsApproved), PathOf(id, approve), overwrite: true);
            DurableFile.SyncDirectory(_folder);
        }

        return found.Id is not null;
    }

    public void RevokeAll() => All.ToList().ForEach(cohort => Decide(cohort.Id, approve: false));

    private string PathOf(string id, bool isApproved) => Path.Combine(_folder, id + (isApproved ? Approved : Pending));
}
