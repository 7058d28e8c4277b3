using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Sites;

/// <summary>
/// Tells the server how a node's projects stand, for their analysts. The list of projects only says where to look, so losing it loses no
/// decision and no count. Thread-safe.
/// </summary>
internal sealed class ProjectReports(string state, string node, TimeProvider clock)
{
    /// <summary>File times can be this coarse, so a younger file may change again and keep its time.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "projects", $"{node}.json");

    /// <summary>The standing of each listed project, with the times of the files that it was read from.</summary>
    private readonly Dictionary<ListedProject, (FileTimes Times, ProjectStanding Standing)> _read = [];

    private ListedProject[]? _listed;

    /// <summary>The newest projects that have a request. Files are read again only if they have changed.</summary>
    public ProjectStanding[] All
    {
        get
        {
            using var scope = _gate.EnterScope();
            return [.. Listed.Select(StandingOf).OfType<ProjectStanding>()];
        }
    }

    private ListedProject[] Listed => _listed ??= Attempt(() => JsonLines.ReadWhole(_path, ListedJson.Default.ListedProjectArray)) ?? [];

    public ProjectStanding? Of(string id) => Array.Find(All, standing => standing.Id == id);

    /// <summary>Notes the disclosure log beside which a project's request lies.</summary>
    public void Add(string id, string book)
    {
        using var scope = _gate.EnterScope();
        var project = new ListedProject(id, Path.GetFullPath(book));
        if (Listed.Contains(project))
        {
            return;
        }

        ListedProject[] listed = [.. Listed.Where(other => other.Id != id).Append(project).TakeLast(NodeReports.MaxProjects)];
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        JsonLines.Replace(_path, JsonSerializer.SerializeToUtf8Bytes(listed, ListedJson.Default.ListedProjectArray), isShared: true);
        _listed = listed;
        _read.Clear();
    }

    private static T? Attempt<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The project's next job meets the same fault, and reports it.
            return null;
        }
    }

    private ProjectStanding? StandingOf(ListedProject project)
    {
        var place = ConsentPlace.Beside(project.Book);
        var now = clock.GetUtcNow();
        var times = new FileTimes(
            Directory.GetLastWriteTimeUtc(place.Folder),
            File.GetLastWriteTimeUtc(project.Book),
            now.UtcDateTime.Date
        );
        if (_read.TryGetValue(project, out var known) && known.Times == times)
        {
            return known.Standing;
        }

        var standing = Attempt(() => ToWire(OwnedProject.Find(place, project.Id), now));
        var settled = now.UtcDateTime - Settled;
        if (standing is not null && times.Requests < settled && times.Log < settled)
        {
            _read[project] = (times, standing);
        }

        return standing;
    }

    private static ProjectState StateOf(OwnedProject project, DateTimeOffset now) =>
        project.Decision.State switch
        {
            _ when project.Scope.HasEndedAt(now) => ProjectState.Expired,
            _ when project.IsEnded => ProjectState.Expired,
            RequestState.Approved => ProjectState.Approved,
            RequestState.Denied => ProjectState.Denied,
            RequestState.Replaced or RequestState.Withdrawn when project.Record.HasReplaced(project.Id) => ProjectState.Replaced,
            _ => ProjectState.Pending,
        };

    private static ProjectStanding? ToWire(OwnedProject? project, DateTimeOffset now)
    {
        if (project is null)
        {
            return null;
        }

        var standing = new ProjectStanding { Id = project.Id, State = StateOf(project, now) };
        if (standing.State != ProjectState.Expired && project.Governing() is { IsApproved: true } governing)
        {
            var scope = project.ScopeUnder(governing);
            var remaining = scope with { Limits = scope.Limits.After(governing.ReadUse()) };
            standing.Scope = remaining.ToJson();
        }

        return NodeReports.Checked(standing);
    }

    private sealed record FileTimes(DateTime Requests, DateTime Log, DateTime Today);
}

/// <summary>The ID of a project's request, and the path of its dataset's disclosure log.</summary>
internal sealed record ListedProject(string Id, string Book);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(ListedProject[]))]
internal sealed partial class ListedJson : JsonSerializerContext;
