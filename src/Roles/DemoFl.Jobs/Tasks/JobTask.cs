using DemoFl.Analytics.Plans;
using DemoFl.Coordinator.Definitions;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>
/// A kind of computation: its job keys and rules, both sides of its rounds, its declaration and its result. Hosts ask it for properties,
/// and never which task it is. Stateless.
/// </summary>
internal abstract class JobTask
{
    /// <summary>The value of the job key <c>task</c>.</summary>
    public abstract string Name { get; }

    /// <summary>Whether a round's metrics describe the model that was complete when the round began.</summary>
    public virtual bool EvaluatesBeforeRound => false;

    /// <summary>The keys that this task introduces. Other tasks accept them only at their defaults, unless they share them.</summary>
    public abstract IReadOnlyList<KeyGroup> Groups { get; }

    /// <summary>The names of those keys.</summary>
    public IEnumerable<string> Keys => Groups.SelectMany(group => group.Settings).Select(setting => setting.Key);

    /// <summary>Keys of other tasks that apply to this one, too.</summary>
    public virtual IReadOnlyList<string> SharedKeys => [CohortKeys.Where];

    /// <summary>Shared keys that enter the canonical text only through the hash of the first state.</summary>
    public virtual IReadOnlyList<string> KeysInState => [];

    /// <summary>Further values of the key <c>layout</c>, each with the aggregation mode that it uses.</summary>
    public virtual IEnumerable<(string Name, Layout Value)> Layouts => [];

    /// <summary>The party's side of each kind of round.</summary>
    public abstract IEnumerable<PartyHandler> Handlers { get; }

    /// <summary>Whether a coordinator runs its rounds. Otherwise the parties agree among themselves.</summary>
    public virtual bool HasServer => true;

    /// <summary>Whether a run ends at once when owners refuse a round that cannot do without them.</summary>
    public virtual bool EndsAtRefusal => false;

    /// <summary>Whether the result is a model. Otherwise it is tables.</summary>
    public virtual bool HasModel => true;

    /// <summary>Whether it is so short that a service runs it between two rounds of another job.</summary>
    public virtual bool RunsBetweenRounds => false;

    /// <summary>Whether a round takes little more than its round trips.</summary>
    public virtual bool HasShortRounds => false;

    /// <summary>Whether each round is a call of the author's driver, which only a service takes.</summary>
    public virtual bool IsDriven => false;

    /// <summary>Whether every party needs a table. Otherwise images or a trainer will do.</summary>
    public virtual bool NeedsTables => true;

    /// <summary>Whether later rounds build on sums over the same parties. If so, <c>k-min</c> defaults to <c>parties</c>.</summary>
    public virtual bool NeedsEveryParty => false;

    /// <summary>Whether its first round has no data, and lets a small site decline, so that <c>settle-after</c> applies.</summary>
    public virtual bool CanSettle => false;

    /// <summary>Whether the job refers to its sites by name, so that a local run keeps the names.</summary>
    public virtual bool AddressesSites => false;

    /// <summary>The tasks whose keys this one refuses without an explanation of their own.</summary>
    protected virtual IEnumerable<JobTask> Strangers => TaskRegistry.Queries;

    /// <summary>Whether it runs a job that has its name. The last such task in the registry does.</summary>
    public virtual bool Runs(JobValues values) => true;

    /// <summary>The names of the nodes that may join; empty for any.</summary>
    public virtual string[] SitesOf(JobValues values) => QueueKeys.SitesIn(values.TextOf(QueueKeys.Sites));

    /// <summary>The fewest parties whose rows are in a sum, if the task <see cref="NeedsEveryParty"/>.</summary>
    public virtual int FewestParties(JobValues values) => values.Parties;

    /// <summary>The study plan that owners approve; null if the job has none.</summary>
    /// <exception cref="FormatException">The settings do not fit the files that they name.</exception>
    public virtual StudyPlan? PlanOf(JobValues values) => null;

    /// <summary>The reason why the job cannot be simulated, as a clause that ends with what it needs; or null.</summary>
    public virtual string? NeedOfProtocol(JobValues values) =>
        HasModel ? null : $"task is {Name}, whose result depends on the nodes' disclosure checks";

    /// <summary>Whether a round can commit without some of the parties that it has selected.</summary>
    public virtual bool GoesOnWithoutSome(JobValues values) => false;

    /// <summary>Whether only the parties' own trainers know the model.</summary>
    public virtual bool NeedsTrainers(JobValues values) => false;

    /// <summary>Whether its vectors have 64 bits per value, whatever the keys <c>ring</c> and <c>compress</c> say.</summary>
    public virtual bool HasFixedWidth(JobValues values) => values.IsPrivate;

    /// <summary>The name that owners must allow for this job; null if nodes take part by default.</summary>
    public virtual string? ConsentFor(JobValues values) => Name;

    /// <summary>Whether the owner decides on this job by itself, so that the task need not be allowed by name.</summary>
    public virtual bool HasOwnApproval(PartyDataset dataset) => false;

    /// <summary>The refusal by a node whose dataset is of no use to this task, or null. It is asked before the node joins.</summary>
    public virtual DatasetRefusal? RefusalOf(PartyDataset dataset) => null;

    /// <summary>The settings that a node enforces from the announced plan. Its owner sees them in place of the server's words.</summary>
    public virtual IEnumerable<(string Key, string Text)> SettingsIn(string announcedPlan) => [];

    /// <summary>The facts by which a queue finds jobs whose results can be subtracted from this one's; null to compare none.</summary>
    public virtual ModelOrigin? OriginOf(JobValues values, V1.JobEntry job) => null;

