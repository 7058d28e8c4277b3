using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Node;

/// <summary>
/// Carries a node's envelopes, which only their receivers can open, for as long as the node stays with one coordinator. An envelope names its receiver on the way out
/// and its sender on the way in. Thread-safe, with one reader of <see cref="Incoming"/>.
/// </summary>
internal interface ICourier : IDisposable
{
    /// <summary>What others sent; and what of this node's could not be delivered, marked as refused.</summary>
    IAsyncStreamReader<Envelope> Incoming { get; }

    /// <summary>Takes one short envelope, of at most <see cref="Wire.WireLimits.MaxLinkEnvelopeBytes"/>. Envelopes to one receiver stay in order unless one is lost.</summary>
    Task SendAsync(Envelope envelope);

    /// <summary>Carries a long run of envelopes to one receiver, in order; done when it has taken them all.</summary>
    /// <exception cref="RpcException">It cannot be reached, or takes nothing.</exception>
    Task SendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation);
}
