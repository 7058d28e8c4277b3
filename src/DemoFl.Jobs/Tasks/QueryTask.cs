using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>A task of a few rounds whose result is tables rather than a model.</summary>
internal abstract class QueryTask : JobTask
{
    /// <summary>Few attempts: a retry helps after a lost leader, but not after an owner's refusal.</summary>
    protected const int Attempts = 3;

    /// <summary>The task's page in the manual.</summary>
    public virtual string Guide => "guides/statistics.md";

    public override IReadOnlyList<string> SharedKeys => ["schema", "min-rows"];

    /// <summary>Keys that a job must set.</summary>
    public virtual IReadOnlyList<string> RequiredKeys => ["schema"];

    /// <summary>Whether later rounds build on sums over the same parties. If so, <c>k-min</c> defaults to <c>parties</c>.</summary>
    public virtual bool NeedsEveryParty => true;

    /// <summary>The error for keys that contradict each other, or null. Keys with invalid values are absent.</summary>
    public virtual string? Objection(JobValues values) => null;

    /// <summary>Reads the result from the last checkpoint of a run that succeeded.</summary>
    public abstract TaskResult Result(string checkpoint);

    /// <summary>One handler for each of the task's declarations, made for its level.</summary>
    protected IEnumerable<PartyHandler> HandlersByLevel(Func<ProtectionLevel?, PartyDataset, IPartySubject> create) =>
        Declarations.OfTask(Name).Select(declared => new PartyHandler(Name, declared.Subject, dataset => create(declared.Level, dataset)));
}
