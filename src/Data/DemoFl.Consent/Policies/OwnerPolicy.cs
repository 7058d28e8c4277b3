using System.Globalization;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>
/// What a node's owner accepts, as a policy file says it; null accepts anything. Immutable and pure: the same facts get the same answer.
/// </summary>
internal sealed record OwnerPolicy
{
    /// <summary>Ends a model that stands for all that begin so.</summary>
    public const char AnyEnding = '*';

    /// <summary>Servers by name, or by the SHA-256 of their key (64 hex digits). A name alone proves nothing unless a roster lists it.</summary>
    public IReadOnlyList<string>? Servers { get; init; }

    /// <summary>Runs by id (32 hex digits).</summary>
    public IReadOnlyList<string>? Runs { get; init; }

    /// <summary>Models: exact, or with <c>*</c> at the end for all that begin so.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>What may be asked besides training, by the names of the subjects.</summary>
    public IReadOnlyList<string>? Subjects { get; init; }

    /// <summary>Layouts.</summary>
    public IReadOnlyList<Layout>? Layouts { get; init; }

    /// <summary>Nodes whose leading is accepted, by roster name or id (64 hex digits); this node itself always is.</summary>
    public IReadOnlyList<string>? Leaders { get; init; }

    /// <summary>The smallest N_l.</summary>
    public int? MinLeaders { get; init; }

    /// <summary>The smallest k_min.</summary>
    public int? MinKMin { get; init; }

    /// <summary>The most local epochs.</summary>
    public int? MaxEpochs { get; init; }

    /// <summary>The shortest upload deadline.</summary>
    public TimeSpan? MinUploadDeadline { get; init; }

    /// <summary>The most rounds, over all runs.</summary>
    public long? MaxRounds { get; init; }

    /// <summary>The most rounds in a day (UTC), over all runs.</summary>
    public long? MaxRoundsADay { get; init; }

    /// <summary>Whether rounds are accepted in which parties give means and variances of their columns, in secure sums.</summary>
    public bool Standardize { get; init; } = true;

    /// <summary>The lifetime privacy budget. If set, jobs of any task are refused unless they have noise.</summary>
    public double? MaxEpsilon { get; init; }

    /// <summary>The chance that it tells more.</summary>
    public double? MaxDelta { get; init; }

    /// <summary>The columns of a table that may be read, the label's among them.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The share of the training examples that may be used, above 0 and up to 1: the same ones as long as the data stay the same.</summary>
    public double? DataShare { get; init; }

    /// <summary>Whether rounds have to be counted.</summary>
    public bool CountsRounds => MaxRounds is not null || MaxRoundsADay is not null;

    /// <summary>Whether jobs may train a model's weights. Without that, they can still evaluate one.</summary>
    internal bool Trains { get; init; } = true;

    /// <summary>Whether the node is willing to lead.</summary>
    internal bool Leads { get; init; } = true;

    /// <summary>Whether training without noise must have <c>on-party-lost: wait</c>.</summary>
    internal bool FixedParties { get; init; }

    /// <summary>Whether sums over two sites are accepted, where the policy or the node's options have the usual floor of three.</summary>
    internal bool AllowsTwoSites { get; init; }

    /// <summary><see cref="MinKMin"/> as that consent leaves it; 0 for none.</summary>
    internal int LowestKMin => AllowsTwoSites ? TwoSites.Lowered(MinKMin ?? 0) : MinKMin ?? 0;

    /// <summary>Whether the site's own figures may be released; null to ask the owner each time.</summary>
    internal bool? BySite { get; init; }

    /// <summary>Whether study plans may be brought before the owner.</summary>
    internal bool Plans { get; init; } = true;

    /// <summary>Whether projects may be brought before the owner.</summary>
    internal bool Projects { get; init; } = true;

    /// <summary>The most days from today to the end of a project.</summary>
    internal int? MaxProjectDays { get; init; }

    /// <summary>The weakest accepted level by dataset name; the empty name stands for all other datasets.</summary>
    internal IReadOnlyDictionary<string, ProtectionLevel>? Levels { get; init; }

