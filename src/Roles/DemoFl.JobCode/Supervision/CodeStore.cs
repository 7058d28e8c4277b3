using System.Text;
using DemoFl.Consent;
using DemoFl.Coordinator.Storage;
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

    public ConsentPlace Place => new(Data, Path.GetFullPath(Path.Combine(Folder, "requests")));

    private IEnumerable<Decision> Decisions => Gate.ReadableDecisions(Place, AskKind.Code);

    private IEnumerable<Decision> Approved => Decisions.Where(decision => decision.State == RequestState.Approved);

    private string Folder => Path.Combine(State, Root, Ask.IdOf(Data));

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

    /// <summary>Whether the owner approves the code of this hash, under any terms.</summary>
    public bool ApprovesAny(string hash) => Approved.Any(decision => HashOf(decision.Ask) == hash);

    /// <summary>Stores a version for its review, and deletes those whose requests have lapsed.</summary>
    public void Keep(CodeArchive code)
    {
        PrivateFolder.Create(Folder);
        Directory.CreateDirectory(Versions);
        var hashes = Decisions.Select(decision => HashOf(decision.Ask)).Append(code.Hash);
        var requested = hashes.Select(hash => Path.Combine(Versions, hash));
        foreach (string lapsed in Directory.GetFiles(Versions).Except(requested).Where(file => !Path.HasExtension(file)))
        {
            File.Delete(lapsed);
        }

        DurableFile.WriteShared(Path.Combine(Folder, DataName), file => file.Write(Encoding.UTF8.GetBytes(Data)));
        DurableFile.WriteShared(Path.Combine(Versions, code.Hash), file => file.Write(code.Bytes.Span));
    }

    /// <summary>The code of a request; null if its copy is missing or has changed.</summary>
    public CodeArchive? Find(Ask request)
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
    public bool WasShown(Ask request) => File.Exists(MarkOf(request));

    public void MarkShown(Ask request) => DurableFile.WriteShared(MarkOf(request), _ => { });

    /// <summary>The newest approved version that was asked for before a time, or null.</summary>
    public CodeArchive? ApprovedBefore(DateTimeOffset time) =>
        Approved.LastOrDefault(other => other.Time < time) is { } approved ? Find(approved.Ask) : null;

    /// <summary>The kind of isolation may follow the hash.</summary>
    private static string HashOf(Ask request) => request.Terms.Split('-')[0];

    private string MarkOf(Ask request) => Path.Combine(Versions, $"{request.Terms}.shown");

    private static string[] FoldersIn(string folder) => Directory.Exists(folder) ? Directory.GetDirectories(folder) : [];
}
