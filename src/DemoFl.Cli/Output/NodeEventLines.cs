using System.Text.Json.Nodes;
using DemoFl.Node;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output;

/// <summary>What happens to nodes, as JSON objects, one a line.</summary>
internal sealed class NodeEventLines(EventLines lines, bool withText = false) : INodeObserver
{
    public void On(string node, NodeEvent happened)
    {
        // Programs count these events as a job's rounds, and round 0 is none.
        string kind = happened switch
        {
            NodeEvent.RoundJoined { Round.Value: 0 } => "Calibrating",
            NodeEvent.RoundEnded { Round.Value: 0, AbortReason: null } => "Calibrated",
            _ => happened.GetType().Name,
        };
        var line = new JsonObject { ["node"] = node };
        switch (happened)
        {
            case NodeEvent.SlotTaken m:
                (line["term"], line["slot"]) = (m.Term.Value, m.Slot.Index);
                break;
            case NodeEvent.KeysEstablished m:
                (line["term"], line["classical"]) = (m.Term.Value, new JsonArray([.. m.Classical.Select(s => (JsonNode)s.Index)]));
                break;
            case NodeEvent.RoundJoined m:
                line["round"] = m.Round.Value;
                break;
            case NodeEvent.Declined m:
                (line["round"], line["reason"]) = (m.Round.Value, m.Reason);
                break;
            case NodeEvent.LeaderReplaced m:
                (line["round"], line["term"], line["slot"]) = (m.Round.Value, m.Term.Value, m.Slot.Index);
                break;
            case NodeEvent.Resealed m:
                (line["round"], line["term"]) = (m.Round.Value, m.Term.Value);
                break;
            case NodeEvent.RoundEnded m:
                (line["round"], line["aborted"]) = (m.Round.Value, m.AbortReason);
                break;
            case NodeEvent.Suspended m:
                line["reason"] = m.Reason;
                break;
            case NodeEvent.Joined m:
                (line["server"], line["left"], line["reason"]) = (m.Server, m.Left, m.Reason);
                break;
        }

        if (withText)
        {
            line["text"] = NodeLines.Of(node, happened);
        }

        lines.Write(char.ToLowerInvariant(kind[0]) + kind[1..], line);
    }
}