    /// <summary>The lifetime privacy budget of each dataset.</summary>
    internal PrivacyBudget Budget => new(MaxEpsilon ?? PrivacyBudget.Usual.Epsilon, MaxDelta ?? PrivacyBudget.Usual.Delta);

    /// <summary>The level that the owner names for a dataset, or null.</summary>
    internal ProtectionLevel? LevelOf(string? dataset) =>
        Levels is not null && (Levels.TryGetValue(dataset ?? "", out var level) || Levels.TryGetValue("", out level)) ? level : null;

    /// <summary>The floors of a node's options under this policy.</summary>
    internal NodePolicy Applied(NodePolicy floors) => AllowsTwoSites ? floors with { MinKMin = TwoSites.Lowered(floors.MinKMin) } : floors;

    /// <summary>What is wrong with a job or a round, setting by setting.</summary>
    public IEnumerable<PolicyRefusal> Refuses(JobFacts job) => RefusesTerms(job).Concat(job.IsProposal ? [] : RefusesProtection(job));

    /// <summary>The refusals by all settings but the level and the privacy budget.</summary>
    internal IEnumerable<PolicyRefusal> RefusesTerms(JobFacts job)
    {
        if (job.Protection == Protection.Approved && !Plans)
        {
            yield return new PolicyRefusal("plans", "the job is a study plan, and the policy accepts none");
        }

        // The tasks of a plan's questions are compared with the subjects when the node reads the plan.
        if (job.Subject is { } subject && job.Protection != Protection.Approved && Subjects is not null && !Subjects.Contains(subject))
        {
            yield return new PolicyRefusal("subjects", $"the task is {subject}, accepted are {string.Join(", ", Subjects)}");
        }

        if (job.Trains && !Trains)
        {
            yield return new PolicyRefusal("training", "the job trains a model, and the policy accepts no training");
        }

        if (Models is not null && job.Model is not null && !Models.Any(m => Covers(m, job.Model)))
        {
            yield return new PolicyRefusal("models", $"the model is {job.Model}, accepted are {string.Join(", ", Models)}");
        }

        if (Layouts is not null && !Layouts.Contains(job.Layout))
        {
            yield return new PolicyRefusal("layouts", $"the layout is {Name(job.Layout)}, accepted are {string.Join(", ", Layouts.Select(Name))}");
        }

        if (job.Leaders < MinLeaders)
        {
            yield return new PolicyRefusal("min-leaders", $"there are {job.Leaders} leaders, accepted are {MinLeaders} or more");
        }

        if (Delivery.Of(job.Layout).HasLeaders && job.KMin < LowestKMin)
        {
            yield return TwoSites.WouldAdmit(job.KMin, LowestKMin)
                ? new PolicyRefusal("min-k", $"k-min is 2, and {TwoSites.Refusal}") { Advice = TwoSites.Remedy }
                : new PolicyRefusal("min-k", $"k-min is {job.KMin}, accepted is {LowestKMin} or more");
        }

        if (FixedParties && job.PartiesMayVary)
        {
            yield return new PolicyRefusal("fixed-parties", "the job's parties may change, so a difference of sums could reveal an update")
            {
                Advice = "set on-party-lost to wait without a fraction, or set an epsilon",
            };
        }

        if (job.Epochs > MaxEpochs)
        {
            yield return new PolicyRefusal("max-epochs", $"a round trains {job.Epochs} epochs, accepted are {MaxEpochs} or fewer");
        }

        if (job.UploadDeadline < MinUploadDeadline)
        {
            yield return new PolicyRefusal("min-upload-deadline", $"the upload deadline is {Seconds(job.UploadDeadline)}, accepted are {Seconds(MinUploadDeadline)} or more");
        }

        if (DataShare < 1 && Declarations.OfTask(job.Subject ?? "").Any(declared => declared.ReadsEveryRow))
        {
            yield return new PolicyRefusal("data-share", "trees train on every row; give the node a table of only the rows that may be used");
        }

        if (job.Standardizes && !Standardize)
        {
            yield return new PolicyRefusal("standardize", "parties give means and variances of their columns, and the policy does not accept that");
        }
    }

