using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>What an owner's policy judges of a job or a round; null where it is not known.</summary>
internal sealed record JobFacts
{
    /// <summary>The declaration of the job's main rounds, or of the round.</summary>
    public required Declaration Declaration { get; init; }

    /// <summary>The model, as the job names it, without the layer that standardises columns; null where nothing is trained.</summary>
    public string? Model { get; init; }

    /// <summary>What is asked, where nothing is trained.</summary>
    public string? Subject { get; init; }

    /// <summary>How updates reach the sum.</summary>
    public required Layout Layout { get; init; }

    /// <summary>N_l; null in the plain layout, which has none.</summary>
    public int? Leaders { get; init; }

    /// <summary>k_min.</summary>
    public int KMin { get; init; }

    /// <summary>Local epochs.</summary>
    public int? Epochs { get; init; }

    /// <summary>From a round's opening to the end of uploads.</summary>
    public TimeSpan? UploadDeadline { get; init; }

    /// <summary>Whether parties give means or variances of their columns.</summary>
    public bool Standardizes { get; init; }

    /// <summary>Whether leaders add noise to what opens.</summary>
    public bool HasNoise { get; init; }

    /// <summary>Whether the job trains without noise, and without a fixed set of parties.</summary>
    internal bool PartiesMayVary { get; init; }

    /// <summary>Whether the job trains a model's weights.</summary>
    internal bool Trains { get; init; }

    /// <summary>Whether the job only proposes a project. The policy's tasks and levels apply to the project's other jobs.</summary>
    internal bool IsProposal { get; init; }

    /// <summary>The declared protection of the aggregates.</summary>
    internal Protection Protection { get; init; }

    /// <summary>The name of the node's dataset, or null.</summary>
    internal string? Dataset { get; init; }

    /// <summary>The privacy cost of the whole job, where it is known from a job file. A node charges round by round.</summary>
    internal PrivacySpending? Cost { get; init; }

    /// <summary>The facts that follow from a declaration.</summary>
    internal static JobFacts Of(Declaration declared, Layout layout) => new()
    {
        Declaration = declared,
        Subject = declared.IsAllowedByDefault || declared == ProjectDeclaration.Proposal ? null : declared.Task,
        IsProposal = declared == ProjectDeclaration.Proposal, Layout = layout, Protection = declared.Protection,
        Standardizes = declared.Standardizes, HasNoise = declared.Protection == Protection.Dp,
        Trains = declared.TrainsWeights, Model = ModelOf(declared),
    };

    /// <summary>What a round's order says.</summary>
    public static JobFacts Of(RoundOrder order, LeaderSet? leaders)
    {
        var facts = Of(Declarations.Of(order), order.Layout) with
        {
            HasNoise = order.Noise is not null, Leaders = leaders?.Seats.Length, KMin = order.KMin, UploadDeadline = order.UploadDeadline,
            Epochs = order.Noise?.Plan?.Epochs,
        };
        return order.LocalTraining() is { } plan
            ? facts with
            {
                Model = ModelPrefixes.Remove(plan.Model), Epochs = plan.Epochs,
                Standardizes = plan.Stage != TrainingStage.Training || ModelPrefixes.HasAny(plan.Model),
            }
            : facts;
    }

    private static string? ModelOf(Declaration declared) => declared.UsesOwnTrainer ? TrainingPlan.ExternalModel : null;

    /// <summary>The refusals by a node's floors on secure aggregation, which hold beside its policy.</summary>
    internal IEnumerable<PolicyRefusal> Below(NodePolicy floors)
    {
        if (Leaders < floors.MinLeaders)
        {
            string finding = $"the federation has {Leaders} leaders, fewer than this node's floor of {floors.MinLeaders}";
            yield return new PolicyRefusal("min-leaders", $"{finding}; raise 'leaders' in the job, or lower --min-leaders");
        }

        if (Leaders is not null && KMin < floors.MinKMin)
        {
            string remedy = TwoSites.WouldAdmit(KMin, floors.MinKMin) ? TwoSites.Refusal : "raise 'k-min' in the job, or lower --min-k";
            yield return new PolicyRefusal("min-k", $"k_min is {KMin}, below this node's floor of {floors.MinKMin}; {remedy}");
        }
    }
}
