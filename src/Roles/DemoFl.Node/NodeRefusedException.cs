namespace DemoFl.Node;

/// <summary>
/// The server and this node cannot work together, and trying again would not help: wrong key, unknown token, a job this node's owner does
/// not accept. The text says what and what to do.
/// </summary>
internal sealed class NodeRefusedException : Exception
{
    /// <inheritdoc/>
    public NodeRefusedException(string message)
        : base(message)
    {
    }

    /// <inheritdoc/>
    public NodeRefusedException(string message, Exception inner)
        : base(message, inner)
    {
    }

    /// <summary>Nobody has to change how this node was started: a certificate is out of its time, or a clock is off, and the same start works once that is mended.</summary>
    public bool Passes { get; init; }

    /// <summary>Set if this node refuses the announced job; null if the server rejects the node.</summary>
    internal Standby.Holdup? Holdup { get; init; }

    /// <summary>Whether the two have different versions of the protocol. That also ends a node that stays.</summary>
    internal bool NeedsUpgrade { get; init; }

    /// <summary>The reason for the node log, or null.</summary>
    internal string? OwnReason { get; init; }
}
