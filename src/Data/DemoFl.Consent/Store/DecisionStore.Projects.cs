using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Consent.Migration;
using DemoFl.Storage;

namespace DemoFl.Consent;

// The records of projects, each in a file beside the decisions on its versions. A project has one once its owner has acted on it.
internal sealed partial class DecisionStore
{
    /// <summary>The newest runs of a version's proposals that are remembered.</summary>
    private const int MaxProposals = 100;

    /// <summary>The record of a project's name, also before any of its versions is filed.</summary>
    public ProjectRecord ProjectNamed(string name)
    {
        if (ReadProject(name) is { } stored)
        {
            return stored;
        }

        // Another process may convert the versions meanwhile. It writes the record first.
        var converted = Converted(name, EarlierVersionsOf(name));
        return ReadProject(name) ?? converted;
    }

    /// <summary>The ID in a project's stored record, or null. It reads one file, so a waiting job can poll it.</summary>
    public string? CurrentVersionOf(string name) => ReadProject(name)?.Current;

    /// <summary>Changes the owner's restrictions, if a version's request is still the one that she has read.</summary>
    public bool Narrow(Ask seen, Func<Narrowing, Narrowing> change)
    {
        using var fileLock = Lock();
        if (Find(seen.Id) is not { Project: { } project } version || version.Ask.Digest != seen.Digest)
        {
            return false;
        }

        Migrate(project.Name);
        WriteProject(project with { Narrowing = change(project.Narrowing) });
        return true;
    }

    /// <summary>Ends a project. Its record comes first, because that ends every approval.</summary>
    public void End(string name)
    {
        using var fileLock = Lock();
        Migrate(name);
        WriteProject(ProjectNamed(name).Ended());
        foreach (var version in Readable.Where(decision => decision.Project?.Name == name).ToList())
        {
            Write(version.Ask.Id, version with { State = RequestState.Ended, Note = null });
        }
    }

    /// <summary>Notes the run of a proposal. One that is new lets a replaced or ended version be put to the owner again.</summary>
    public void NoteProposal(string id, string run)
    {
        if (Noted(Find(id)) is not null)
        {
            Update(id, Noted);
        }

        Decision? Noted(Decision? version)
        {
            if (version is null || version.Proposals?.Contains(run) == true)
            {
                return null;
            }

            string[] runs = [.. version.Proposals ?? [], run];
            return version with
            {
                State = version.IsClosed ? RequestState.Withdrawn : version.State,
                Proposals = [.. runs.TakeLast(MaxProposals)],
            };
        }
    }

    /// <summary>Stores a version in today's format. Until then, each look at it reads all decisions of the place.</summary>
    public void Upgrade(string id)
    {
        if (Read(id) is { IsEarlier: true, Decision: var version } && ProjectNameOf(version) is { } name)
        {
            using var fileLock = Lock();
            Migrate(name);
        }
    }

    private static string? ProjectNameOf(Decision decision) =>
        decision.Ask.Kind == AskKind.Project ? ProjectTerms.Find(decision.Ask.Terms)?.Name : null;

    private Decision WithProject(StoredDecision stored)
    {
        if (ProjectNameOf(stored.Decision) is not { } name)
        {
            return stored.Decision;
        }

        var project = stored.IsEarlier ? ProjectNamed(name) : ReadProject(name) ?? ProjectRecord.Empty(name);
        return project.AppliedTo(stored.Decision);
    }

    /// <summary>Writes the record of earlier versions, and then those in today's format. The caller holds the lock.</summary>
    private void Migrate(string name)
    {
        if (ReadProject(name) is not null || EarlierVersionsOf(name) is not [_, ..] versions)
        {
            return;
        }

        WriteProject(Converted(name, versions));
        foreach (var version in versions)
        {
            Write(version.Decision.Ask.Id, version.Decision);
        }
    }

    /// <summary>Any decision that cannot be read might narrow or end the project, so it is an exception.</summary>
    private List<EarlierVersion> EarlierVersionsOf(string name)
    {
        List<EarlierVersion> versions = [];
        foreach (string id in Ids)
        {
            if (Read(id) is { IsEarlier: true, Decision: var decision } && ProjectNameOf(decision) == name)
            {
                versions.Add(new EarlierVersion(decision, JsonNode.Parse(File.ReadAllBytes(PathOf(id)))!));
            }
        }

        return versions;
    }

    private ProjectRecord Converted(string name, List<EarlierVersion> versions)
    {
        try
        {
            return EarlierProjects.Convert(name, versions);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw Damaged(string.Join(" or ", versions.Select(version => PathOf(version.Decision.Ask.Id))), e);
        }
    }

    private ProjectRecord? ReadProject(string name)
    {
        string path = PathOfProject(name);
        try
        {
            if (ReadFile(path) is not { } content)
            {
                return null;
            }

            var stored = JsonNode.Parse(content) ?? throw new JsonException();
            int format = (int?)stored["format"] ?? throw new JsonException();
            return format == ProjectRecord.CurrentFormat ? stored.Deserialize(ConsentJson.Default.ProjectRecord) : throw Newer(path);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            string remedy = "restore it from a backup. Deleting it removes your narrowing, and the project is put to you again";
            throw UnreadableDecision.Marked(new InvalidDataException($"{path} is damaged; {remedy}.", e));
        }
    }

    private void WriteProject(ProjectRecord project) =>
        DurableFile.Write(
            PathOfProject(project.Name),
            file => JsonSerializer.Serialize(file, project, ConsentJson.Default.ProjectRecord),
            Private
        );

    /// <summary>Names can differ only in case, which some file systems ignore.</summary>
    private string PathOfProject(string name) => Path.Combine(place.Folder, $"{Ask.IdOf(name)}.project");
}
