namespace DemoFl.Protocol;

/// <summary>A hard limit on a run's rounds, which counts aborted rounds too.</summary>
/// <param name="Last">The last permitted round.</param>
/// <param name="End">The outcome at the limit.</param>
internal sealed record Expiry(Round Last, NextStep.End End)
{
    /// <summary>The step after a round: the planned one, unless the limit is reached.</summary>
    internal static NextStep After(Round round, NextStep next) =>
        next is NextStep.Ask { Question.Until: { } until } && round >= until.Last ? until.End : next;
}
