namespace DemoFl.Protocol;

/// <summary>A party's statement of why it sits a round out.</summary>
/// <param name="Cause">The cause, for decisions.</param>
/// <param name="Reason">The reason, for people. It may quote names that users have chosen.</param>
internal sealed record Decline(DeclineCause Cause, string Reason)
{
    /// <summary>The statement of a node that would take the next round.</summary>
    public static readonly Decline NoKeysYet = new(DeclineCause.NoKeys, "this node has no keys with the leaders yet");

    /// <summary>The prospect that the party takes part in a later round.</summary>
    public DeclineKind Kind =>
        Cause switch
        {
            DeclineCause.TrainerUnreachable or DeclineCause.Unrecorded => DeclineKind.Outage,
            DeclineCause.TrainerFailed => DeclineKind.Failure,
            _ => DeclineKind.Refusal,
        };

    /// <summary>Whether no retry changes it, because it is neither a fault nor a missed deadline.</summary>
    public bool IsFinal =>
        Cause
            is DeclineCause.Refused
                or DeclineCause.ChangedSites
                or DeclineCause.CallFailed
                or DeclineCause.TooSmall
                or DeclineCause.NoValidationData;

    /// <summary>The input for the node's state machine.</summary>
    public NodeInput.UpdateFailed ToInput(Round round) => new(round, Reason) { Cause = Cause };

    /// <summary>The message to the coordinator.</summary>
    public NodeMessage.Declined ToMessage(Round round) => new(round, Reason) { Cause = Cause };

    internal CoordinatorEvent.Refused ToEvent(Round round, NodeId node) => new(round, node, Reason) { Cause = Cause };
}

/// <summary>The cause of a <see cref="Decline"/>. The numbers are those of <c>DropCause</c> on the wire.</summary>
internal enum DeclineCause
{
    /// <summary>Its owner's policy or its data rules the round out.</summary>
    Refused = 1,

    /// <summary>It has no keys with the leaders yet, and would take the next round.</summary>
    NoKeys = 2,

    /// <summary>It has no examples to train on.</summary>
    NoExamples = 3,

    /// <summary>Its trainer missed the deadline.</summary>
    TooSlow = 4,

    /// <summary>Its update or a metric is NaN or infinite.</summary>
    NotFinite = 5,

    /// <summary>Any other failure. With differential privacy, also every failure that depends on the data.</summary>
    Failed = 6,

    /// <summary>Its trainer raised an error or gave an invalid answer.</summary>
    TrainerFailed = 7,

    /// <summary>Its trainer cannot be reached.</summary>
    TrainerUnreachable = 8,

    /// <summary>It cannot write its logs or its count of rounds.</summary>
    Unrecorded = 9,

    /// <summary>It has no data for an evaluation round, and trains as before.</summary>
    NoValidationData = 10,

    /// <summary>Its owner has not approved the job's changed set of sites. Going on without it would only make another such set.</summary>
    ChangedSites = 20,

    /// <summary>Its site function gave no usable result. That fails the driver's call, and leaves the run open.</summary>
    CallFailed = 21,

    /// <summary>It has too few persons for a job whose sites may settle without it. Afterwards this is a refusal like any other.</summary>
    TooSmall = 240,
}
