using DemoFl.Learning;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>A kind of computation: its job keys, both sides of its rounds, and its result. Stateless.</summary>
internal abstract class JobTask
{
    /// <summary>The value of the job key <c>task</c>.</summary>
    public abstract string Name { get; }

    /// <summary>The keys that this task introduces. Other tasks accept them only at their defaults, unless they share them.</summary>
    public abstract IReadOnlyList<JobSetting> Settings { get; }

    /// <summary>Keys of other tasks that apply to this one, too.</summary>
    public virtual IReadOnlyList<string> SharedKeys => [];

    /// <summary>The party's side of each kind of round.</summary>
    public abstract IEnumerable<PartyHandler> Handlers { get; }

    /// <summary>The name that owners must allow for this job; null if nodes take part by default.</summary>
    public virtual string? ConsentFor(JobValues values) => Name;

    /// <summary>Builds the coordinator's side.</summary>
    /// <exception cref="FormatException">The settings do not fit the files that they name.</exception>
    public abstract Job Create(JobValues values);

    /// <summary>Writes model files into the run folder, also for a run that stopped early, and returns the main one.</summary>
    public virtual string Export(string checkpoint, string folder) => checkpoint;
}

/// <summary>The party's side of one kind of round.</summary>
/// <param name="Consent">The name that owners list in <c>--allow</c>.</param>
/// <param name="Subject">The name in round requests.</param>
/// <param name="Create">Makes a handler for one job.</param>
internal sealed record PartyHandler(string Consent, string Subject, Func<PartyDataset, IPartySubject> Create);
