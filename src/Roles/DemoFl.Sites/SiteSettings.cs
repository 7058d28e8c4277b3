using DemoFl.Identity;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites;

/// <summary>The options of a node process that decide what its parties do with their owner's data. Its host adds the connections.</summary>
/// <param name="Name">The node's name, or the stem of the names if there are several parties.</param>
/// <param name="Owner">The policy and folders; owned by the caller.</param>
/// <param name="Data">The datasets.</param>
/// <param name="Trust">Authenticates other nodes.</param>
internal abstract record SiteSettings(string Name, DataOwner Owner, DataSettings Data, ITrustPolicy Trust)
{
    /// <summary>The number of parties. They share the connections, and only the first can lead.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The least protection that the options demand of secure aggregation, before the policy applies.</summary>
    public NodePolicy Floors { get; init; } = new();

    /// <summary>The tasks that the options allow by name, besides those of the policy.</summary>
    public IReadOnlyList<string> Allowed { get; init; } = [];

    public int MinRows { get; init; } = SmallestCount.Usual;

    /// <summary>Whether answers enter a disclosure log. False if one person owns all parties' data.</summary>
    public bool KeepsBook { get; init; } = true;

    /// <summary>Whether the parties wait for the next job when one has ended.</summary>
    public bool Stays { get; init; }

    /// <summary>Whether each job waits for the owner's approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The owner's standing grant for training and evaluation. It waives no finding.</summary>
    public bool TrainsUnasked { get; init; }

    /// <summary>Whether training and evaluation need a grant. Starting a node that does not stay is consent to one job.</summary>
    public bool AsksBeforeTraining => Stays && KeepsBook && !TrainsUnasked;

    /// <summary>Whether the parties save the final model of each job.</summary>
    public bool KeepsModels { get; init; }

    /// <summary>Makes a C# party's functions for a job without code, from the job's table, which is null without a schema.</summary>
    public Func<TableValue?, ISiteFunctions>? OwnFunctions { get; init; }

    /// <summary>The marks of the <see cref="OwnFunctions"/>.</summary>
    public IReadOnlyList<MarkedFunction>? OwnMarks { get; init; }

    /// <summary>
    /// Set if the node's user owns the job, so that site functions need no approval. It receives the lines of their output and faults.
    /// </summary>
    public Action<string>? Rehearsal { get; init; }

    /// <summary>Times the wait for a server or a trainer; the system's if null.</summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>Receives the line with which a party that stays ends a job; null for <see cref="Tell"/>.</summary>
    public Action<string>? RunEnded { get; init; }

    /// <summary>Called with the party's name and the file.</summary>
    public Action<string, string> ModelSaved { get; init; } = (_, _) => { };

    /// <summary>The floors under the present policy.</summary>
    public NodePolicy FloorsNow => Owner.Applied(Floors) with { AllowPlain = Floors.AllowPlain || Owner.AllowsPlain };

    /// <summary>Null if one person owns all parties' data.</summary>
    public ConsentNotices? Notices
    {
        get
        {
            if (!KeepsBook)
            {
                return null;
            }

            return new ConsentNotices(Owner, NameOf(0), Allowed) { ApprovesJobs = RequiresApproval };
        }
    }

    /// <summary>The owner's pause and left jobs. Null if the node runs one job and has no owner of its own, as in a local run.</summary>
    public abstract NodeControls? Controls { get; }

    public abstract string NameOf(int party);

    /// <summary>Whether a place of decisions with this name concerns this process. Other nodes may share the state folder.</summary>
    public abstract bool Owns(string place);

    /// <summary>Writes a message that may quote the server.</summary>
    public abstract void Tell(string message);
}
