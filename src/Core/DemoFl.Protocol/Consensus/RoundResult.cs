namespace DemoFl.Protocol;

/// <summary>What the next coordinator goes on from, whoever it is. Small, whatever the model's size: what it names by hash is fetched from who has it.</summary>
/// <param name="Model">H(W) of the model that came of the round.</param>
/// <param name="Moments">H of the server optimiser's state, or null without one. It goes wherever the model goes.</param>
/// <param name="Parties">|B|.</param>
/// <param name="Totals">Over B.</param>
/// <param name="NextClip">c of the next round that trains.</param>
/// <param name="QuietRounds">Committed rounds in a row, up to this one, in which nothing was clipped at this c.</param>
/// <param name="Judged">On held-out examples; null where the run does not wait for that.</param>
internal sealed record RoundResult(
    Hash256 Model, Hash256? Moments, int Parties, RoundTotals Totals, double NextClip, int QuietRounds, Judgement? Judged)
{
    /// <summary>The state of averaging and evaluation; null if the commit has none.</summary>
    public TrainingHistory? History { get; init; }

    /// <summary>The task's state beside the model, such as the groups of group-median or a strategy's memory.</summary>
    public ValueList<byte> Beside { get; init; }

    /// <summary>Whether the round counts towards the job's rounds; an evaluation round does not.</summary>
    public bool Counts => History is not { IsEvaluation: true };
}