    private IEnumerable<PolicyRefusal> RefusesProtection(JobFacts job)
    {
        const string AskWithNoise = "set an epsilon in the job";
        if (MaxEpsilon is { } most && !job.HasNoise)
        {
            yield return new PolicyRefusal("max-epsilon", string.Create(CultureInfo.InvariantCulture, $"the job has no epsilon, and accepted are jobs whose epsilons come to {most} at most"))
            {
                Advice = AskWithNoise,
            };
        }

        if (job.Cost is { } cost && PrivacyLoss.Of(cost).EpsilonAt(Budget.Delta) is var epsilon && !Budget.Covers(epsilon))
        {
            yield return new PolicyRefusal("max-epsilon", string.Create(
                CultureInfo.InvariantCulture,
                $"the job spends an epsilon of {epsilon:G4} at a delta of {Budget.Delta}, and the lifetime budget is {Budget.Epsilon}"));
        }

        var (reason, advice) = (LevelOf(job.Dataset), job.Protection) switch
        {
            (ProtectionLevel.Dp, _) when !job.HasNoise => ("the job has no epsilon, and the dataset's level is dp", AskWithNoise),
            (null or ProtectionLevel.Strict, Protection.Audited) => (
                "the job's level is audited, and the dataset's is strict; put `level: audited` into the policy to accept that",
                "leave level out, or set an epsilon instead, or have the owner set level audited"),
            ({ } named, Protection.WithoutLevel) => (
                $"the job standardises columns without the rules of level {named.Name()}; leave level out to accept that",
                "start a new job with a schema instead of standardize"),
            _ => default((string?, string?)),
        };
        if (reason is not null)
        {
            yield return new PolicyRefusal("level", reason) { Advice = advice };
        }
    }

    /// <summary>The refusal of a server that the policy does not name.</summary>
    internal IEnumerable<PolicyRefusal> RefusesServer(string server, Hash256 serverKey)
    {
        if (Servers is not null && !Servers.Contains(server) && !Servers.Contains(serverKey.ToString()))
        {
            yield return new PolicyRefusal("servers", $"the server is '{server}' with the key {serverKey}, and the policy names neither");
        }
    }

    /// <summary>What is wrong with a server and its run.</summary>
    public IEnumerable<PolicyRefusal> Refuses(string server, Hash256 serverKey, RunId run)
    {
        foreach (var refusal in RefusesServer(server, serverKey))
        {
            yield return refusal;
        }

        if (Runs is not null && !Runs.Contains(run.ToString()))
        {
            yield return new PolicyRefusal("runs", $"the run is {run}, and the policy does not name it");
        }
    }

    /// <summary>Whose leading is not accepted.</summary>
    public PolicyRefusal? Refuses(LeaderSet leaders, NodeId self)
    {
        string[] strangers = Leaders is null
            ? []
            : [.. leaders.Seats.Select(s => s.Holder).Where(h => h != self).Select(h => h.Value.ToString()).Where(id => !Leaders.Contains(id))];
        return strangers.Length == 0 ? null : new PolicyRefusal("leaders", $"the policy does not name {string.Join(", ", strangers)}, who hold slots");
    }

    /// <summary>Whether the rounds that were accepted are used up.</summary>
    public IEnumerable<PolicyRefusal> Refuses(long total, long today)
    {
        if (total >= MaxRounds)
        {
            yield return new PolicyRefusal("max-rounds", $"{total} rounds have been taken part in, and accepted are {MaxRounds}");
        }

        if (today >= MaxRoundsADay)
        {
            yield return new PolicyRefusal("max-rounds-a-day", $"{today} rounds have been taken part in today (UTC), and accepted are {MaxRoundsADay} a day");
        }
    }

    private static bool Covers(string accepted, string model) => accepted.EndsWith(AnyEnding)
        ? model.StartsWith(accepted[..^1], StringComparison.Ordinal)
        : accepted == model;

    private static string Name(Layout layout) => Delivery.Of(layout).Name;

    private static string Seconds(TimeSpan? time) => string.Create(CultureInfo.InvariantCulture, $"{time!.Value.TotalSeconds:0.###} s");
}
