using System.Collections.Immutable;
using DemoFl.Protocol;
using Frame = DemoFl.V1.ServerFrame;

namespace DemoFl.Wire;

/// <summary>
/// Parses a round request once for all nodes of a process. Otherwise thousands of nodes would each store thousands of ids, and parsing
/// would outlast their connection timeouts. Thread-safe.
/// </summary>
internal static class RoundRequestCache
{
    private static readonly Lock Gate = new();
    private static Entry? _last;

    /// <summary>The round request and its signed bytes.</summary>
    /// <param name="opened">A frame that opens a round.</param>
    /// <param name="before">The previous party list that the node received.</param>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static (RoundOrder Order, byte[] Statement) Read(Frame opened, ImmutableArray<NodeId> before)
    {
        before = opened.Changes is { SinceLast: true } ? before : default;
        lock (Gate)
        {
            if (_last is null || _last.Before != before || !_last.Opened.Equals(opened))
            {
                RoundOrder order = opened.RoundOpened is { } spec
                    ? RoundSpecs.FromWire(spec)
                    : SubjectOrders.FromWire(opened.SubjectOpened);
                order = KnownParties.Complete(order, opened.Changes, before);
                _last = new Entry(opened.Clone(), before, order, order.Statement());
            }

            return (_last.Order, _last.Statement);
        }
    }

    private sealed record Entry(Frame Opened, ImmutableArray<NodeId> Before, RoundOrder Order, byte[] Statement);
}
