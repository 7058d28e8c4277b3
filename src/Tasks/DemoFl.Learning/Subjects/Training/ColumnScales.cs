using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The standardisation rounds before training, which write the pooled column means, then the variances, into the model. They bypass the
/// server optimiser and do not adapt the clipping bound.
/// </summary>
internal static class ColumnScales
{
    /// <exception cref="UnusableSumException">A party's statistics were clipped, so the scales would be wrong.</exception>
    public static SubjectStep Take(TrainingState state, RoundSpec spec, RoundSum sum, CoordinatorRules rules, ParameterLayout? layout)
    {
        // Only an overflow matters: the magnitudes of statistics say nothing about the next round.
        _ = WeightedMean.NextLimits(spec, sum, state.Parameters, layout);
        RoundTotals totals = null!;
        var next = ModelStep.Apply(state, layout, parameters => totals = WeightedMean.Add(spec, sum, parameters, layout: layout));
        if (totals.Clipped > 0)
        {
            throw UnusableSumException.Refusal(
                FormattableString.Invariant($"standardize cannot measure columns beyond {StatisticsEncoding.MeansClip:0}, ")
                    + "or that are 0 except for one example in a million. Change their unit, leave them out, or set schema in the job"
            );
        }

        return new SubjectStep(state.Preprocessed(next, rules, spec.Round), totals);
    }
}
