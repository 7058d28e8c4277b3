using DemoFl.Coordinator;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning.Direct;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Sharing;

namespace DemoFl.Hosting.Simulations;

/// <summary>A local run without the protocol: no server, nodes, keys or masks. Its folder, events and models are those of a run.</summary>
/// <param name="values">The job, with the defaults of its start file.</param>
/// <param name="options">The run's options. The parties' trainers must be listening.</param>
/// <param name="events">Takes the events.</param>
internal sealed class Simulation(JobValues values, RunOptions options, EventLines events)
{
    private static readonly NextStep.End Interrupted = new(false, "interrupted");

    private readonly LocalIdentities _identities = new(values, options.Folder) { Parties = options.Parties };
    private readonly SimulationOptions _own = options.Simulation!;

    /// <summary>Runs until the job is done or interrupted, and returns the exit code.</summary>
    /// <exception cref="CliException">A party cannot do the job, or the folder cannot be used.</exception>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        RunPlace.MakePrivate(options.Folder);
        LocalPlan.RequireReport(options);
        bool isRepeatable = RepeatableRun.Decide(values, options);
        var job = StoredJob.Make(options.Folder, values, JobFactory.MakeForSimulation);
        Directory.CreateDirectory(_identities.KeyFolder);
        LocalPlan.InheritDraws(values, _identities);
        var list = new PartyList(values, _identities);
        using var sources = new PartySources(values, list, _identities, _own);

        var (opened, progress) = Open(job);
        using var folder = opened;
        job = Completed(job, folder.Run, isRepeatable);
        var announced = AnnouncedJob.FromWire(JobAnnouncement.Of(job, withBrief: false, withSettings: false)) with { Run = folder.Run };
        var terms = new SimulationTerms(announced, folder.Run, isRepeatable, _identities.IsAudited);
        var spares = new SpareVectors();
        var parties = new SimulatedParties(list, sources, terms, spares);
        var report = new ReportFile(options.Folder, job.Settings, CommandContext.Current.Clock);
        NextStep.End end;
        try
        {
            bool namesParties = job.Rules.Fraction < 1 || _own.Dropout > 0;
            await using var run = new SimulatedRun(job, folder, progress, parties, report.And(events, job), namesParties);
            parties.OnSeenRows = () => WarnOfSeenRows(job, run);
            end = await PlayAsync(
                job,
                progress,
                new RoundDriver(job.Rules, parties, run, spares) { Dropout = _own.Dropout },
                run,
                cancellation
            );
        }
        catch (Exception e)
        {
            report.End(succeeded: false, e.Message, folder);
            if (e is IOException failure)
            {
                throw RunHost.CannotContinue(options.Folder, failure);
            }

            throw;
        }

        report.End(end.Succeeded, end.Reason, folder);
        return new RunEnd(values.Task, end.Succeeded, end.Reason, folder.NewestCheckpoint)
        {
            IsInterrupted = ReferenceEquals(end, Interrupted),
            Best = folder.Best is { Path: { } path, Round: { } round } ? (path, round) : null,
        }.Conclude(events);
    }

    private static async Task<NextStep.End> PlayAsync(
        Job job,
        RunProgress progress,
        RoundDriver driver,
        SimulatedRun run,
        CancellationToken cancellation
    )
    {
        foreach (var diagnostic in job.Description.Diagnostics)
        {
            run.On(new CoordinatorEvent.Warning(diagnostic));
        }

        NextStep.End end;
        try
        {
            end = await driver.RunAsync(job.Definition.NextAfter(progress), progress.LastRound, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            end = Interrupted;
        }

        await run.FinishAsync(end);
        return end;
    }

    /// <summary>The job as the server of a local run holds it. The parties' trainers already have its code.</summary>
    private static Job Completed(Job job, RunId run, bool isRepeatable) =>
        job.ForLocalRun() with
        {
            Rules = job.Rules with { Run = run, OnPartyLost = null, Training = job.Rules.Training with { IsRepeatable = isRepeatable } },
            Description = job.Description with { HasFixedMembers = true, Code = null, Runtime = "" },
            Start = default,
        };

    private (RunFolder Folder, RunProgress Progress) Open(Job job)
    {
        var retention = new Retention { OlderCheckpoints = options.OlderCheckpoints };
        if (options.Resume)
        {
            try
            {
                return RunFolder.Open(options.Folder, job, resumes: true, retention);
            }
            catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
            {
                throw RunHost.CannotResume(options.Folder, e);
            }
        }

        var begun = RunFolder.Open(options.Folder, job, resumes: false, retention);
        SimulationCheck.Mark(options.Folder, _own);
        JobRecord.Write(options.Folder, values);
        return begun;
    }

    /// <exception cref="CliException">The server's own evaluation would use those rows.</exception>
    private void WarnOfSeenRows(Job job, SimulatedRun run)
    {
        if (LocalPlan.SharesTestTableWith(values, options.Parties) && job is { HeldOut: not null, Description.StartHash: not null })
        {
            throw new CliException($"The run failed: {RunParties.SeenTestRows.Reason}.", ExitCode.Failed);
        }

        run.On(new CoordinatorEvent.Warning(PartyNotices.SeenRows()));
    }
}
