using System.Security.Cryptography;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Node;

/// <summary>Who a node is, whom it trusts and what it brings.</summary>
internal sealed record NodeOptions
{
    /// <summary>What <see cref="Patience"/> is where nothing else is said.</summary>
    public static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(60);

    private readonly UInt128 _start = BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16));
    private readonly Incarnation? _incarnation;

    /// <summary>The server, http (loopback) or https.</summary>
    public required Uri Server { get; init; }

    /// <summary>
    /// All servers of the run, where several hold it together; null for one alone. The node goes to whichever coordinates; <see cref="Server"/> is one of them.
    /// </summary>
    public ServerGroup? Servers { get; init; }

    /// <summary>The node's name.</summary>
    public required string Name { get; init; }

    /// <summary>The node's identity; owned by the caller.</summary>
    public required IdentityKey Key { get; init; }

    /// <summary>Which other nodes belong. Without a roster or a federation key the promises hold against a curious server only.</summary>
    public required ITrustPolicy Trust { get; init; }

    /// <summary>The training of this party's updates; owned by the caller.</summary>
    public required ITrainer Trainer { get; init; }

    /// <summary>
    /// What this party answers besides training, by the names of the subjects. Its owner allows each by naming it: what is not here is declined.
    /// </summary>
    public IReadOnlyDictionary<string, IPartySubject> Subjects { get; init; } =
        new Dictionary<string, IPartySubject>();

    /// <summary>The folder for models that the server does not get, by run, and a callback for each finished file.</summary>
    internal (string Folder, Action<string> Saved)? SealedModels { get; init; }

    /// <summary>The node's certificate, DER, where a federation key vouches for nodes; behind it those of authorities below the federation's, if there are any.</summary>
    public ReadOnlyMemory<byte> Certificate { get; init; }

    /// <summary>Gives it as it is now, where it may be renewed while the node runs. The node joins again with a new one between two rounds.</summary>
    public Func<ReadOnlyMemory<byte>>? CertificateNow { get; init; }

    /// <summary>Plaintext to a server beyond loopback, said in so many words.</summary>
    public bool Insecure { get; init; }

    /// <summary>The join token, if the server asks for one.</summary>
    public string Token { get; init; } = "";

    /// <summary>What the owner accepts.</summary>
    public NodePolicy Policy { get; init; } = new();

    /// <summary>What the owner's policy file says beyond that, or null without one.</summary>
    public OwnerRules? Owner { get; init; }

    /// <summary>The name of the dataset behind <see cref="Trainer"/> and <see cref="Subjects"/>; null if it has none.</summary>
    internal string? Dataset { get; init; }

    /// <inheritdoc cref="Standby.JobData.IsQueued"/>
    internal Func<bool>? IsQueued { get; init; }

    /// <inheritdoc cref="AnswerGate.Grant"/>
    internal IJobGrant? Grant { get; init; }

    /// <summary>The dataset's privacy budget, for every task; null for the trainer's.</summary>
    internal SpendingRule? Spending { get; init; }

    /// <summary>Chooses the dataset for each job; null if every job uses <see cref="Trainer"/> and <see cref="Subjects"/>.</summary>
    internal Standby.JobAttendance? Jobs { get; init; }

    /// <summary>The task names of <c>--allow</c>.</summary>
    internal IReadOnlyCollection<string> AllowedByName { get; init; } = [];

    /// <summary>A pool of large arrays that the parties of a process share; null for one of this node's own.</summary>
    internal Sharing.SpareVectors? Spares { get; init; }

    /// <summary>Shared by all jobs of this node.</summary>
    internal EpsilonLatch EpsilonLatch { get; init; } = new();

    /// <summary>The fixed parties of the runs in which the node has answered.</summary>
    internal PartySetStore PartySets { get; init; } = new();

    /// <summary>The dataset's record of earlier jobs' sites, as this connection's job sees it; null if the job is not compared.</summary>
    internal SiteRecord? Sites { get; init; }

    /// <summary>Where everything that leaves this node is written down; null for nowhere. Owned by the caller, and this node's alone.</summary>
    public OwnerRecord? Record { get; init; }

    /// <summary>What this node keeps, as a leader, of other owners' books; in memory alone where nobody gave it a file. Owned by the caller.</summary>
    public OtherBooks Books { get; init; } = new();

    /// <summary>Opens what carries envelopes between nodes where that is not the server's relay: from then on this node can be reached.</summary>
    public Func<ICourier>? OpenCourier { get; init; }

    /// <summary>Gives a model by its hash where this process has it already, or null: what it has is not fetched again.</summary>
    public Func<Hash256, ReadOnlyMemory<float>?>? KnownModel { get; init; }

    /// <summary>Whether this node may be elected as a leader.</summary>
    public bool CanLead { get; init; } = true;

    /// <summary>False for a node that only leads. It is never a party, and counts towards neither the job's parties nor k_min.</summary>
    public bool HasData { get; init; } = true;

    /// <summary>Whether the node stands in elections: it can lead, and its owner has not declined.</summary>
    internal bool Leads => CanLead && Owner?.Policy.Leads != false;

    /// <summary>
    /// Identifies one start of this node; random by default. Of all nodes with the same value only one can lead, and a job waits until
    /// there are as many different values as it has leaders.
    /// </summary>
    public Incarnation Incarnation
    {
        // A copy of these options with another key is another node.
        get => _incarnation ?? new(_start ^ BitConverter.ToUInt128(Key.Id.Span));
        init => _incarnation = value;
    }

    /// <summary>All other nodes, where leaders are elected by their votes; without a server they are known beforehand.</summary>
    public IReadOnlyList<NodeId> Peers { get; init; } = [];

    /// <summary>How long to keep trying to reach a server that does not answer; of several, any that coordinates.</summary>
    public TimeSpan Patience { get; init; } = DefaultPatience;

    /// <summary>Likewise for one that stopped and said that it comes back: its machine may be replaced meanwhile.</summary>
    public TimeSpan AbsencePatience { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>Whether the node waits for its server without a limit.</summary>
    internal bool KeepsTrying => Patience == TimeSpan.MaxValue;

    /// <summary>A list of so many parties, 64 KiB, is fetched, once for all nodes that share connections, and not told to each.</summary>
    internal uint FetchesPartiesFrom { get; init; } = 2048;

    /// <summary>Beyond this, a round trip costs less than the risk of spending the update on a dead connection or leader.</summary>
    internal TimeSpan LongTraining { get; init; } = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="TrainingPlan.IsRepeatable"/>
    internal bool IsRepeatable { get; init; }

    /// <inheritdoc cref="Learning.DitherSource"/>
    internal Learning.DitherSource Dither { get; init; }

    /// <summary>What is wrong with these options, one line each.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = new List<string>();
        if (!NodeName.IsValid(Name))
        {
            errors.Add($"--name '{Name}' is not valid; use {NodeName.Rule}.");
        }

        foreach (var server in Servers?.Addresses ?? [Server])
        {
            if (server.Scheme is not ("http" or "https"))
            {
                errors.Add($"--server {server} must be an http:// or https:// address.");
            }
            else if (server.Scheme == "http" && !server.IsLoopback && !Insecure)
            {
                errors.Add($"--server {server} is plaintext beyond this machine. Use https://, or say --insecure.");
            }
        }

        return errors;
    }
}
