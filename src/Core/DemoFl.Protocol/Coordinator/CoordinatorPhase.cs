namespace DemoFl.Protocol;

/// <summary>Where a coordinator stands between its rounds.</summary>
internal enum CoordinatorPhase
{
    /// <summary>Waits for enough nodes.</summary>
    Gathering,

    /// <summary>Waits for recommendations.</summary>
    Electing,

    /// <summary>Nodes agree keys with the leaders.</summary>
    Keying,

    /// <summary>A round is open.</summary>
    InRound,

    /// <summary>Between two rounds, because the operator said so.</summary>
    Held,

    /// <summary>Between two rounds, because the next one needs a party that is not there.</summary>
    Awaiting,

    /// <summary>The run is over.</summary>
    Finished,

    /// <summary>Between two rounds, because the last one was aborted.</summary>
    BackingOff,

    /// <summary>Between two rounds, for a limited time, because parties of the last one may return. The next can do without them.</summary>
    Regrouping,

    /// <summary>Between two rounds of a job of site functions, until its driver makes the next call.</summary>
    AwaitingCall,
}
