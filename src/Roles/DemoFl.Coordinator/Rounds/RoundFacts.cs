using System.Text.Json;
using DemoFl.Coordinator.Reports;
using DemoFl.Relay;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Coordinator.Rounds;

/// <summary>
/// The part of a round's report that follows neither from its totals nor from its model. It is stored with the commit, because the report
/// is made only afterwards, and a crash may come between the two.
/// </summary>
/// <param name="Selected">The number of parties that were asked.</param>
/// <param name="Length">The number of values in an answer.</param>
/// <param name="Stage">The stage of training.</param>
/// <param name="Subject">The round's task; null for training.</param>
/// <param name="IsExact">Whether the round was averaged exactly; null if it averaged no updates.</param>
internal sealed record RoundFacts(int Selected, long Length, TrainingStage Stage, string? Subject, bool? IsExact)
{
    public double Seconds { get; init; }

    public TrafficCount Traffic { get; init; }

    /// <inheritdoc cref="RoundReport.Repeats"/>
    public int Repeats { get; init; }

    /// <inheritdoc cref="RoundReport.Sampled"/>
    public string[]? Sampled { get; init; }

    public ClippingRow? Clipping { get; init; }

    /// <summary>The training rounds behind the model that the parties have evaluated; null if the round has no such row.</summary>
    public int? EvaluatedIndex { get; init; }

    /// <summary>The round's findings.</summary>
    public Diagnostic[] Diagnostics { get; init; } = [];

    /// <summary>In a simulation, the length of the file of the parties' own figures, with this round's.</summary>
    public long? FiguresBytes { get; init; }

    public static RoundFacts Of(RoundOrder order) =>
        new(order.Participants.Length, order.Length, order.LocalTraining()?.Stage ?? default, order.Handler(), order.AveragesExactly());

    /// <summary>Null if the commit has none.</summary>
    public static RoundFacts? In(RoundCommittedRecord? commit) =>
        commit is { Facts.IsEmpty: false } ? JsonSerializer.Deserialize<RoundFacts>(commit.Facts.Span) : null;

    public ByteString ToBytes() => ByteString.CopyFrom(JsonSerializer.SerializeToUtf8Bytes(this));
}
