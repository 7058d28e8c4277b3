using DemoFl.Node;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Output;

/// <summary>What happens to nodes, as plain lines.</summary>
internal sealed class NodeLines(TextWriter output) : INodeObserver
{
    public void On(string node, NodeEvent happened) => output.WriteLine(Of(node, happened));

    public static string Of(string node, NodeEvent happened) => $"{node}: {happened switch
    {
        NodeEvent.SlotTaken m => $"holds slot {m.Slot} in term {m.Term}",
        NodeEvent.KeysEstablished m => $"has keys with all leaders of term {m.Term}",
        NodeEvent.RoundJoined m => $"round {m.Round}: computing",
        NodeEvent.Declined m => $"round {m.Round}: sits out: {m.Reason}",
        NodeEvent.LeaderReplaced m => $"round {m.Round}: slot {m.Slot} has a new leader in term {m.Term}",
        NodeEvent.Resealed m => $"round {m.Round}: resealed to the new leader of term {m.Term}, without training again",
        NodeEvent.RoundEnded { Round.Value: 0, AbortReason: null } => "round 0: calibrated",
        NodeEvent.RoundEnded m => $"round {m.Round}: {(m.AbortReason is null ? "committed" : $"aborted: {m.AbortReason}")}",
        NodeEvent.Suspended m => $"the run is interrupted ({m.Reason}); joining again when it continues",
        NodeEvent.Joined { Left: null } m => $"joined {m.Server}",
        NodeEvent.Joined m when m.Left == m.Server => $"joined {m.Server} again, which was lost ({m.Reason})",
        NodeEvent.Joined m => $"moved to {m.Server}, because {m.Left} was lost ({m.Reason})",
        _ => happened.ToString(),
    }}";
}
