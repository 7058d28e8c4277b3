namespace DemoFl.Protocol;

/// <summary>Who a node is and what its owner accepts; <paramref name="Memory"/> is what its process knows of the run from earlier connections.</summary>
internal sealed record NodeSettings(
    RunId Run, NodeId Self, Incarnation Incarnation, bool CanLead, NodePolicy Policy, NodeMemory Memory = default)
{
    private static readonly PartyRefusal NoData = new("this node has no data", "it has no data");

    /// <summary>False for a node that only leads. It declines if a server selects it as a party.</summary>
    public bool HasData { get; init; } = true;

    /// <summary>Whether the job was announced with <see cref="CoordinatorRules.FixesParties"/>.</summary>
    public bool HasFixedParties { get; init; }

    /// <summary>Whether it was announced with <see cref="PartyLossPolicy.Groups"/>, so that those parties may be several groups.</summary>
    public bool HasGroups { get; init; }

    /// <summary>The digest from this run's <see cref="NodeEffect.StoreParties"/>, also of an earlier process; or null.</summary>
    public Hash256? StoredParties { get; init; }

    /// <summary>The dataset's record, which then also keeps the run's fixed parties; null if this job is not compared.</summary>
    internal ISiteRecord? Sites { get; init; }

    /// <summary>The training code of the job that the node joined.</summary>
    internal CodeBinding Code { get; init; } = new(Terms: null);

    /// <inheritdoc cref="ChannelBook{TKeys}.NonceOf"/>
    public Func<NodeId, Round, Nonce?> StandingNonceOf { get; init; } = (_, _) => null;

    /// <summary>What the host has against a round, by what it knows of its subject, or null. Asked once for every round.</summary>
    public Func<RoundOrder, string?>? Judge { get; init; }

    /// <summary>Why a round with these leaders breaks the terms of the job that the node joined, or null.</summary>
    public Func<RoundOrder, LeaderSet?, string?>? JobRule { get; init; }

    /// <summary>Why this node is no party of a round with these leaders, or null. It may still lead.</summary>
    public Func<RoundOrder, LeaderSet?, PartyRefusal?>? PartyRule { get; init; }

    internal string? Objection(RoundOrder order, LeaderSet? leaders) =>
        JobRule?.Invoke(order, leaders)
        ?? Judge?.Invoke(order)
        ?? (order is RoundSpec training ? Policy.Objection(training, leaders) : Policy.Objection(order, leaders));

    internal PartyRefusal? Refusal(RoundOrder order, LeaderSet? leaders) => !HasData ? NoData
        : (order is RoundSpec training ? Policy.PartyRule?.Invoke(training, leaders) : null) ?? PartyRule?.Invoke(order, leaders)
            ?? Code.Refusal(order);
}
