using System.Text.Json;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// The approvals of findings on which each job of a node relies, in a file for each run. A finding is asked about once, but its approval
/// must hold for every answer. The file outlives the node's process and the job's end, because a job can be resumed. Thread-safe.
/// </summary>
/// <param name="state">The state folder.</param>
/// <param name="node">The node's name.</param>
internal sealed class UsedGrants(string state, string node)
{
    private readonly Lock _gate = new();
    private readonly string _folder = Path.Combine(state, "used-approvals", node);

    /// <summary>Durably notes that a job relies on the approval under an ask's ID.</summary>
    public void Add(AskingJob job, ConsentPlace place, string id)
    {
        using var scope = _gate.EnterScope();
        var used = new UsedGrant(place.Name, place.Folder, id);
        var earlier = Read(job);
        if (earlier.Contains(used))
        {
            return;
        }

        UsedGrant[] all = [.. earlier, used];
        Directory.CreateDirectory(_folder);
        JsonLines.Replace(PathOf(job), JsonSerializer.SerializeToUtf8Bytes(all, ConsentJson.Default.UsedGrantArray), isShared: true);
    }

    /// <summary>The asks on whose approval the job relies, and whose owner has taken it back.</summary>
    public IEnumerable<Section> Revoked(AskingJob job)
    {
        foreach (var used in Read(job))
        {
            var place = new ConsentPlace(used.Place, used.Folder);
            if (Gate.LastDecision(place, used.Request) is { IsRevoked: true } decision)
            {
                yield return new Section(place, decision.Ask) { IsAwaited = false };
            }
        }
    }

    private UsedGrant[] Read(AskingJob job) => JsonLines.ReadWhole(PathOf(job), ConsentJson.Default.UsedGrantArray) ?? [];

    private string PathOf(AskingJob job) => Path.Combine(_folder, $"{job.Run}.json");
}

/// <summary>An approval on which a job relies.</summary>
/// <param name="Place">The name of its <see cref="ConsentPlace"/>.</param>
/// <param name="Folder">The folder of that place.</param>
/// <param name="Request">The ID of its ask.</param>
internal sealed record UsedGrant(string Place, string Folder, string Request);
