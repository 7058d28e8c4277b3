namespace DemoFl.Protocol.Tests;

/// <summary>The progress of a training run.</summary>
internal sealed record Standing(
    Term LastTerm,
    Round LastRound,
    int CommittedRounds,
    Hash256 ModelHash,
    double Clip,
    Judgement? Judged = null,
    UnfinishedRound? Unfinished = null
)
{
    public TrainingHistory? History { get; init; }

    public CoordinatorProgress Under(CoordinatorRules rules) =>
        new(
            LastTerm,
            LastRound,
            CommittedRounds,
            TrainingSchedule.After(rules, CommittedRounds, ModelHash, Clip, Judged, History),
            Unfinished
        );
}
