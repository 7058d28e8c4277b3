namespace DemoFl.Protocol;

/// <summary>The reason a channel is closed at confirmation.</summary>
/// <param name="Reason">For logs.</param>
/// <param name="Offer">The offer to restart key agreement from, which the leader seals to the party; null if there is no restart.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChannelFault(string Reason, SignedOffer? Offer);
