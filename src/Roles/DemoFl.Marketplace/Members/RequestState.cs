namespace DemoFl.Marketplace.Members;

/// <summary>State of a request from an owner's point of view.</summary>
internal enum RequestState
{
    /// <summary>No dataset of this owner has the requested columns.</summary>
    Waiting,

    /// <summary>Waiting for the owner's decision.</summary>
    Ready,

    /// <summary>Declined by the owner or its policy.</summary>
    Declined,

    /// <summary>The owner has consented; training has not started.</summary>
    Initiated,

    /// <summary>Training is in progress.</summary>
    InProgress,

    /// <summary>The sale has ended, or runs without this owner.</summary>
    Finished,
}
