using DemoFl.Node;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output;

/// <summary>What happens to nodes, as JSON objects, one a line.</summary>
internal sealed class NodeEventLines(EventLines lines, bool withText = false) : INodeObserver
{
    public void On(string node, NodeEvent happened)
    {
        NodeLine line = happened switch
        {
            // Programs count these events as a job's rounds, and round 0 is none.
            NodeEvent.RoundJoined { Round.Value: 0 } => new NodeLine.Calibrating(node, Round: 0),
            NodeEvent.RoundEnded { Round.Value: 0, AbortReason: null } => new NodeLine.Calibrated(node, Round: 0, Aborted: null),
            NodeEvent.SlotTaken m => new NodeLine.SlotTaken(node, m.Term.Value, m.Slot.Index),
            NodeEvent.KeysEstablished m => new NodeLine.KeysEstablished(node, m.Term.Value),
            NodeEvent.RoundJoined m => new NodeLine.RoundJoined(node, m.Round.Value),
            NodeEvent.Declined m => new NodeLine.Declined(node, m.Round.Value, m.Reason),
            NodeEvent.LeaderReplaced m => new NodeLine.LeaderReplaced(node, m.Round.Value, m.Term.Value, m.Slot.Index),
            NodeEvent.Resealed m => new NodeLine.Resealed(node, m.Round.Value, m.Term.Value),
            NodeEvent.RoundEnded m => new NodeLine.RoundEnded(node, m.Round.Value, m.AbortReason),
            NodeEvent.Suspended m => new NodeLine.Suspended(node, m.Reason),
            NodeEvent.Joined m => new NodeLine.Joined(node, m.Server, m.Left, m.Reason),
            _ => throw new ArgumentOutOfRangeException(nameof(happened)),
        };
        lines.Write(withText ? line with { Text = NodeLines.Of(node, happened) } : line);
    }
}
