using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Consent.Migration;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// The decisions of one place, each in a file <c>ID.json</c>. Only this project uses it. Each use reads the files, because the owner
/// decides in another process. A damaged file is an <see cref="InvalidDataException"/>.
/// </summary>
internal sealed partial class DecisionStore(ConsentPlace place)
{
    /// <summary>Older ones are dropped, so that a server cannot fill the disk.</summary>
    private const int MaxUndecided = 100;

    private const int MaxLapsed = 32;

    private const int MaxParsed = 2_000;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The last content of each file, parsed. Every question of a project looks through all earlier decisions.</summary>
    private static readonly ConcurrentDictionary<string, (byte[] Content, StoredDecision Stored)> Parsed = new();

    private readonly EarlierDecisions _earlier = new(place.Folder);

    /// <summary>All decisions, oldest first.</summary>
    public IEnumerable<Decision> All => InOrder(Ids.Select(Find));

    /// <summary>The same without those that cannot be read. Any of them could be a denial, so this never decides on an ask.</summary>
    public IEnumerable<Decision> Readable => InOrder(Ids.Select(FindReadable));

    public IEnumerable<string> Ids
    {
        get
        {
            string[] paths = Directory.Exists(place.Folder) ? Directory.GetFiles(place.Folder, "*.json") : [];
            return _earlier.Ids.Union(paths.Select(path => Path.GetFileNameWithoutExtension(path)));
        }
    }

    public Decision? Find(string id) => Read(id) is { } stored ? WithProject(stored) : null;

    /// <summary>Null also if the decision cannot be read, of which the owner is warned.</summary>
    public Decision? FindReadable(string id)
    {
        try
        {
            return Find(id);
        }
        catch (Exception e) when (e is InvalidDataException or UnauthorizedAccessException)
        {
            DiagnosticSink.Report(NodeCodes.DecisionUnreadable.Of(PathOf(id), e.Message));
            return null;
        }
    }

    /// <summary>Replaces a decision under the place's lock. It takes effect with the last write, so a full disk changes nothing.</summary>
    /// <param name="id">The ask's ID.</param>
    /// <param name="change">Gets the stored decision or null, and returns the new one, or null to change nothing.</param>
    /// <returns>Whether it has changed.</returns>
    public bool Update(string id, Func<Decision?, Decision?> change)
    {
        using var fileLock = Lock();
        if (change(Find(id)) is not { } changed)
        {
            return false;
        }

        string? project = ProjectNameOf(changed);
        if (project is not null)
        {
            Migrate(project);
        }

        Write(id, changed);
        if (project is not null && changed.State == RequestState.Approved)
        {
            WriteProject(ProjectNamed(project).WithApproved(id));
        }

        return true;
    }

    public void RemoveAll(Func<Decision, bool> isObsolete)
    {
        if (Readable.Any(isObsolete))
        {
            using var fileLock = Lock();
            Readable.Where(isObsolete).ToList().ForEach(Remove);
        }
    }

    /// <summary>Drops the oldest requests that the owner has never decided on, and the oldest lapsed approvals.</summary>
    public void Prune()
    {
        if (Ids.Count() <= MaxLapsed)
        {
            return;
        }

        using var fileLock = Lock();
        Decision[] all = [.. Readable.OrderBy(decision => decision.Time)];
        var open = all.Where(found => found is { State: RequestState.Pending or RequestState.Withdrawn, IsRevoked: false });
        var undecided = open.Where(found => !found.WasDenied && found.Project?.HasApproved(found.Ask.Id) != true);
        var lapsed = all.Where(found => found.State == RequestState.Lapsed);
        foreach (var old in undecided.SkipLast(MaxUndecided).Concat(lapsed.SkipLast(MaxLapsed)))
        {
            Remove(old);
        }
    }

    /// <summary>The digest of the version that the owner has read since she last decided; empty for none.</summary>
    public string ShownVersionOf(string id) => File.Exists(MarkOf(id)) ? File.ReadAllText(MarkOf(id)) : "";

    /// <summary>The mark has a file of its own, so that another user can list requests without taking over the node's files.</summary>
    public void MarkShown(Ask ask)
    {
        try
        {
            if (ShownVersionOf(ask.Id) != ask.Digest)
            {
                DurableFile.WriteShared(MarkOf(ask.Id), file => file.Write(Encoding.UTF8.GetBytes(ask.Digest)));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A user who cannot write here cannot decide either.
        }
    }

    public void ForgetShown(string id) => File.Delete(MarkOf(id));

    private static IEnumerable<Decision> InOrder(IEnumerable<Decision?> decisions) =>
        decisions.OfType<Decision>().OrderBy(found => found.Ask.Job?.Job).ThenBy(found => found.Time);

    private static StoredDecision Remember(string path, byte[] content, StoredDecision stored)
    {
        if (Parsed.Count >= MaxParsed)
        {
            Parsed.Clear();
        }

        Parsed[path] = (content, stored);
        return stored;
    }

    private static InvalidDataException Damaged(string path, Exception cause) =>
        UnreadableDecision.Marked(new InvalidDataException($"{path} is damaged; delete it, and the analyst can ask again.", cause));

    private static InvalidDataException Newer(string path) =>
        UnreadableDecision.Marked(new InvalidDataException($"{path} has a newer format than this program reads. Upgrade DemoFl."));

    private static byte[]? ReadFile(string path)
    {
        try
        {
            return File.ReadAllBytes(path);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException e)
        {
            UnreadableDecision.Marked(e);
            throw;
        }
    }

    private StoredDecision? Read(string id)
    {
        string path = PathOf(id);
        try
        {
            if (ReadFile(path) is not { } content)
            {
                return _earlier.Find(id) is { } elsewhere ? new(elsewhere, IsEarlier: true) : null;
            }

            if (Parsed.TryGetValue(path, out var known) && known.Content.AsSpan().SequenceEqual(content))
            {
                return known.Stored;
            }

            var json = JsonNode.Parse(content) ?? throw new JsonException();
            return (int?)json["format"] switch
            {
                null => new(_earlier.Convert(json, id), IsEarlier: true),
                EarlierDecisions.Format => Remember(path, content, new(EarlierDecisions.Convert(json), IsEarlier: true)),
                Decision.CurrentFormat => Remember(path, content, new(json.Deserialize(ConsentJson.Default.Decision)!, IsEarlier: false)),
                _ => throw Newer(path),
            };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw Damaged(path, e);
        }
    }

    private void Write(string id, Decision decision)
    {
        // A job is described in the state folder, where an administrator's decision must stay readable for the node.
        UnixFileMode? mode = decision.Ask.Job is null ? Private : null;
        DurableFile.Write(PathOf(id), file => JsonSerializer.Serialize(file, decision, ConsentJson.Default.Decision), mode);
        _earlier.Delete(id);
    }

    private void Remove(Decision decision)
    {
        if (decision.Project is { } project)
        {
            Migrate(project.Name);
        }

        // An earlier file would come into force again if it outlived this one.
        _earlier.Delete(decision.Ask.Id);
        File.Delete(PathOf(decision.Ask.Id));
        ForgetShown(decision.Ask.Id);
    }

    private FileStream Lock()
    {
        Directory.CreateDirectory(place.Folder);
        return OwnerBook.AcquireLock(place.Folder);
    }

    private string PathOf(string id) => Path.Combine(place.Folder, $"{id}.json");

    private string MarkOf(string id) => Path.Combine(place.Folder, $"{id}.shown");

    /// <summary>A decision as its own file has it, and whether that file has an earlier format.</summary>
    private sealed record StoredDecision(Decision Decision, bool IsEarlier);
}
