using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>The owner's side of a node without data. It has nothing to approve or keep.</summary>
internal sealed class SpareJobs(SiteSettings host) : IJobOwner
{
    public static ITrainer Trainer { get; } = new NoTrainer();

    public IReadOnlyList<string> ListedDatasets => [];

    public bool HasNamedDatasets => false;

    public bool ApprovesJobs => false;

    public bool KeepsModels => false;

    public OwnerPolicy? Policy => host.Owner.Policy;

    public JobData Open(JobOffer offer)
    {
        using var samePolicy = host.Owner.Gate.EnterScope();
        var handlers = new Dictionary<string, IPartySubject>();
        var rules = host.Owner.RulesOf(host.Name);
        return new JobData(rules, host.FloorsNow, Trainer, handlers, Spending: () => null, HasChanged: () => false);
    }

    public void RequireApproval(JobOffer offer) { }

    public void Close(Func<string, uint, bool> hasEnded) { }

    public void KeepModel(JobOffer offer, Blob checkpoint) { }

    public void Tell(string message) => host.Tell(message);

    private sealed class NoTrainer : ITrainer
    {
        public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

        public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
            throw new NoAnswerException("this node has no data");
    }
}
