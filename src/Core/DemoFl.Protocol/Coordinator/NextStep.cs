using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>A run's next step after a commit. The host supplies it, because it depends on the aggregate.</summary>
internal abstract record NextStep
{
    private NextStep() { }

    /// <summary>Opens another round.</summary>
    public sealed record Ask(Question Question) : NextStep;

    /// <summary>The run is over.</summary>
    public sealed record End(bool Succeeded, string Reason) : NextStep
    {
        /// <summary>The nodes' reasons that <see cref="Reason"/> quotes, in its order, so that hosts need not repeat them.</summary>
        internal ImmutableArray<string> QuotedRefusals { get; init; } = [];
    }
}

/// <summary>A round request without its round number and party list.</summary>
internal abstract record Question
{
    /// <summary>The parties that must all be in the sum; empty to sample from the available nodes.</summary>
    public ImmutableArray<NodeId> Exactly { get; init; } = [];

    /// <summary>Relative sampling weights. Unlisted nodes have weight 1; nodes with weight 0 are selected last.</summary>
    public ImmutableDictionary<NodeId, double> Weights { get; init; } = ImmutableDictionary<NodeId, double>.Empty;

    /// <summary>The timeout and fallback for a missing required party; null to wait indefinitely.</summary>
    public Abandonment? Without { get; init; }

    /// <summary>The limit on rounds; null if aborted rounds are simply retried.</summary>
    public Expiry? Until { get; init; }

    /// <summary>Whether a run in groups may ask this of only some of them.</summary>
    public virtual bool TakesAnyGroups { get; init; }

    /// <summary>Whether the round only measures the updates, which the next one then sends.</summary>
    internal bool Calibrates => this is TrainingQuestion { Details.Purpose: RoundPurpose.Calibration };

    /// <summary>The step to take if the round cannot be completed; null if the run cannot do without it.</summary>
    internal NextStep? Skipped => (this as TrainingQuestion)?.IfSkipped ?? (this as SubjectQuestion)?.IfSkipped;

    /// <summary>The number of parties to select from the eligible nodes.</summary>
    public abstract int PartiesOf(int eligible, CoordinatorRules rules);

    /// <summary>Builds the round request.</summary>
    /// <param name="rules">The run's rules.</param>
    /// <param name="round">The round number.</param>
    /// <param name="parties">The sampled or required parties, sorted by id.</param>
    public abstract RoundOrder Order(CoordinatorRules rules, Round round, ImmutableArray<NodeId> parties);

    /// <summary>The question again, after a round that has counted its contributors.</summary>
    internal virtual Question Counted(ContributorCount count) => this;

    /// <summary>The question again, after a round that has yielded limits or a count of contributors in place of a result.</summary>
    internal Question Repeated(ValueList<int> limits, ContributorCount? contributors)
    {
        var question = this;
        if (question is TrainingQuestion { Details.Purpose: not RoundPurpose.Evaluation } training)
        {
            question = training.Rescaled(limits);
        }

        return contributors is null ? question : question.Counted(contributors);
    }
}
