using DemoFl.Consent;
using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Node.Standby;

/// <summary>Keeps each job's version of its dataset until the job ends, also while other jobs run. For one node at a time.</summary>
internal sealed class OpenJobs(IJobOwner owner, RunMemories memories)
{
    /// <summary>Bounds the memory for jobs that wait for parties. A job that loses its version has not used it.</summary>
    private const int MaxUnbegun = 4;

    /// <summary>Least recently announced first.</summary>
    private readonly OrderedDictionary<RunId, (JobOffer Offer, JobData Data)> _jobs = [];

    /// <summary>Whether a job of a service has begun here and not ended.</summary>
    public bool HasSuspended => _jobs.Values.Any(job => job.Offer.Brief.Number > 0 && HasBegun(job.Offer.Run));

    public bool IsEmpty => _jobs.Count == 0;

    public JobData? DataOf(RunId run) => _jobs.TryGetValue(run, out var job) ? job.Data : null;

    /// <summary>Returns the node's options for a job, with its dataset.</summary>
    /// <exception cref="NodeRefusedException">The dataset is not available.</exception>
    public NodeOptions Equip(NodeOptions node, JobOffer offer)
    {
        var data = ReusableData(offer) ?? owner.Open(offer);

        // Another run under the same number has replaced the job: a server's next single job, or one restored from a backup.
        var replaced = _jobs.Values.Where(job => job.Offer.Brief.Number == offer.Brief.Number);
        Drop(replaced.Select(job => job.Offer.Run));
        Drop(_jobs.Keys.Where(run => !HasBegun(run)).SkipLast(MaxUnbegun - 1));
        _jobs[offer.Run] = (offer, data);
        node = node with { Dataset = offer.Dataset, Trainer = data.Trainer, Subjects = data.Subjects };
        node = node with { Owner = data.Rules, Policy = data.Floors, Grant = data.GrantOf?.Invoke(offer), IsQueued = data.IsQueued };
        bool isApproved = owner.ApprovesJobs || offer.Declaration.NeedsApproval || offer.Project is not "";
        return isApproved ? Confined(node, offer) : node;
    }

    /// <summary>Adds the privacy budget of an equipped job. Finding it may read the table, so the owner's consent comes first.</summary>
    /// <exception cref="NodeRefusedException">The disclosure log is not available.</exception>
    public NodeOptions WithBudget(NodeOptions node, JobOffer offer)
    {
        try
        {
            var spending = offer.Terms.Noise is null ? null : _jobs[offer.Run].Data.Spending();
            if (spending is not null)
            {
                // Refuses a log that has lost entries since the job's last turn.
                OwnerBook.IsNew(spending.Book);
            }

            return node with
            {
                Spending = spending,
            };
        }
        catch (Exception e) when (e is InvalidDataException || RecordException.IsDenial(e))
        {
            throw Unreadable(node, e);
        }
    }

    /// <summary>Adds the dataset's record of sites. It is read at every join, since other jobs may have had a turn.</summary>
    /// <exception cref="NodeRefusedException">The record is not available.</exception>
    public NodeOptions WithSites(NodeOptions node, JobOffer offer)
    {
        try
        {
            if (!SiteRecord.Covers(offer.Terms) || _jobs[offer.Run].Data.SitePlace() is not { } place)
            {
                return node;
            }

            bool demandsFixed = node.Owner is { Policy.FixedParties: true };
            var code = _jobs[offer.Run].Data.CodeSites;
            return node with { Sites = SiteRecord.Read(place, offer.Terms, node.PartySets, demandsFixed, code) };
        }
        catch (Exception e) when (e is InvalidDataException || RecordException.IsDenial(e))
        {
            throw Unreadable(node, e);
        }
    }

    /// <summary>Lets the next attempt read the dataset again, unless rounds have used this version.</summary>
    public void Discard(RunId run) => Drop(HasBegun(run) ? [] : [run]);

    /// <summary>Releases the data, protocol state and approvals of jobs that have ended.</summary>
    public async Task CloseAsync(Func<string, uint, bool> hasEnded)
    {
        var offers = _jobs.Values.Select(job => job.Offer);
        var ended = offers.Where(offer => hasEnded(offer.Run.ToString(), offer.Brief.Number)).ToArray();
        foreach (var offer in ended)
        {
            _jobs.Remove(offer.Run);
            await memories.ForgetAsync(offer.Run);
        }

        owner.Close(hasEnded);
    }

    /// <summary>An approval covers no weaker aggregation mode or protection level than announced, and no smaller coalition.</summary>
    private static NodeOptions Confined(NodeOptions node, JobOffer offer) =>
        node with
        {
            Policy = node.Policy with
            {
                AllowPlain = node.Policy.AllowPlain && !offer.Terms.Delivery.HasLeaders,
                MinLeaders = Math.Max(node.Policy.MinLeaders, offer.Terms.Leaders),
                MinKMin = Math.Max(node.Policy.MinKMin, offer.Terms.KMin),
            },
            Subjects = node.Subjects.Where(handler => !IsWeaker(Declarations.Find(handler.Key), offer.Declaration.Level)).ToDictionary(),
        };

    private static NodeRefusedException Unreadable(NodeOptions node, Exception cause)
    {
        var holdup = Holdup.OfRecords(cause) ?? Holdup.Unreadable;
        return holdup.ToException(node.Name, cause.Message.TrimEnd('.'));
    }

    private static bool IsWeaker(Declaration? round, ProtectionLevel? job) => round?.Level < job;

    /// <summary>Whether two announcements ask for the same rows, under the same approval.</summary>
    private static bool AskForSameData(JobOffer known, JobOffer offer)
    {
        bool isSameCohort = known.Dataset == offer.Dataset && known.Terms.Filter == offer.Terms.Filter;
        bool isSamePlan = known.Terms.Plan == offer.Terms.Plan;
        bool isSameProject = known.Project == offer.Project && (offer.Project is "" || known.Declaration == offer.Declaration);
        bool isSameApproval = isSameProject && known.Declaration.NeedsApproval == offer.Declaration.NeedsApproval;
        return isSameCohort && isSamePlan && isSameApproval;
    }

    /// <summary>The data that was opened for this run, if it still serves the offer; otherwise null.</summary>
    private JobData? ReusableData(JobOffer offer)
    {
        if (!_jobs.TryGetValue(offer.Run, out var known))
        {
            return null;
        }

        if (!AskForSameData(known.Offer, offer) || !known.Data.HasCodeOf(offer))
        {
            return null;
        }

        // A changed policy applies only to a job that has not begun.
        bool isStillValid = HasBegun(offer.Run) || ReferenceEquals(known.Data.Rules?.Policy, owner.Policy);
        return isStillValid ? known.Data : null;
    }

    private bool HasBegun(RunId run) => memories.HeadOf(run) is not null;

    private void Drop(IEnumerable<RunId> runs) => Array.ForEach(runs.ToArray(), run => _jobs.Remove(run));
}
