using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Coordinator.Events;

/// <summary>Coordinator events as JSON, printed by <c>--json</c> and stored by the job service.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EventJson
{
    /// <summary>The event's kind and fields; null if it has no JSON form.</summary>
    public static (string Kind, JsonObject Line)? Of(CoordinatorEvent happened)
    {
        JsonObject? line = happened switch
        {
            CoordinatorEvent.WaitingForNodes m => new() { ["present"] = m.Present, ["needed"] = m.Needed },
            CoordinatorEvent.WaitingForCandidates m => new() { ["processes"] = m.Processes, ["needed"] = m.Needed },
            CoordinatorEvent.ElectionStarted m => new() { ["term"] = m.Term.Value },
            CoordinatorEvent.LeadersSeated m => new()
            {
                ["term"] = m.Leaders.Term.Value,
                ["seconds"] = m.Took.TotalSeconds,
                ["leaders"] = new JsonArray([.. m.Leaders.Seats.Select(s => (JsonNode)s.Holder.ToString())]),
            },
            CoordinatorEvent.KeysReady m => new()
            {
                ["term"] = m.Term.Value,
                ["nodes"] = m.Nodes,
                ["absent"] = m.Absent,
                ["seconds"] = m.Took.TotalSeconds,
            },
            CoordinatorEvent.RoundStarted m => new() { ["round"] = m.Spec.Round.Value, ["parties"] = m.Spec.Participants.Length },
            CoordinatorEvent.StageReached m => new()
            {
                ["round"] = m.Round.Value,
                ["stage"] = m.Stage.ToString(),
                ["parties"] = m.Parties,
            },
            CoordinatorEvent.Dropped { IsRepeat: false } m when DroppedRow.Of(m) is var row => new()
            {
                ["round"] = m.Round.Value,
                ["node"] = m.Node.ToString(),
                ["name"] = m.Name,
                ["cause"] = row.Cause,
                ["reason"] = row.Reason,
                ["declined"] = m.Cause == OutCause.Declined,
            },
            CoordinatorEvent.Refused { IsRepeat: true } m => new()
            {
                ["round"] = m.Round.Value,
                ["node"] = m.Node.ToString(),
                ["reason"] = m.Reason,
                ["repeat"] = true,
            },
            CoordinatorEvent.Refused { IsFinal: true } m => new()
            {
                ["round"] = m.Round.Value,
                ["node"] = m.Node.ToString(),
                ["reason"] = m.Reason,
                ["final"] = true,
            },
            CoordinatorEvent.Refused m => new()
            {
                ["round"] = m.Round.Value,
                ["node"] = m.Node.ToString(),
                ["reason"] = m.Reason,
            },
            CoordinatorEvent.WaitingForParties m => new()
            {
                ["missing"] = new JsonArray([.. m.Missing.Select(n => (JsonNode)n.ToString())]),
                ["seconds"] = m.AtMost?.TotalSeconds,
            },
            CoordinatorEvent.WaitingForRecovery m => new()
            {
                ["nodes"] = new JsonArray([.. m.Faults.Select(fault => (JsonNode)fault.Node.ToString())]),
                ["seconds"] = m.Pause?.TotalSeconds,
                ["attemptsLeft"] = m.AttemptsLeft,
            },
            CoordinatorEvent.TurnedAway m => new()
            {
                ["node"] = m.Node.ToString(),
                ["name"] = m.Name,
                ["reason"] = m.Reason,
            },
            CoordinatorEvent.ClassicalKeys m => new() { ["node"] = m.Node.ToString(), ["name"] = m.Name },
            CoordinatorEvent.LegacyNodes m => new() { ["names"] = new JsonArray([.. m.Names.Select(name => (JsonNode)name)]) },
            CoordinatorEvent.PreparationLimited m => new() { ["reason"] = m.Reason },
            CoordinatorEvent.Warning m => new() { ["reason"] = m.Reason },
            CoordinatorEvent.SgdFallback m => new() { ["reason"] = m.Reason },
            CoordinatorEvent.Calibrated m => new()
            {
                ["round"] = m.Round.Value,
                ["parties"] = m.Parties,
                ["seconds"] = m.Took.TotalSeconds,
            },
            CoordinatorEvent.Evaluated m => JsonSerializer.SerializeToNode(EvaluationRow.Of(m))!.AsObject(),
            CoordinatorEvent.Clipped m => new()
            {
                ["round"] = m.Round.Value,
                ["clipping"] = JsonSerializer.SerializeToNode(ClippingRow.Of(m.Clipping)),
            },
            CoordinatorEvent.Aborted { IsOverflow: true } m => new()
            {
                ["round"] = m.Round.Value,
                ["reason"] = m.Reason,
                ["overflow"] = true,
            },
            CoordinatorEvent.Aborted m => new() { ["round"] = m.Round.Value, ["reason"] = m.Reason },
            CoordinatorEvent.StatisticsClipped m => new()
            {
                ["round"] = m.Round.Value,
                ["stage"] = StageOf(m.Stage),
                ["values"] = m.Values,
                ["clip"] = m.Clip,
            },
            CoordinatorEvent.GroupsLost m => new()
            {
                ["parties"] = new JsonArray([.. m.Parties.Select(n => (JsonNode)n.ToString())]),
                ["left"] = m.Left,
            },
            CoordinatorEvent.LeaderLost m => new()
            {
                ["term"] = m.Term.Value,
                ["slot"] = m.Slot.Index,
                ["node"] = m.Node.ToString(),
                ["reason"] = m.Reason,
            },
            CoordinatorEvent.Reorganising m => new()
            {
                ["round"] = m.Round.Value,
                ["term"] = m.Term.Value,
                ["slot"] = m.Slot.Index,
            },
            CoordinatorEvent.Replaced m => new()
            {
                ["round"] = m.Round.Value,
                ["term"] = m.Term.Value,
                ["slot"] = m.Slot.Index,
                ["node"] = m.Holder.ToString(),
                ["seconds"] = m.Took.TotalSeconds,
            },
            CoordinatorEvent.Resumed m => new()
            {
                ["round"] = m.Round.Value,
                ["term"] = m.Term.Value,
                ["resealed"] = m.Resealed,
                ["seconds"] = m.Took.TotalSeconds,
            },
            CoordinatorEvent.RoundTakenUp m => new() { ["round"] = m.Round.Value, ["leaders"] = m.Leaders },
            CoordinatorEvent.TenureOver m => new()
            {
                ["term"] = m.Term.Value,
                ["slot"] = m.Slot.Index,
                ["node"] = m.Holder.ToString(),
            },
            CoordinatorEvent.Held m => new() { ["committed"] = m.CommittedRounds },
            _ => null,
        };
        string name = happened.GetType().Name;
        return line is null ? null : (char.ToLowerInvariant(name[0]) + name[1..], line);
    }

    /// <summary>The JSON name of a round's stage; null for training.</summary>
    public static string? StageOf(TrainingStage stage) => stage == TrainingStage.Training ? null : stage.ToString().ToLowerInvariant();
}
