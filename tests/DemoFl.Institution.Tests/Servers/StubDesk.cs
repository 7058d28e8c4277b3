using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>Builds three-node jobs from the setting <c>rounds</c>. If <c>file</c> is set, it must exist.</summary>
/// <param name="isEarlier">Whether it rejects <see cref="NewKey"/> in a job that another server has read.</param>
internal sealed class StubDesk(bool isEarlier = false) : IJobDesk
{
    public const string NewKey = "new";

    public Job Make(IReadOnlyDictionary<string, string> settings) =>
        isEarlier && settings.ContainsKey(NewKey) ? throw new JobRefusedException($"unknown key '{NewKey}'.") : JobOf(settings);

    ParsedJob IJobDesk.Read(IReadOnlyDictionary<string, string> settings) =>
        new(new Dictionary<string, string>(settings) { [NewKey] = "default" }, () => [], _ => JobOf(settings))
        {
            ReleasedSettings = settings,
        };

    public IRunObserver Observe(TextWriter events) => new Lines(events);

    public void Conclude(TextWriter events, JobOutcome outcome) =>
        events.WriteLine($$"""{"event":"finished","succeeded":{{(outcome.Succeeded ? "true" : "false")}}}""");

    private static Job JobOf(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault("file") is { } file && !File.Exists(file)
            ? throw new JobRefusedException($"{file} is missing.")
            : Rules.JobOf(Rules.Of(nodes: 3, rounds: int.Parse(settings["rounds"])));

    private sealed class Lines(TextWriter events) : IRunObserver
    {
        public void On(CoordinatorEvent happened) => events.WriteLine($$"""{"event":"{{happened.GetType().Name}}"}""");

        public void On(RoundReport report) { }
    }
}