    /// <summary>The declaration of the job's main rounds: that of its level, or else the one that new jobs use outside the levels.</summary>
    public virtual Declaration DeclarationOf(JobValues values)
    {
        var all = Declarations.OfTask(ConsentFor(values)!).ToArray();
        var ofLevel = Array.Find(all, declared => declared.Level == values.Level());
        return ofLevel ?? Array.Find(all, declared => declared.Protection == Protection.ByName) ?? all[0];
    }

    /// <summary>The privacy cost of the whole job; null without noise.</summary>
    public virtual PrivacySpending? CostOf(JobValues values) =>
        values.IsPrivate ? PrivacySpending.Gaussian(new PrivacyBudget(values.Epsilon, values.Delta).NoiseFor(1)) : null;

    /// <summary>The error for a level that contradicts the job, or that its task lacks; otherwise null.</summary>
    public virtual string? LevelObjection(JobValues values)
    {
        if (values.NamedLevel() is not { } level)
        {
            return null;
        }

        if (Lacks(level, values) is var (task, remedy))
        {
            return $"task {task} has no level {level.Name()}. {remedy}";
        }

        if (level == ProtectionLevel.Dp)
        {
            return values.IsPrivate ? null : "level is dp, and epsilon is not set. Set it, for example to 1.";
        }

        if (values.IsPrivate)
        {
            return $"epsilon is set, which means level dp, and level is {level.Name()}. Leave one of them out.";
        }

        return null;
    }

    /// <summary>The error for a key of another task, or null.</summary>
    public virtual string? KeyObjection(JobValues values)
    {
        var cohortKeys = CohortKeys.Settings.Select(setting => setting.Key);
        var foreignKeys = Strangers.SelectMany(task => task.Keys).Concat(cohortKeys).Except(Keys).Except(SharedKeys);

        // The keys code and runtime have rules of their own, which ask for trainers.
        string? key = values.FirstChanged(foreignKeys.Where(foreign => foreign is not (CodeKey.Key or RuntimeKey.Key)));
        return key is null ? null : $"{key} is set, but does not apply to task {Name}. Leave it out, or set another task.";
    }

    /// <summary>The error for keys of this task that contradict each other, or null. Keys with invalid values are absent.</summary>
    public virtual string? Objection(JobValues values) => null;

    /// <summary>The settings of each question of a plan, with its name. Any other job is one question without a name.</summary>
    public virtual IEnumerable<(string? Name, JobValues Values)> QuestionsIn(JobValues values) => [(null, values)];

    /// <summary>Valid settings that are unlikely to do what the user expects. A query's result has its own warnings.</summary>
    public virtual IEnumerable<Diagnostic> Diagnostics(JobValues values) =>
        HasModel && values.PreparesTable ? OpenQuestions.WarningsForModel(values.ReadSchema(values.Schema), values.IsPrivate) : [];

    /// <summary>The keys, apart from inputs, that make the server open a path or an address; each with its path, if it has one.</summary>
    public virtual IEnumerable<(string Key, string? Path)> ServerResources(JobValues values) => [];

    /// <summary>Builds the coordinator's side.</summary>
    /// <exception cref="FormatException">The settings do not fit the files that they name.</exception>
    public abstract Job Create(JobValues values);

    /// <summary>Checks the job against its data, and estimates a run on one machine.</summary>
    /// <param name="values">The job.</param>
    /// <param name="folder">The run folder.</param>
    /// <param name="olderCheckpoints">The checkpoints that are kept besides the newest; null for all.</param>
    public abstract IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints);

    /// <summary>The task in a few words.</summary>
    public virtual string Describe(JobValues values) => Name;

    /// <summary>Writes model files into the run folder, also for a run that stopped early, and returns the main one.</summary>
    public virtual string Export(string checkpoint, string folder) => checkpoint;

    /// <summary>Reads the tables from the last checkpoint of a run that succeeded; null if the result is a model.</summary>
    public virtual TaskResult? Result(string checkpoint) => null;

    /// <summary>Reads the trees that <see cref="Export"/> wrote, for drawing; null if the result has none.</summary>
    public virtual Trees.BoostedTrees? TreesIn(string folder) => null;

    /// <summary>Tells people where the model or the result is.</summary>
    public virtual string Location(bool succeeded, string? checkpoint) => $"Model: {checkpoint ?? "none committed"}";

    /// <summary>The name of the job's task and the levels to choose instead; null if the task has this level.</summary>
    protected (string Task, string Remedy)? Lacks(ProtectionLevel level, JobValues values)
    {
        string task = ConsentFor(values) ?? Name;
        var levels = Declarations.OfTask(task).Select(declared => declared.Level?.Name());
        string[] offered = [.. levels.OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        return offered.Contains(level.Name())
            ? null
            : (task, offered is [] ? "Leave level out." : $"Set level to {string.Join(" or ", offered)}.");
    }
}

/// <summary>The party's side of one kind of round.</summary>
/// <param name="Consent">The name that owners list in <c>--allow</c>.</param>
/// <param name="Subject">The name in round requests.</param>
/// <param name="Create">Makes a handler for one job.</param>
internal sealed record PartyHandler(string Consent, string Subject, Func<PartyDataset, IPartySubject> Create);

/// <summary>The reason for which a task cannot use a node's dataset.</summary>
/// <param name="Cause">The reason that the server is given. It never quotes data or paths.</param>
/// <param name="Text">The reason and the remedy for the owner, without a full stop.</param>
internal sealed record DatasetRefusal(string Cause, string Text);
