using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>The properties of a round request that hosts need, whichever of the protocol's two messages carries it.</summary>
internal static class RoundProperties
{
    /// <summary>The name by which a party selects its handler; null if its trainer answers.</summary>
    public static string? Handler(this RoundOrder order) => (order as SubjectOrder)?.Terms.Subject;

    /// <summary>The count of contributors that a task's request asks for, or null.</summary>
    public static ContributorCount? Contributors(this RoundOrder order) => (order as SubjectOrder)?.Terms.Contributors;

    /// <summary>The request's settings for a party's trainer; null if it has none.</summary>
    public static TrainingPlan? LocalTraining(this RoundOrder order) => (order as RoundSpec)?.Training;

    /// <summary>The purpose of a round that only measures, and leaves the state as it is; otherwise null.</summary>
    public static RoundPurpose? Measurement(this RoundOrder order) =>
        order is RoundSpec { Purpose: not RoundPurpose.Update } spec ? spec.Purpose : null;

    /// <summary>Whether the round only measures the updates, which the parties keep for the next one.</summary>
    public static bool IsCalibration(this RoundOrder order) => order.Measurement() == RoundPurpose.Calibration;

    /// <summary>Whether updates are averaged exactly; null if the task averages none.</summary>
    public static bool? AveragesExactly(this RoundOrder order) => order is RoundSpec spec ? spec.Details is { IsExact: true } : null;

    /// <summary>Whether the answers are updates of a model so large that hosts stream them.</summary>
    public static bool HasLargeUpdates(this RoundOrder order) => order is RoundSpec && LargeVectors.IsLarge(order.Length);

    /// <summary>The 64-bit words that travel beside each vector: the task's counters, then any checksum.</summary>
    public static int SentLaneCount(this RoundOrder order) => order.LaneCount + (order.HasChecksum ? SumChecksum.Words : 0);

    /// <summary>The round's work in one word.</summary>
    public static string Label(this RoundOrder order) =>
        order.Handler() ?? order.Measurement()?.ToString() ?? ((RoundSpec)order).Training.Stage.ToString();
}
