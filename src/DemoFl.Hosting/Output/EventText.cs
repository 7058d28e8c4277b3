using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Output;

/// <summary>Lines of a run for people: the coordinator's events, and what the command itself does. Empty for those that only a program wants.</summary>
internal static class EventText
{
    public static string Of(string kind, JsonObject line, NodeNames? names = null) =>
        kind switch
        {
            "listening" => $"server on {line["address"]}{(line["pages"] is { } pages ? $", console on {pages}" : "")}",
            "preparing" => string.Create(CultureInfo.InvariantCulture, $"preparing {(int)line["nodes"]!:N0} nodes"),
            "standingStill" => $"still waiting after {line["seconds"]} s without a change: {line["waitingFor"]}",
            "leaderKilled" => $"the process of {line["node"]}, a leader, is killed in the middle of the round",
            "nodeDied" => $"the process of {line["node"]} died; the run continues",
            "partyFailed" => $"{line["detail"]}",
            "waiting" => $"waiting: {line["reason"]}",
            "jobResumed" => "the job had ended, and is resumed from its last commit",
            "suspended" => $"suspended, so that job {line["for"]} can run",
            _ => EventWords.Of(kind, line, names is null ? null : names.Show),
        };
}
