namespace DemoFl.Relay.Audit;

/// <summary>An action of an authenticated user, or of the server itself.</summary>
/// <param name="User">The token's name.</param>
/// <param name="Action">A verb for programs, such as <c>submit</c>.</param>
/// <param name="Description">The action's object or effect, for people.</param>
internal sealed record AuditedAction(string User, string Action, string Description)
{
    /// <summary>The number of the job concerned, or null.</summary>
    public uint? Job { get; init; }

    /// <summary>The user's address and port.</summary>
    public string Peer { get; init; } = "";

    /// <summary>The gRPC method or HTTP route.</summary>
    public string Path { get; init; } = "";
}
