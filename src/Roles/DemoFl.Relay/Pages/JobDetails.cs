using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Pages;

/// <summary>Reads a job's metrics and results from its folder, so that they survive a restart. Thread-safe.</summary>
internal sealed class JobDetails
{
    public const string ResultFile = "result.json";
    private const string PageFile = "result.html";

    /// <summary>Keyed by a job's immutable record, so an entry disappears when the job changes or is deleted.</summary>
    private readonly ConditionalWeakTable<JobEntry, CachedSummary> _summaries = [];

    /// <summary>Whether a job's page is read from this file.</summary>
    public static bool IsSource(string name) => name is RunReport.FileName or ResultFile or PageFile;

    public JobSummary SummaryOf(JobsView jobs, JobEntry job)
    {
        string folder = jobs.Store.FolderOf(job.Number);
        var written = ((string[])[RunReport.FileName, ResultFile]).Max(name => File.GetLastWriteTimeUtc(Path.Combine(folder, name)));
        if (!_summaries.TryGetValue(job, out var cached) || cached.Written != written)
        {
            cached = new CachedSummary(written, Summarise(jobs, job, JobCurves.Of(ReportOf(jobs, job).Content ?? new RunReport())));
            _summaries.AddOrUpdate(job, cached);
        }

        return cached.Summary;
    }

    public static JobDetail Of(JobsView jobs, JobEntry job, Caller? caller)
    {
        string folder = jobs.Store.FolderOf(job.Number);
        var report = ReportOf(jobs, job);
        var result = ResultOf(jobs, job);
        var curves = JobCurves.Of(report.Content ?? new RunReport());
        var files = FilesOf(jobs, job);
        var page = Read(jobs, job, PageFile, Encoding.UTF8.GetString);
        var missing = files.FirstOrDefault(file => !File.Exists(Path.Combine(folder, file.Name)));
        var summary = Summarise(jobs, job, curves) with { Actions = JobOperations.OfferedTo(caller, job, jobs.Store) };
        var row = jobs.RowOf(job);
        var defaults = job.Settings.Where(setting => jobs.Desk?.IsDefault(setting.Key, setting.Value) == true);
        string[] defaultKeys = [.. defaults.Select(setting => setting.Key)];
        var plot = report.Content?.Rounds.LastOrDefault(round => round.Plot is not null)?.Plot;
        JobFileRow[] fileRows = [.. files.Select(FileRow)];
        Diagnostic[] ofResult = [.. DiagnosticJson.ListIn(result.Content).WithoutRepeats()];
        var diagnostics = ofResult.Concat(report.Content?.Diagnostics ?? []).WithoutRepeats();
        Diagnostic[] beyondPage = [.. diagnostics.Skip(page.Content is null ? 0 : ofResult.Length)];
        string? problem = report.Problem ?? result.Problem ?? page.Problem;
        if (problem is null && missing is not null)
        {
            problem = $"{missing.Name} is missing on this server.";
        }

        return new JobDetail(row, summary, job.Settings, defaultKeys, curves, plot, page.Content, fileRows, beyondPage, problem)
        {
            Sites = job.HasModel ? report.Content?.Sites : SitesOfQuery(job, folder, result.Content),
        };

        JobFileRow FileRow(JobFileInfo file) => new(file.Name, file.Size, file.Sha256, job.Inputs.Contains(file));
    }

    /// <summary>The files for download. A job that waits for a site also has its last model, since that wait can be long.</summary>
    public static IReadOnlyList<JobFileInfo> FilesOf(JobsView jobs, JobEntry job)
    {
        var files = jobs.Store.FilesOf(job);
        string folder = jobs.Store.FolderOf(job.Number);
        bool waits = job is { HasModel: true, Waiting: not "" } && !JobStore.IsOver(job);
        if (!waits || JobFolder.LastCheckpoint(folder, job.RoundsCommitted) is not { } path || !JobFolder.IsPublished(path))
        {
            return files;
        }

        return [.. files, JobFolder.Describe(folder, $"{RunFiles.Checkpoints}/{Path.GetFileName(path)}")];
    }

    /// <summary>A query that was stopped or has failed has no result, and its sites are only in its journal.</summary>
    private static ModelSites? SitesOfQuery(JobEntry job, string folder, JsonNode? result)
    {
        try
        {
            var sites = Participation.InResult(result);
            if (sites is null && JobStore.IsOver(job))
            {
                sites = Participation.In(JobFolder.ProgressIn(folder)?.LastCommit);
            }

            return sites is null ? null : new ModelSites(sites.Asked, sites.NotAsked);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // The rest of the page does not depend on them.
            return null;
        }
    }

    private static JobSummary Summarise(JobsView jobs, JobEntry job, IReadOnlyList<JobCurve> curves)
    {
        var lastValues = curves.ToDictionary(curve => curve.Name, curve => curve.Points[^1][1]);
        var plan = job.HasModel ? null : jobs.Desk?.Plan(job.Settings);
        return new JobSummary(job.Number, job.Author, job.Purpose, job.Waiting, lastValues)
        {
            Plan = plan?.WithResult(ResultOf(jobs, job).Content),
            Project = JobInput.NamedBy(job.Settings).FirstOrDefault(named => named.Input == JobInput.Project).Path,
        };
    }

    private static (JsonNode? Content, string? Problem) ResultOf(JobsView jobs, JobEntry job) =>
        Read(jobs, job, ResultFile, bytes => JsonNode.Parse(bytes));

    private static (RunReport? Content, string? Problem) ReportOf(JobsView jobs, JobEntry job) =>
        Read(jobs, job, RunReport.FileName, bytes => RunReport.Parse(bytes));

    private static (T? Content, string? Problem) Read<T>(JobsView jobs, JobEntry job, string name, Func<byte[], T?> parse)
        where T : class
    {
        string path = Path.Combine(jobs.Store.FolderOf(job.Number), name);
        string problem = $"{name} is damaged or unreadable on this server.";
        try
        {
            if (!File.Exists(path))
            {
                return (null, null);
            }

            if (jobs.Store.IsDamaged(job, name))
            {
                return (null, problem);
            }

            return (parse(File.ReadAllBytes(path)), null);
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            return (null, problem);
        }
    }

    private sealed record CachedSummary(DateTime Written, JobSummary Summary);
}
