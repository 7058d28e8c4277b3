namespace DemoFl.Protocol;

/// <summary>The seeded sample of a round's parties, which is the same with and without the protocol.</summary>
internal static class RoundDraws
{
    /// <summary>Failed attempts after which a repeatable run draws other parties, because one of these may never answer.</summary>
    private const int AttemptsPerDraw = 3;

    /// <summary>The number that seeds a new draw. A calibration draws for the round that follows it.</summary>
    /// <param name="rules">The run's rules.</param>
    /// <param name="question">The round's question.</param>
    /// <param name="round">The round's number.</param>
    /// <param name="failedAttempts">The aborted rounds since the last commit.</param>
    public static Round NumberFor(CoordinatorRules rules, Question question, Round round, int failedAttempts)
    {
        if (rules.Training.IsRepeatable && question is TrainingQuestion { Details.Index: var index })
        {
            return new Round((ulong)index + ((ulong)(failedAttempts / AttemptsPerDraw) << 32));
        }

        return question.Calibrates ? round.Next : round;
    }

    /// <summary>Each draw has a generator of its own, so a resumed run selects what an uninterrupted one would have.</summary>
    public static SplitMix64 RandomnessOf(CoordinatorRules rules, Round draw) =>
        new(rules.Training.Seed ^ (draw.Value * 0x9E3779B97F4A7C15));

    /// <summary>Samples by the question's weights. Without weights, the cost depends only on <paramref name="count"/>.</summary>
    /// <param name="randomness">The draw's generator.</param>
    /// <param name="question">The round's question.</param>
    /// <param name="eligible">The number of parties.</param>
    /// <param name="count">The size of the sample.</param>
    /// <param name="nodeAt">Gives the party at a position in the order of the names.</param>
    /// <returns>The positions of the drawn parties.</returns>
    public static int[] Sample(SplitMix64 randomness, Question question, int eligible, int count, Func<int, NodeId> nodeAt)
    {
        if (question.Weights.IsEmpty)
        {
            return randomness.DrawPositions(eligible, count);
        }

        int[] positions = [.. Enumerable.Range(0, eligible)];
        return randomness.Draw(positions, count, position => question.Weights.GetValueOrDefault(nodeAt(position), 1));
    }
}
