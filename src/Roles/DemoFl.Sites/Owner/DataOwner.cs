using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>The owner's policy and state folder. The files that it opens belong to this process until it is disposed.</summary>
/// <param name="policy">Null without a policy file.</param>
/// <param name="keys">The folder of the keys.</param>
/// <param name="state">The state folder; null for that of the keys.</param>
/// <param name="records">Whether nodes keep a node log.</param>
internal sealed class DataOwner(OwnerPolicy? policy, string keys, string? state = null, bool records = true) : IDisposable
{
    private readonly Stack<IDisposable> _open = [];
    private readonly Dictionary<string, OwnerFolder> _folders = [];
    private readonly Dictionary<string, RoundBudget> _counts = [];

    /// <summary>Held while the policy is replaced, and while a job takes its version of the policy and of the datasets.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The policy for the next job; null without a policy file.</summary>
    public OwnerPolicy? Policy { get; set; } = policy;

    /// <summary>The file from which the policy is reloaded; null for none.</summary>
    public string? PolicyFile { get; init; }

    /// <summary>That file's time of writing, taken before it was first read.</summary>
    public DateTime? PolicyWritten { get; init; }

    public string Keys => keys;

    /// <summary>The folder for everything that a node writes, except its key and a disclosure log beside writable data.</summary>
    public string State => state ?? keys;

    /// <summary>Tells the owner of new requests; null for nobody. Disposed with this object.</summary>
    public RequestNotifier? Notifier { get; init; }

    /// <summary>The datasets' disclosure logs, by name; empty if the node keeps none.</summary>
    public Dictionary<string, DatasetLog> Logs { get; init; } = [];

    /// <summary>The lifetime privacy budget of each dataset.</summary>
    public PrivacyBudget Budget => Policy?.Budget ?? PrivacyBudget.Usual;

    /// <summary>Whether the policy lets the server see updates.</summary>
    public bool AllowsPlain => Policy?.Layouts?.Any(l => !Delivery.Of(l).HasLeaders) ?? false;

    /// <inheritdoc cref="OwnerPolicy.Applied"/>
    public NodePolicy Applied(NodePolicy floors) => Policy?.Applied(floors) ?? floors;

    /// <summary>The tasks that the policy allows besides training.</summary>
    public IReadOnlyList<string> Subjects => Policy?.Subjects ?? [];

    /// <inheritdoc cref="OwnerPolicy.LevelOf"/>
    public ProtectionLevel? LevelOf(string? dataset) => Policy?.LevelOf(dataset);

    /// <summary>The folder of the newest signed roster.</summary>
    public string Rosters => InState(Identity.RosterStore.FolderName);

    /// <summary>The node logs that are open now.</summary>
    public OwnerRecord[] OpenRecords() => [.. _open.OfType<OwnerRecord>()];

    /// <summary>An empty file that exists once the node has joined a private job.</summary>
    public string PrivateJobsMark => Path.Combine(State, "has-private-jobs");

    public string ModelsOf(string node) => Path.Combine(State, "models", node);

    /// <summary>The disclosure log of a trainer's data. No node name contains '+'.</summary>
    public string TrainerBookOf(string node, string dataset) =>
        InState(dataset == DataSettings.Unnamed ? $"{node}.trainer.book" : $"{node}+{dataset}.trainer.book");

    /// <summary>The file of the runs in which a node's trainers have trained.</summary>
    public string TrainedRunsOf(string node) => InState($"{node}.trained-runs");

    /// <exception cref="CliException">The policy has a limit that could not be enforced on these datasets.</exception>
    public static void RequireFit(OwnerPolicy? policy, DataSettings data)
    {
        if (data.HasTrainer && (policy?.Columns is not null || policy?.DataShare is not null))
        {
            throw new CliException(
                $"The policy sets {(policy.Columns is null ? "data-share" : "columns")}, and with --trainer the trainer holds the data. "
                    + "Leave it out, and have the trainer enforce it."
            );
        }

        if (policy?.Levels?.Keys.FirstOrDefault(name => name != DataSettings.Unnamed && !data.Specs.ContainsKey(name)) is { } unknown)
        {
            throw new CliException(
                $"The policy sets a level for '{unknown}', which is no dataset of this node. Correct or remove the name."
            );
        }
    }

    /// <summary>Opens a node's count of rounds, its node log, and its record of other owners' disclosure logs.</summary>
    /// <exception cref="CliException">Another process has the node's folder, or nothing can be written there.</exception>
    public (OwnerRules? Rules, OwnerRecord? Record, OtherBooks Books) Open(string name)
    {
        InState(Path.Combine(OwnerFolder.Root, name));
        InState(DisclosureLogPlace.FolderName);
        try
        {
            var rules = RulesOf(name);
            if (!records && rules?.Budget is null)
            {
                return (rules, null, new OtherBooks());
            }

            var record = records ? Opened(OwnerRecord.Open(FolderOf(name), name)) : null;
            var books = Opened(OtherBooks.Open(FolderOf(name)));
            return (rules, record, books);
        }
        catch (RecordException e)
        {
            throw new CliException(TextTable.Printable(e.Message), Refusals.CodeOf(e), e);
        }
    }

    /// <summary>The present policy, with a node's count of rounds if the policy needs it.</summary>
    /// <exception cref="RecordException">The count cannot be read.</exception>
    public OwnerRules? RulesOf(string name) =>
        Policy switch
        {
            null => null,
            { CountsRounds: false } => new OwnerRules(Policy),
            _ => new OwnerRules(Policy, _counts.GetValueOrDefault(name) ?? (_counts[name] = new RoundBudget(FolderOf(name)))),
        };

    public void Dispose()
    {
        Notifier?.Dispose();
        while (_open.TryPop(out var opened))
        {
            opened.Dispose();
        }
    }

    private OwnerFolder FolderOf(string name) =>
        _folders.GetValueOrDefault(name) ?? (_folders[name] = Opened(OwnerFolder.Take(State, name)));

    /// <summary>Resolves a path, and keeps a newly added <c>--state</c> from resetting counts and budgets.</summary>
    private string InState(string relative)
    {
        string earlier = Path.Combine(keys, relative);
        string path = Path.Combine(State, relative);
        if (state is null)
        {
            return path;
        }

        OptionFolder.Make(state, "--state");
        if (OperatingSystem.IsWindows())
        {
            // Windows has no umask, and a folder outside a user's profile is readable by all users.
            Coordinator.Storage.PrivateFolder.Create(state);
        }

        return Path.Exists(earlier) && !Path.Exists(path)
            ? throw new CliException($"{earlier} holds earlier state of this node. Move it to {path}, or leave --state out.")
            : path;
    }

    private T Opened<T>(T opened)
        where T : IDisposable
    {
        _open.Push(opened);
        return opened;
    }
}
