using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;

namespace DemoFl.Hosting;

/// <summary>Jobs as job files have them, and their events as <c>--json</c> prints them.</summary>
internal sealed class JobDesk : IJobDesk
{
    public Relay.Job Make(IReadOnlyDictionary<string, string> settings) => Refusing(settings, () => JobFactory.Make(ValuesOf(settings)));

    public Relay.Job Make(IReadOnlyDictionary<string, string> settings, string folder) => ((IJobDesk)this).Read(settings).Make(folder);

    ParsedJob IJobDesk.Read(IReadOnlyDictionary<string, string> settings) => Parse(settings, ValuesOf);

    ParsedJob IJobDesk.ReadUpload(IReadOnlyDictionary<string, string> settings) =>
        Parse(settings, sent => SubmittedExpressions.Apply(RuleKey.RequireOwnRootData(AsWritten(sent))));

    private static ParsedJob Parse(IReadOnlyDictionary<string, string> settings, Func<IReadOnlyDictionary<string, string>, JobValues> read)
    {
        var values = Refusing(settings, () => read(settings));
        return new ParsedJob(values.Texts.ToDictionary(), ServerResources, Make);

        (string Key, string? Path)[] ServerResources() => Refusing(settings, () => values.Task.ServerResources(values).ToArray());

        Job Make(string folder) => Refusing(settings, () => StoredJob.Load(folder, values.WithInputsIn(folder), JobFactory.Make), folder);
    }

    string IJobDesk.PathOf(string setting) => Tables.HomePath.Locate(setting);

    private static JobValues ValuesOf(IReadOnlyDictionary<string, string> settings) => AsWritten(settings).WithStoredExpressions();

    private static JobValues AsWritten(IReadOnlyDictionary<string, string> settings) =>
        JobFile.Read(path: null, [.. settings.Select(s => $"{s.Key}={s.Value}")]);

    private static T Refusing<T>(IReadOnlyDictionary<string, string> settings, Func<T> make, string? folder = null)
    {
        try
        {
            return make();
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

    TreeOutline? IJobDesk.Tree(IReadOnlyDictionary<string, string> settings, string folder, int index) =>
        TaskRegistry.For(settings).TreesIn(folder) is { } trees ? TreeOutlines.Of(trees, index) : null;

    PlanRow? IJobDesk.Plan(IReadOnlyDictionary<string, string> settings)
    {
        try
        {
            var values = ValuesOf(settings);
            QuestionRow[] questions = [.. QuestionsKey.In(values).Select(question => new QuestionRow(question.Name, question.Keys))];
            return questions is [] ? null : new PlanRow(values.Task.SitesOf(values), questions);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // A job whose settings cannot be read is still listed.
            return null;
        }
    }

    ModelOrigin? IJobDesk.OriginOf(V1.JobEntry job)
    {
        try
        {
            var values = ValuesOf(job.Settings);
            return values.Delivery.HasLeaders ? values.Task.OriginOf(values, job) : null;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // A job whose settings cannot be read must not fail the others.
            return null;
        }
    }

    public IRunObserver Observe(TextWriter events) => new EventLines(events) { IsJobLog = true };

    IRunObserver IJobDesk.Observe(TextWriter events, Func<Protocol.NodeId, string> nameOf) =>
        new EventLines(events) { IsJobLog = true, NameOf = nameOf };

    public void Conclude(TextWriter events, JobOutcome outcome) =>
        new RunEnd(TaskRegistry.For(outcome.Settings), outcome.Succeeded, outcome.Reason, outcome.Checkpoint).Conclude(
            new EventLines(events) { IsJobLog = true }
        );
}
