using DemoFl.Relay;
using DemoFl.Relay.Jobs;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>Builds three-node jobs from the setting <c>rounds</c>. If <c>file</c> is set, it must exist.</summary>
internal sealed class StubDesk : IJobDesk
{
    public IRunObserver Observe(TextWriter events) => new Lines(events);

    public void Conclude(TextWriter events, JobOutcome outcome) =>
        events.WriteLine($$"""{"event":"finished","succeeded":{{(outcome.Succeeded ? "true" : "false")}}}""");

    public Job Make(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault("file") is { } file && !File.Exists(file)
            ? throw new JobRefusedException($"{file} is missing.")
            : Rules.JobOf(Rules.Of(nodes: 3, rounds: int.Parse(settings["rounds"])));

    private sealed class Lines(TextWriter events) : IRunObserver
    {
        public void On(CoordinatorEvent happened) => events.WriteLine($$"""{"event":"{{happened.GetType().Name}}"}""");

        public void On(RoundReport report) { }
    }
}
