using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;

namespace DemoFl.Hosting;

/// <summary>Jobs as job files have them, and their events as <c>--json</c> prints them.</summary>
internal sealed class JobDesk : IJobDesk
{
    public Relay.Job Make(IReadOnlyDictionary<string, string> settings) => Make(settings, JobFactory.Make);

    public Relay.Job Make(IReadOnlyDictionary<string, string> settings, string folder) =>
        Make(settings, values => StoredJob.Make(folder, values, JobFactory.Make));

    private static Relay.Job Make(IReadOnlyDictionary<string, string> settings, Func<JobValues, Relay.Job> make)
    {
        try
        {
            return make(JobFile.Read(path: null, [.. settings.Select(s => $"{s.Key}={s.Value}")]));
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw new JobRefusedException(Refusals.Line(e), e);
        }
    }

    public IRunObserver Observe(TextWriter events) => new EventLines(events);

    public void Conclude(TextWriter events, JobOutcome outcome) =>
        new RunEnd(TaskRegistry.Of(outcome.Settings), outcome.Succeeded, outcome.Reason, outcome.Checkpoint).Conclude(new EventLines(events));
}
