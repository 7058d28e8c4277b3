namespace DemoFl.Protocol;

/// <summary>Rules for the pause between an aborted round and the next one.</summary>
/// <param name="WaitsForOutages">
/// Whether aborts by an <see cref="DeclineKind.Outage"/> are exempt from <see cref="CoordinatorRules.MaxConsecutiveAborts"/>, in a run
/// without differential privacy, and whether rounds wait for the end of a reported outage. The host must then limit the wait.
/// </param>
internal sealed record BackoffRules(bool WaitsForOutages)
{
    /// <summary>The consecutive aborts that counted before the host suspended the run. Waiting must not raise the limit.</summary>
    public int EarlierAborts { get; init; }

    /// <summary>Whether a trainer or a disk that has failed may recover. Otherwise every decline counts as a refusal.</summary>
    public bool ExpectsRecovery { get; init; } = true;

    internal DeclineKind Classify(Decline decline) => ExpectsRecovery ? decline.Kind : DeclineKind.Refusal;
}

/// <summary>The prospect that a party which declined a round takes part in a later one.</summary>
internal enum DeclineKind
{
    /// <summary>Its owner's policy or its data rules the round out, so waiting does not help.</summary>
    Refusal,

    /// <summary>Its trainer failed, for a reason that may or may not last.</summary>
    Failure,

    /// <summary>Its trainer or its disk is unavailable for now.</summary>
    Outage,
}
