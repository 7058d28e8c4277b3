using System.Text;
using DemoFl.Consent;
using DemoFl.Coordinator.Storage;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>One dataset's part of a state folder: the requests for code, their archives, and a folder for each job that ran.</summary>
/// <param name="State">The state folder.</param>
/// <param name="Data">The dataset's full path.</param>
internal sealed record CodeStore(string State, string Data)
{
    /// <summary>In a job's folder: the end of the output at its last failure.</summary>
    public const string FailureName = "failure.txt";

    private const string Root = "job-code";
    private const string DataName = "dataset";

    /// <summary>Called when a request begins to wait for the owner.</summary>
    public Action<OwnerRequest>? Arrived { get; init; }

    public Approvals Approvals => Approvals.OfCode(Folder, Arrived);

    private string Folder => Path.Combine(State, Root, OwnerRequest.IdOf(Data));

    private string Versions => Path.Combine(Folder, "versions");

    public static IEnumerable<CodeStore> AllIn(string state)
    {
        var folders = FoldersIn(Path.Combine(state, Root));
        var dataFiles = folders.Select(folder => Path.Combine(folder, DataName)).Where(File.Exists);
        return dataFiles.Select(file => new CodeStore(state, File.ReadAllText(file)));
    }

    public string JobsOf(string node) => Path.Combine(Folder, "jobs", node);

    /// <summary>The folders of a node's jobs, with the most recently used first.</summary>
    public IEnumerable<string> JobFolders(string node) => FoldersIn(JobsOf(node)).OrderByDescending(Directory.GetLastWriteTimeUtc);

    /// <summary>Whether the owner has approved exactly this code, under terms that cover the request.</summary>
    public bool Approves(OwnerRequest request) =>
        Approvals.Find(request) is { State: RequestState.Approved } stored && stored.Terms == request.Terms && stored.Covers(request);

    /// <summary>Whether the owner approves the code of this hash, under any terms.</summary>
    public bool ApprovesAny(string hash) => Approvals.All.Any(request => request.State == RequestState.Approved && HashOf(request) == hash);

    /// <summary>Stores a version for its review, and deletes those whose requests have lapsed.</summary>
    public void Keep(CodeArchive code)
    {
        PrivateFolder.Create(Folder);
        Directory.CreateDirectory(Versions);
        var requested = Approvals.All.Select(HashOf).Append(code.Hash).Select(hash => Path.Combine(Versions, hash));
        foreach (string lapsed in Directory.GetFiles(Versions).Except(requested).Where(file => !Path.HasExtension(file)))
        {
            File.Delete(lapsed);
        }

        DurableFile.WriteShared(Path.Combine(Folder, DataName), file => file.Write(Encoding.UTF8.GetBytes(Data)));
        DurableFile.WriteShared(Path.Combine(Versions, code.Hash), file => file.Write(code.Bytes.Span));
    }

    /// <summary>The code of a request; null if its copy is missing or has changed.</summary>
    public CodeArchive? Find(OwnerRequest request)
    {
        try
        {
            var code = CodeArchive.Load(Path.Combine(Versions, HashOf(request)));
            return code.Hash == HashOf(request) ? code : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Whether a person has been shown the request's files.</summary>
    public bool WasShown(OwnerRequest request) => File.Exists(MarkOf(request));

    public void MarkShown(OwnerRequest request) => DurableFile.WriteShared(MarkOf(request), _ => { });

    /// <summary>The newest approved version that preceded a request, or null.</summary>
    public CodeArchive? ApprovedBefore(OwnerRequest request) =>
        Approvals.All.LastOrDefault(other => other.State == RequestState.Approved && other.Time < request.Time) is { } approved
            ? Find(approved)
            : null;

    /// <summary>The kind of isolation may follow the hash.</summary>
    private static string HashOf(OwnerRequest request) => request.Terms.Split('-')[0];

    private string MarkOf(OwnerRequest request) => Path.Combine(Versions, $"{request.Terms}.shown");

    private static string[] FoldersIn(string folder) => Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
}
