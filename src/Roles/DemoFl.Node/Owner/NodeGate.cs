using DemoFl.Consent;

namespace DemoFl.Node.Owner;

/// <summary>Describes a node and its job to the <see cref="AnswerGate"/>, which knows neither options nor trainers.</summary>
internal static class NodeGate
{
    /// <summary>The gate of a node and its dataset. All state is in the options, so any number of instances agree.</summary>
    public static AnswerGate Of(NodeOptions options)
    {
        var spending = options.Spending ?? (options.Trainer as IAnswersSubjects)?.Spending;
        return new AnswerGate(options.Owner, options.Record, spending)
        {
            Self = new NodeId(new Hash256(options.Key.Id.Span)),
            Dataset = options.Dataset,
            Grant = options.Grant,
            StopOf = run => options.Jobs?.Controls?.HoldupOf(run)?.Told,
            Trust = options.Trust,
            Floors = options.Policy,
            IsEmbedded = options.Jobs is null,
            Latch = options.EpsilonLatch,
            HasData = options.HasData,
            Allowed = options.Subjects,
            AllowedByName = [.. options.AllowedByName, .. options.Owner?.Policy.Subjects ?? []],
        };
    }

    /// <summary>The facts that a server announces at the join.</summary>
    public static JobFacts Facts(this JobTerms job)
    {
        var declared = JobFacts.Of(job.Declaration, job.Layout);
        return declared with
        {
            Model = job.HasWeights ? ModelPrefixes.Remove(job.Model) : declared.Model,
            Leaders = job.Delivery.HasLeaders ? job.Leaders : null,
            KMin = job.KMin,
            Standardizes = job.HasWeights && job.Noise is null && ModelPrefixes.HasAny(job.Model),
            HasNoise = job.Noise is not null,
            PartiesMayVary = job is { HasWeights: true, Noise: null } and ({ HasFixedParties: false } or { HasGroups: true }),
        };
    }

    /// <summary>Why the node takes no role in a job: the gate refuses it, or the trainer cannot apply its filter. Null otherwise.</summary>
    public static PartyRefusal? AtJoin(NodeOptions options, string server, Hash256 serverKey, RunId run, JobTerms job)
    {
        bool cannotFilter = job is { HasWeights: true, Filter: not null } && options is { HasData: true, Trainer: not TableTrainer };
        var ofTrainer = cannotFilter ? new PartyRefusal(TableTrainer.CannotFilter, TableTrainer.CannotFilter) : null;
        return Of(options).AtJoin(server, serverKey, run, job.Facts()) ?? ofTrainer;
    }
}
