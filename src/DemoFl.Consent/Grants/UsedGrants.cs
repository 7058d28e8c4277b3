using System.Text.Json;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// The grants for findings that each job of a node has used, in a file for each run. A finding is judged once, but its approval must
/// hold for every answer. The file outlives the node's process and the job's end, because a job can be resumed. Thread-safe.
/// </summary>
/// <param name="state">The state folder.</param>
/// <param name="node">The node's name.</param>
internal sealed class UsedGrants(string state, string node)
{
    private readonly Lock _gate = new();
    private readonly string _folder = Path.Combine(state, "used-approvals", node);

    /// <summary>Durably notes that a job uses the stored approval of this ask.</summary>
    public void Add(AskingJob job, ConsentPlace place, Ask approved)
    {
        using var scope = _gate.EnterScope();
        var used = new UsedGrant(place.Name, place.Folder, approved.Id, ExtentOf(approved));
        var earlier = Read(job);
        if (earlier.Contains(used))
        {
            return;
        }

        UsedGrant[] all = [.. earlier, used];
        Directory.CreateDirectory(_folder);
        JsonLines.Replace(PathOf(job), JsonSerializer.SerializeToUtf8Bytes(all, ConsentJson.Default.UsedGrantArray), isShared: true);
    }

    /// <summary>The asks whose approval the job has used, and which are no longer approved.</summary>
    public IEnumerable<Section> TakenBack(AskingJob job)
    {
        foreach (var used in Read(job))
        {
            var place = new ConsentPlace(used.Place, used.Folder);

            // Another job may have asked under the same ID about other rows. That takes nothing back.
            if (Gate.LastDecision(place, used.Request) is { State: not RequestState.Approved, Ask: var ask } && ExtentOf(ask) == used.Extent)
            {
                yield return new Section(place, ask) { IsAwaited = false };
            }
        }
    }

    private static string ExtentOf(Ask ask) => Ask.IdOf(string.Join('\n', [ask.Version, .. ask.Disclosures ?? []]));

    private UsedGrant[] Read(AskingJob job) => JsonLines.ReadWhole(PathOf(job), ConsentJson.Default.UsedGrantArray) ?? [];

    private string PathOf(AskingJob job) => Path.Combine(_folder, $"{job.Run}.json");
}

/// <summary>An approval that a job has used.</summary>
/// <param name="Place">The name of its <see cref="ConsentPlace"/>.</param>
/// <param name="Folder">The folder of that place.</param>
/// <param name="Request">The ID of its ask.</param>
/// <param name="Extent">A digest of the version of the data and of the findings that were approved.</param>
internal sealed record UsedGrant(string Place, string Folder, string Request, string Extent);
