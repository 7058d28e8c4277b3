using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Trees;

namespace DemoFl.Hosting;

/// <summary>Jobs as job files have them, and their events as <c>--json</c> prints them.</summary>
internal sealed class JobDesk : IJobDesk
{
    public Relay.Job Make(IReadOnlyDictionary<string, string> settings) => Read(settings, JobFactory.Make);

    public Relay.Job Make(IReadOnlyDictionary<string, string> settings, string folder) =>
        Read(settings, values => StoredJob.Load(folder, values.WithInputsIn(folder), JobFactory.Make), folder);

    IReadOnlyDictionary<string, string> IJobDesk.Complete(IReadOnlyDictionary<string, string> settings) =>
        Read(settings, values => values.Texts);

    string IJobDesk.PathOf(string setting) => Tables.HomePath.Expand(setting);

    IReadOnlyList<(string Key, string? Path)> IJobDesk.ServerResources(IReadOnlyDictionary<string, string> settings) =>
        Read(settings, values => ServerResources(values).ToArray());

    private static IEnumerable<(string, string?)> ServerResources(JobValues values)
    {
        // Only a built-in model is evaluated on the server.
        if (values is { Task: TrainingTask, Model: not Protocol.TrainingPlan.ExternalModel } && values.Data.Split(':')[0] != "generated")
        {
            yield return ("data", Datasets.PlaceOf(values.Data));
        }

        if (values.Strategy is not null)
        {
            yield return ("strategy", null);
        }
    }

    private static T Read<T>(IReadOnlyDictionary<string, string> settings, Func<JobValues, T> make, string? folder = null)
    {
        try
        {
            return make(JobFile.Read(path: null, [.. settings.Select(s => $"{s.Key}={s.Value}")]));
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // Name the author's files, not the server's copies.
            string line = Refusals.Line(e);
            foreach (var (input, path) in folder is null ? [] : JobInput.NamedBy(settings))
            {
                line = line.Replace(Path.Combine(folder!, input.Name), TextTable.Printable(path), StringComparison.Ordinal);
            }

            throw new JobRefusedException(line, e);
        }
    }

    bool IJobDesk.IsDefault(string key, string value) => JobSettings.All.Any(s => s.Key == key && s.Default == value);

    TreeOutline? IJobDesk.Tree(string folder, int index) => TreeOutlines.Of(TreesFile.Read(Path.Combine(folder, TreesFile.Json)), index);

    public IRunObserver Observe(TextWriter events) => new EventLines(events);

    public void Conclude(TextWriter events, JobOutcome outcome) =>
        new RunEnd(TaskRegistry.Of(outcome.Settings), outcome.Succeeded, outcome.Reason, outcome.Checkpoint).Conclude(
            new EventLines(events)
        );
}
