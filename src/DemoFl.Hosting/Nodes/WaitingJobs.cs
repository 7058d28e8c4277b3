using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Consent;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Wire;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// The queued jobs that wait at one node for the approval of a plan or of code. Such an approval would also cover later jobs, so the
/// request is withdrawn when the last of its jobs ends. The list is stored, because that can happen while the node is down. Thread-safe.
/// </summary>
internal sealed class WaitingJobs(string state, string node)
{
    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "waiting-jobs", $"{node}.json");

    /// <summary>Notes whether a job waits for a request.</summary>
    public void Set(JobOffer job, ApprovalPlace place, OwnerRequest request, bool waits)
    {
        using var scope = _gate.EnterScope();
        var wait = new WaitingJob($"{job.Run}", job.Brief.Number, place.Name, Path.GetFullPath(place.Approvals.Folder), request.Id);
        var all = Read();
        if (job.Brief.Number > 0 && all.Contains(wait) != waits)
        {
            Write(waits ? all.Append(wait).TakeLast(NodeReports.MaxHolds) : all.Except([wait]));
        }
    }

    /// <summary>Forgets the jobs that have ended, given by run id and job number, and withdraws the requests that no other needs.</summary>
    public void End(Func<string, uint, bool> hasEnded, Action<WaitingJob, OwnerRequest> withdrawn)
    {
        using var scope = _gate.EnterScope();
        var all = Read();
        var ended = Array.FindAll(all, wait => hasEnded(wait.Run, wait.Job));
        WaitingJob[] open = [.. all.Except(ended)];
        foreach (var wait in ended.ExceptBy(open.Select(KeyOf), KeyOf))
        {
            if (Approvals.InFolder(wait.Folder).Withdraw(wait.Request) is { } request)
            {
                withdrawn(wait, request);
            }
        }

        if (ended is not [])
        {
            Write(open);
        }

        static (string, string) KeyOf(WaitingJob wait) => (wait.Folder, wait.Request);
    }

    private WaitingJob[] Read()
    {
        try
        {
            return JsonLines.ReadWhole(_path, WaitingJobJson.Default.WaitingJobArray) ?? [];
        }
        catch (InvalidDataException)
        {
            // The jobs that still wait are noted again when the node next sees them.
            return [];
        }
    }

    private void Write(IEnumerable<WaitingJob> waits)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        JsonLines.Replace(_path, JsonSerializer.SerializeToUtf8Bytes([.. waits], WaitingJobJson.Default.WaitingJobArray), isShared: true);
    }
}

/// <summary>A job by its run id and number, with the <see cref="ApprovalPlace"/>, the folder and the ID of its request.</summary>
internal sealed record WaitingJob(string Run, uint Job, string Place, string Folder, string Request);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(WaitingJob[]))]
internal sealed partial class WaitingJobJson : JsonSerializerContext;
