using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>An aggregation rule over a round's individual updates.</summary>
internal interface IUpdateRule
{
    /// <summary>Aggregates the updates into one step.</summary>
    /// <param name="updates">At least one: the parties' differences to W_t, in units of <see cref="OpenUpdate.Unit"/>.</param>
    /// <param name="state">The training state, with W_t.</param>
    /// <param name="round">The round request.</param>
    RuleOutcome Of(ImmutableArray<long>[] updates, TrainingState state, RoundSpec round);
}
