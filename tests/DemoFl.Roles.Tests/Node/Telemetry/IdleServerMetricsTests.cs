using System.Globalization;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using JobState = DemoFl.V1.JobState;

namespace DemoFl.Node.Tests.Telemetry;

[Collection(nameof(AloneCollection))]
public sealed class IdleServerMetricsTests : FolderTests
{
    [Fact]
    public async Task Metrics_WithoutARun_ReportCertificateDiskAndJobs()
    {
        var now = DateTimeOffset.UtcNow;
        using var key = IdentityKey.Create();
        using var authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(30), now);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(10), now);
        var settings = RunningServer.Settings(Folder.Path, key) with { HttpPort = 0, Chain = new(certificate) };
        await using var listener = await Listener.StartAsync(settings, Folder["audit.jsonl"], _ => { }, TimeProvider.System);
        var jobs = JobStore.Open(Folder.Path);
        jobs.Take(
            new()
            {
                Number = 1,
                State = JobState.Failed,
                EndedUnixMs = now.AddMinutes(-10).ToUnixTimeMilliseconds(),
            }
        );
        jobs.Take(
            new()
            {
                Number = 2,
                State = JobState.Running,
                Waiting = "1 of 3 parties joined",
            }
        );
        jobs.Take(
            new()
            {
                Number = 3,
                State = JobState.Waiting,
                Waiting = StoredWaits.Suspended,
            }
        );
        listener.Current.Jobs = new JobsView(jobs, _ => null);

        var metrics = await ScrapeAsync(listener);
        Assert.InRange(metrics["demofl_tls_certificate_expiry_seconds"] / 86400, 9.9, 10);
        Assert.InRange(metrics["demofl_disk_available_bytes"], 1, metrics["demofl_disk_size_bytes"] - 1);
        Assert.InRange(metrics["demofl_job_failure_age_seconds"], 600, 900);
        Assert.Equal((1, 1, 1, 0), (Jobs("failed"), Jobs("stalled"), Jobs("waiting"), Jobs("running")));

        jobs.Remove(1);
        Assert.False((await ScrapeAsync(listener)).ContainsKey("demofl_job_failure_age_seconds"));

        int Jobs(string state) => (int)metrics[$"demofl_jobs{{demofl_job_state=\"{state}\"}}"];
    }

    private static async Task<Dictionary<string, double>> ScrapeAsync(Listener listener)
    {
        using var http = new HttpClient();
        string[] lines = (await http.GetStringAsync(new Uri(listener.Pages!, "metrics"))).Split('\n');
        return lines
            .Where(line => line.StartsWith("demofl_", StringComparison.Ordinal))
            .Select(line => line.Split(' '))
            .ToDictionary(parts => parts[0], parts => double.Parse(parts[1], CultureInfo.InvariantCulture));
    }
}
