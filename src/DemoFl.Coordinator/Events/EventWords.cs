using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Coordinator.Events;

/// <summary>Human-readable text for coordinator events, live or stored. Shared by the terminal, logs and web pages.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EventWords
{
    /// <summary>Formats an event; empty if it is only machine-readable.</summary>
    /// <param name="happened">The event.</param>
    /// <param name="name">Maps a node id to its name; null to print ids.</param>
    public static string Of(CoordinatorEvent happened, Func<string, string>? name = null) =>
        EventJson.Of(happened) is var (kind, line) ? Of(kind, line, name) : "";

    /// <summary>Formats an event from its JSON form.</summary>
    public static string Of(string kind, JsonObject line, Func<string, string>? name = null)
    {
        return kind switch
        {
            "waitingForNodes" => string.Create(
                CultureInfo.InvariantCulture,
                $"{(int)line["present"]!:N0} of {(int)line["needed"]!:N0} nodes are here"
            ),
            "waitingForCandidates" => $"{line["processes"]} processes can lead, {line["needed"]} are needed; one process holds one slot",
            "waitingForParties" when line["seconds"] is not null =>
                $"the next round waits up to {Seconds(line)} for {Names("missing")} to return",
            "waitingForParties" => $"the next round waits for {Names("missing")}: it needs every party of a fixed set",
            "waitingForRecovery" when line["seconds"] is null => $"no round opens until {Names("nodes")} can answer again",
            "waitingForRecovery" => $"the next round waits at least {Seconds(line)} for {Names("nodes")} to recover"
                + (line["attemptsLeft"] is { } left ? $"; attempts left: {left}" : ""),
            "turnedAway" => $"{line["name"]} ({line["node"]}) takes no part: {line["reason"]}",
            "classicalKeys" =>
                $"{line["name"]} ({line["node"]}) runs the first release, which lacks ML-KEM: its keys are not post-quantum, "
                    + "so recorded messages could be decrypted later. Set `hybrid-keys: true` to reject such nodes",
            "leadersSeated" => $"term {line["term"]}: leaders {Names("leaders")} elected in {Seconds(line)}",
            "keysReady" => $"term {line["term"]}: {line["nodes"]} nodes agreed keys with them in {Seconds(line)}"
                + ((int?)line["absent"] is > 0 and var absent ? $", {absent} have not" : ""),
            "refused" when line["final"] is not null => $"round {line["round"]}: {Name(line["node"])} refuses the query",
            "refused" when line["repeat"] is null => $"round {line["round"]}: {Name(line["node"])} sits out: {line["reason"]}",
            "dropped" when (bool?)line["declined"] != true => $"round {line["round"]}: {line["name"]} is dropped: {line["reason"]}",
            "aborted" => $"round {line["round"]} aborted: {line["reason"]}",
            "legacyNodes" => $"WARNING: nodes before version 0.3 are connected ({Some(line["names"]!.AsArray())}), so updates are clipped, "
                + "weights are capped at max-samples and parties do not evaluate. Upgrade them for exact averaging.",
            "preparationLimited" => $"WARNING: {line["reason"]}. See docs/concepts/protection-levels.md.",
            "warning" => $"WARNING: {line["reason"]}.",
            "sgdFallback" => $"WARNING: {line["reason"]}. See docs/guides/jobs.md.",
            "calibrated" => $"round {line["round"]}: {line["parties"]} parties calibrated the fixed-point scales in {Seconds(line)}",
            "evaluated" => line.Deserialize<EvaluationRow>()!.Describe(),
            "clipped" => $"WARNING: round {line["round"]} is not exact federated averaging: "
                + $"{line["clipping"].Deserialize<ClippingRow>()!.Describe()}. See docs/guides/averaging.md.",
            "statisticsClipped" => string.Create(
                CultureInfo.InvariantCulture,
                $"WARNING: round {line["round"]}: {line["values"]} of the parties' {line["stage"]} of columns were clipped at "
                    + $"{(double)line["clip"]!:0} and are wrong, so those columns are badly scaled. "
                    + $"Look for columns beyond {StatisticsEncoding.MeansClip:0}, or that are 0 except for one example in a million; "
                    + $"change their unit or leave them out."
            ),
            "groupsLost" =>
                $"{Names("parties")} are dropped: a member of their group did not answer, and a group's sum needs every member. "
                    + $"{line["left"]} groups continue",
            "leaderLost" => $"leader {Name(line["node"])} of slot {line["slot"]} is lost: {line["reason"]}",
            "reorganising" => $"round {line["round"]} waits while slot {line["slot"]} is refilled",
            "replaced" => $"round {line["round"]}: {Name(line["node"])} takes slot {line["slot"]}, "
                + $"agreed to by every other leader after {Seconds(line)}",
            "resumed" =>
                $"round {line["round"]} resumes {Seconds(line)} after the loss: {Resealed((int)line["resealed"]!)}, nobody trained again",
            "roundTakenUp" => $"round {line["round"]} was closing when the server stopped; it waits for the "
                + ((int)line["leaders"]! == 1 ? "sum of its leader" : $"sums of its {line["leaders"]} leaders"),
            "tenureOver" => $"{Name(line["node"])} has led for its tenure; slot {line["slot"]} is handed on",
            "held" => $"an operator paused the run after {line["committed"]} committed rounds",
            _ => "",
        };

        string Names(string field) => string.Join(", ", line[field]!.AsArray().Select(Name));

        string Name(JsonNode? node) => name?.Invoke($"{node}") ?? $"{node}";
    }

    /// <summary>
    /// Describes how many parties resealed for the replacement leader. With no complete upload, the round waits for none.
    /// </summary>
    public static string Resealed(int parties) =>
        parties == 0 ? "no vector was complete yet" : $"{parties} {(parties == 1 ? "party" : "parties")} resealed";

    private static string Seconds(JsonObject line) => string.Create(CultureInfo.InvariantCulture, $"{(double)line["seconds"]!:0.00} s");

    private static string Some(JsonArray names) =>
        string.Join(", ", names.Take(5)) + (names.Count > 5 ? $" and {names.Count - 5} more" : "");
}
