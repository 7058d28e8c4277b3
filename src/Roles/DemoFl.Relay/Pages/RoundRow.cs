using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Relay.Pages;

/// <summary>A round.</summary>
/// <param name="Number">Every opening has one of its own.</param>
/// <param name="State">open, committed, aborted, calibrated or evaluated.</param>
/// <param name="Kind">A <see cref="TrainingStage"/>, Calibration, Evaluation, or the name of another subject.</param>
/// <param name="Selected">Parties drawn.</param>
/// <param name="Stages">What the round went through, and when each stage began; the last is Ended.</param>
/// <param name="Replacements">Slots that were filled anew in it.</param>
internal sealed record RoundRow(ulong Number, string State, string Kind, int Selected, ImmutableArray<StageRow> Stages, ImmutableArray<ReplacementRow> Replacements)
{
    /// <summary>Parties whose vectors are complete.</summary>
    public int In { get; init; }

    /// <summary>|B|, once it is known.</summary>
    public int? Intersection { get; init; }

    /// <summary>Why it was aborted.</summary>
    public string? Reason { get; init; }

    /// <summary>Who is not in by then is late: twice the time that the first half took. Null before.</summary>
    public long? LateAfter { get; init; }

    /// <summary>Parties that have given a new leader what the lost one had.</summary>
    public int Resealed { get; init; }

    /// <summary>On the held-out set, as is <see cref="Accuracy"/>; null without one.</summary>
    public double? Loss { get; init; }

    /// <summary>0 to 1.</summary>
    public double? Accuracy { get; init; }

    /// <summary>On the parties' own examples, as is <see cref="TrainingAccuracy"/>; null where they judged nothing.</summary>
    public double? TrainingLoss { get; init; }

    /// <summary>0 to 1.</summary>
    public double? TrainingAccuracy { get; init; }

    /// <summary>All metrics of a training or evaluation round, as text.</summary>
    public string? Figures { get; init; }

    /// <summary>Message bytes from nodes, from the round's opening to its commit.</summary>
    public long? Up { get; init; }

    /// <summary>Message bytes to nodes.</summary>
    public long? Down { get; init; }

    /// <summary>What the round's subject has to show, or null.</summary>
    public Plot? Plot { get; init; }

    /// <summary>Whether there is a drawing of the subject's since, under <see cref="ConsoleFiles.Drawing"/>.</summary>
    public bool? IsDrawn { get; init; }
}

/// <summary>A <see cref="Protocol.RoundStage"/>, or Reorganising, and when it began.</summary>
internal sealed record StageRow(string Name, long At);

/// <summary>A slot that was filled anew: by whom, and in how many seconds.</summary>
internal sealed record ReplacementRow(int Slot, string Holder, double Seconds);
