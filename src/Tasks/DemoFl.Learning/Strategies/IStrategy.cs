namespace DemoFl.Learning;

/// <summary>
/// A custom server-side strategy: computes the next model from a round's aggregate and weights the next party selection. Like the
/// coordinator, it sees only the mean update and the party count, never an individual update. Calls are not concurrent.
/// </summary>
internal interface IStrategy
{
    /// <summary>
    /// Updates W_t to W_{t+1} in place. An exception aborts the round, and its message becomes a warning of the run.
    /// </summary>
    /// <param name="round">The round's aggregate. Receives the state to persist and the next selection weights.</param>
    /// <param name="model">W_t, d values.</param>
    void Step(StrategyRound round, Span<float> model);
}
