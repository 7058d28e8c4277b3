using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The standardisation rounds before training, which write the pooled column means, then the variances, into the model. They bypass the
/// server optimiser and do not adapt the clipping bound.
/// </summary>
internal static class ColumnScales
{
    public static SubjectStep Take(TrainingState state, RoundSpec spec, RoundSum sum, CoordinatorRules rules, ParameterLayout? layout)
    {
        // Only an overflow matters: the magnitudes of statistics say nothing about the next round.
        _ = WeightedMean.NextLimits(spec, sum, state.Parameters, layout);
        RoundTotals totals = null!;
        var next = ModelStep.Apply(state, layout, parameters => totals = WeightedMean.Add(spec, sum, parameters, layout: layout));
        return new SubjectStep(state.Preprocessed(next, rules, spec.Round), totals)
        {
            Notice =
                totals.Clipped > 0
                    ? new CoordinatorEvent.StatisticsClipped(spec.Round, spec.Training.Stage, totals.Clipped, spec.Encoding.Clip)
                    : null,
        };
    }
}
