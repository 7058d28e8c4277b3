using System.Text.Json.Nodes;

namespace DemoFl.Coordinator.Events;

/// <summary>Coordinator events as JSON, printed by <c>--json</c> and stored by the job service.</summary>
internal static class EventJson
{
    /// <summary>The event's kind and fields; null if it has no JSON form.</summary>
    public static (string Kind, JsonObject Line)? Of(CoordinatorEvent happened) =>
        RunLine.Of(happened) is { } line ? (line.Kind, line.ToFields()) : null;

    /// <summary>The JSON name of a round's stage; null for training.</summary>
    public static string? StageOf(TrainingStage stage) => stage == TrainingStage.Training ? null : stage.ToString().ToLowerInvariant();
}
