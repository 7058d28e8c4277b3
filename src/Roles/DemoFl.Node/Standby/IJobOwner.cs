using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Node.Standby;

/// <summary>The owner's side of one node's jobs: datasets, approvals and final models.</summary>
internal interface IJobOwner
{
    /// <summary>The dataset names that the server may know.</summary>
    IReadOnlyList<string> ListedDatasets { get; }

    bool HasNamedDatasets { get; }

    bool ApprovesJobs { get; }

    bool KeepsModels { get; }

    /// <summary>Whether a dataset is offered to jobs' own code.</summary>
    bool TakesCode => false;

    /// <summary>The projects that the owner has been asked about. Called every second, from any thread.</summary>
    IReadOnlyList<V1.ProjectStanding> Projects => [];

    /// <summary>The policy for the next job; null without a policy file.</summary>
    OwnerPolicy? Policy { get; }

    /// <summary>Makes a job's trainer and handlers, which read the dataset when they first need it.</summary>
    /// <exception cref="NodeRefusedException">There is no such dataset.</exception>
    JobData Open(JobOffer offer);

    /// <exception cref="NodeRefusedException">The job needs an approval and has none.</exception>
    /// <exception cref="UnreadTableException">The owner's request depends on the dataset, which must be read first.</exception>
    void RequireApproval(JobOffer offer);

    /// <summary>The wait that replaces a refusal, if the job has just left a request and waits for owners; otherwise null.</summary>
    NodeRefusedException? TakeWait(JobOffer offer) => null;

    /// <summary>
    /// Ends the code, the requests and the approvals of the jobs that have ended, given by run id and job number. Called from any thread,
    /// also while another job runs.
    /// </summary>
    void Close(Func<string, uint, bool> hasEnded);

    /// <summary>Removes, in due time, the stored state of the jobs that the server no longer has. Called from any thread.</summary>
    void RemoveState(Func<uint, bool> isGone) { }

    /// <summary>Stores a job's last checkpoint as a model. A failure is reported, not thrown.</summary>
    void KeepModel(JobOffer offer, Blob checkpoint);

    /// <summary>Reports a change of the node's state.</summary>
    void Tell(string message);

    /// <summary>Tells the owner that a job has ended.</summary>
    void TellOfEnd(string message) => Tell(message);
}

/// <summary>One job's version of a dataset and of the policy.</summary>
/// <param name="Rules">The owner's policy when the job was opened; null without a policy file.</param>
/// <param name="Floors">The limits of the command line, as that policy widens them.</param>
/// <param name="Trainer">Trains on it.</param>
/// <param name="Subjects">The handlers of the other allowed tasks.</param>
/// <param name="Spending">Finds its privacy budget; that may fail like a read.</param>
/// <param name="HasChanged">Whether its files have changed since this version was opened.</param>
internal sealed record JobData(
    OwnerRules? Rules,
    NodePolicy Floors,
    ITrainer Trainer,
    IReadOnlyDictionary<string, IPartySubject> Subjects,
    Func<SpendingRule?> Spending,
    Func<bool> HasChanged
)
{
    /// <summary>Whether its trainer is still the one for a later announcement's code, or for its lack of code.</summary>
    public Func<JobOffer, bool> HasCodeOf { get; init; } = _ => true;

    /// <summary>Finds the place of the dataset's <see cref="SiteRecord"/>; null for none. That may fail like a read.</summary>
    public Func<OwnerTableSource?> SitePlace { get; init; } = () => null;

    /// <summary>The rules for the sites of code that is handed a table; null for other jobs.</summary>
    public Owner.CodeSites? CodeSites { get; init; }

    /// <summary>Whether a round would have to wait for the site's scheduler. The node then leaves the run; null if it has none.</summary>
    public Func<bool>? IsQueued { get; init; }

    /// <summary>The owner's decisions on the job as it is announced now; null if it needs none.</summary>
    public Func<JobOffer, IJobGrant>? GrantOf { get; init; }
}
