using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Output;
using DemoFl.Protocol;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;

namespace DemoFl.Tests;

/// <summary>The jobs of a server without a queue.</summary>
internal sealed partial class HostedFederation
{
    /// <summary>The guarantee in the last job's report.</summary>
    public JobGuarantee? Guarantee { get; private set; }

    /// <summary>Starts or resumes the job of a submission, in the folder of its number.</summary>
    /// <returns>The run's id; null if the job did not succeed.</returns>
    public async Task<RunId?> RunJobAsync(uint number, Job job)
    {
        string folder = Folder[$"{number}"];
        var settings = _serverSettings with { Folder = folder, Resume = Directory.Exists(folder) };
        var (opened, progress) = Server.OpenFolder(settings, job);
        using var files = opened;
        job = job with { Rules = job.Rules with { Run = files.Run } };
        var report = new ReportFile(folder, job.Settings, TimeProvider.System);
        var events = report.And(new EventLines(TextWriter.Null));
        using var run = new LiveRun(settings, job, new JournaledRun(files, job), progress, events, _listener!, TimeProvider.System);
        Current.Run = run;
        var (succeeded, _) = await report.UntilEndAsync(run.RunAsync(Stopping), files);
        Guarantee = RunReport.Read(Path.Combine(folder, RunReport.FileName))?.Guarantee;
        Current.Run = null;
        return succeeded ? files.Run : null;
    }

    public void Suspend() => Current.Run?.Stop(Timeouts.Hang);

    /// <summary>Makes the server announce the jobs of a new queue. The test still runs them itself.</summary>
    public JobStore OpenQueue(string name)
    {
        var store = JobStore.Open(Folder[name]);
        Current.Jobs = new JobsView(store, rounds: _ => null);
        Current.Run = null;
        return store;
    }
}
