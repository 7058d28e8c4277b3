using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Applies a <see cref="JobComparison"/> to one turn of a job: it reads the other jobs, and warns this one.</summary>
internal sealed class RelatedJobs(JobEntry entry, Job job, JobStore store, IJobDesk desk, CurrentRun current, IRunObserver next)
    : IRunObserver
{
    private readonly JobComparison? _comparison = ComparisonOf(entry, job, store, desk);

    /// <summary>The sites of a job without a model. All of them are in each of its sums.</summary>
    private string[]? _asked;

    /// <summary>Completes when the job's record has the exposed sites, from which their nodes hear of it.</summary>
    public Task Recorded { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the job to run, with the warnings that its earlier turns have missed.</summary>
    public Job Begin()
    {
        var missed = _comparison?.ReviewEarlierTurns() ?? [];
        foreach (var exposure in missed)
        {
            Recorded = RecordAsync(Recorded, exposure.Sites);
        }

        Diagnostic[] diagnostics = [.. job.Description.Diagnostics, .. missed.Select(exposure => exposure.Warning)];
        return job with { Description = job.Description with { Diagnostics = diagnostics } };
    }

    public void On(CoordinatorEvent happened)
    {
        next.On(happened);
        if (_comparison is null || happened is not CoordinatorEvent.RoundStarted { Spec: var order } || current.Run is not { } run)
        {
            return;
        }

        string[] named = [.. order.Participants.Select(party => run.Contacts.GetValueOrDefault(party, $"{party}"))];
        _asked = entry.HasModel ? null : named;
    }

    public void On(RoundReport report)
    {
        next.On(report);
        if (_comparison is null || (_asked ?? report.Sites?.TookPart) is not { } sites || current.Run is not { } run)
        {
            return;
        }

        foreach (var exposure in _comparison.Review(sites, run.Contacts.Values))
        {
            Recorded = RecordAsync(Recorded, exposure.Sites);
            TellWithoutPresence(run, exposure.Sites);
            run.Loop.Report(new CoordinatorEvent.Warning(exposure.Warning));
        }
    }

    /// <summary>Null if the job is not compared, or has no related job. Only those jobs' folders are read.</summary>
    private static JobComparison? ComparisonOf(JobEntry entry, Job job, JobStore store, IJobDesk desk)
    {
        if (JobTrace.Of(entry, desk) is not { } ownTrace)
        {
            return null;
        }

        var own = ownTrace.AsJob(entry.Number);
        List<ComparedJob> related = [];
        foreach (var other in store.All)
        {
            if (JobTrace.Of(other, desk) is { } trace && trace.AsJob(other.Number).IsRelatedTo(own))
            {
                related.Add(WithSites(trace, other.Number) with { IsHidden = !JobAccess.MayMention(entry, other) });
            }
        }

        // Read last, because a job that is deleted meanwhile has its trace before it loses its folder.
        var deleted = store.Deleted.Traces.Select(trace => trace.Value.AsJob(trace.Key));
        related.AddRange(deleted.Where(other => other.IsRelatedTo(own)));
        if (related is [])
        {
            return null;
        }

        return new JobComparison(WithSites(ownTrace, entry.Number), related, entry.ExposedSites)
        {
            SamplesParties = job.Rules.Fraction < 1 || job.Rules.Groups > 0,
            NamedSites = job.Description.Sites,
        };

        ComparedJob WithSites(JobTrace trace, uint number) => trace.WithSitesOf(store.FolderOf(number)).AsJob(number);
    }

    /// <summary>A node that joins a single job does not stand by.</summary>
    private void TellWithoutPresence(LiveRun run, string[] sites)
    {
        string[] transient = [.. sites.Except(current.Presence.Online.Select(node => node.Name))];
        foreach (var session in run.Sessions.All.Where(session => transient.Contains(session.Credentials.Name)))
        {
            session.Send(new ServerFrame { PartyExposed = new PartyExposed { BySecondJob = true } });
        }
    }

    private async Task RecordAsync(Task earlier, string[] sites)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await store.ChangeAsync(entry.Number, known => new JobEntry(known) { ExposedSites = { sites.Except(known.ExposedSites) } });
    }
}
