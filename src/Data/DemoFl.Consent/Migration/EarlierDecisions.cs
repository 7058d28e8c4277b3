using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Consent.Migration;

/// <summary>
/// Reads the three formats of releases 1 to 8, and that of release 9. A decision is converted in memory, and its files are deleted once it
/// has been written in today's format, so a crash at any step leaves one of the two whole.
/// </summary>
/// <param name="folder">The folder of a <see cref="ConsentPlace"/>.</param>
internal sealed class EarlierDecisions(string folder)
{
    /// <summary>The format of release 9. Earlier files name none.</summary>
    public const int Format = 2;

    /// <summary>The note of the denial with which an owner ended a project.</summary>
    private const string EndNote = "The project is ended.";

    private static readonly string[] CohortStates = ["denied", "approved", "pending"];

    private static readonly string[] SideFiles = ["json", "note", "withdrawn", "shown", .. CohortStates];

    /// <summary>The cohorts, and the approvals of ended jobs, which lay in folders of their own.</summary>
    public IEnumerable<string> Ids
    {
        get
        {
            var cohorts = CohortStates.SelectMany(state => FilesIn(Cohorts, state));
            return cohorts.Concat(FilesIn(EndedJobs, "json")).Select(path => Path.GetFileNameWithoutExtension(path));
        }
    }

    private string Cohorts => Path.ChangeExtension(folder, ".cohorts");

    private string EndedJobs => Path.Combine(folder, "ended");

    /// <summary>One of the <see cref="Ids"/>, or null.</summary>
    public Decision? Find(string id)
    {
        string ended = PathOf(EndedJobs, id, "json");
        return File.Exists(ended) ? ReadJob(JsonNode.Parse(File.ReadAllBytes(ended))!, RequestState.Lapsed, ended) : FindCohort(id);
    }

    /// <summary>Converts a file of <see cref="Format"/>. Its narrowing of a project is left to <see cref="EarlierProjects"/>.</summary>
    /// <exception cref="JsonException">It is damaged.</exception>
    public static Decision Convert(JsonNode stored) => stored.Deserialize(ConsentJson.Default.Decision)!;

    /// <summary>Converts a file <c>ID.json</c> of the place's own folder that names no format.</summary>
    /// <exception cref="JsonException">It is damaged.</exception>
    public Decision Convert(JsonNode stored, string id)
    {
        if (stored["run"] is not null)
        {
            var job = ReadJob(stored, StateByMark(folder, id) ?? RequestState.Pending, PathOf(folder, id, "json"));
            return WithSideFiles(job, folder);
        }

        var nested = new JsonObject { ["ask"] = stored.DeepClone() };
        foreach (string key in (string[])["state", "time", "passedAt"])
        {
            nested[key] = stored[key]?.DeepClone();
        }

        return WithSideFiles(nested.Deserialize(ConsentJson.Default.Decision)!, folder);
    }

    public void Delete(string id)
    {
        var beside = SideFiles.Except(["json", "shown"]).Select(extension => PathOf(folder, id, extension));
        var ofCohort = SideFiles.Select(extension => PathOf(Cohorts, id, extension));
        foreach (string path in beside.Concat(ofCohort).Append(PathOf(EndedJobs, id, "json")).Where(File.Exists))
        {
            File.Delete(path);
        }
    }

    private static Decision ReadJob(JsonNode stored, RequestState state, string path) =>
        new(Ask.OfJob(stored.Deserialize(JobRequestJson.Default.JobRequest)!), state, File.GetLastWriteTimeUtc(path));

    private static Decision WithSideFiles(Decision decision, string folder)
    {
        string id = decision.Ask.Id;
        if (decision.State == RequestState.Pending && File.Exists(PathOf(folder, id, "withdrawn")))
        {
            return decision with { State = RequestState.Withdrawn };
        }

        if (decision.State != RequestState.Denied || !File.Exists(PathOf(folder, id, "note")))
        {
            return decision;
        }

        string note = File.ReadAllText(PathOf(folder, id, "note"));
        bool isEnded = decision.Ask.Kind == AskKind.Project && note == EndNote;
        return isEnded ? decision with { State = RequestState.Ended } : decision with { Note = note };
    }

    private static RequestState? StateByMark(string folder, string id)
    {
        string? mark = Array.Find(CohortStates, state => File.Exists(PathOf(folder, id, state)));
        return mark is null ? null : Enum.Parse<RequestState>(mark, ignoreCase: true);
    }

    private static string[] FilesIn(string folder, string extension) =>
        Directory.Exists(folder) ? Directory.GetFiles(folder, $"*.{extension}") : [];

    private static string PathOf(string folder, string id, string extension) => Path.Combine(folder, $"{id}.{extension}");

    private Decision? FindCohort(string id)
    {
        if (StateByMark(Cohorts, id) is not { } state)
        {
            return null;
        }

        string path = PathOf(Cohorts, id, $"{state}".ToLowerInvariant());
        var cohort = Ask.OfCohort(File.ReadAllText(path));
        return WithSideFiles(new Decision(Rated(cohort), state, File.GetLastWriteTimeUtc(path)), Cohorts);
    }

    private Ask Rated(Ask cohort)
    {
        try
        {
            var rated = JsonSerializer.Deserialize(File.ReadAllBytes(PathOf(Cohorts, cohort.Id, "json")), ConsentJson.Default.Ask);
            return rated?.Terms == cohort.Terms ? rated : cohort;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException or UnauthorizedAccessException)
        {
            // The decision does not depend on the rating, and must stay revocable.
            return cohort;
        }
    }
}
