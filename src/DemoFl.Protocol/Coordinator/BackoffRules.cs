namespace DemoFl.Protocol;

/// <summary>Rules for the pause between an aborted round and the next one.</summary>
/// <param name="KindOf">Classifies the reason for which a party declined a round. Must be a pure function.</param>
/// <param name="WaitsForOutages">
/// Whether aborts by an <see cref="DeclineKind.Outage"/> are exempt from <see cref="CoordinatorRules.MaxConsecutiveAborts"/>, in a run
/// without differential privacy, and whether rounds wait for the end of a reported outage. The host must then limit the wait.
/// </param>
public sealed record BackoffRules(Func<string, DeclineKind> KindOf, bool WaitsForOutages)
{
    /// <summary>The consecutive aborts that counted before the host suspended the run. Waiting must not raise the limit.</summary>
    public int EarlierAborts { get; init; }
}

/// <summary>The prospect that a party which declined a round takes part in a later one.</summary>
public enum DeclineKind
{
    /// <summary>Its owner's policy or its data rules the round out, so waiting does not help.</summary>
    Refusal,

    /// <summary>Its trainer failed, for a reason that may or may not last.</summary>
    Failure,

    /// <summary>Its trainer or its disk is unavailable for now.</summary>
    Outage,
}
