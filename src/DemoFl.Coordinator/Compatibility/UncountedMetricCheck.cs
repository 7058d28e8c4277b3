using DemoFl.Coordinator.Checks;
using DemoFl.Learning;

namespace DemoFl.Coordinator.Compatibility;

/// <summary>Detects metrics of too few parties among nodes up to release 5, which ignore a <see cref="ContributorCount"/>.</summary>
internal sealed class UncountedMetricCheck(Job job)
{
    /// <summary>A party without a correct answer can look like one that measures no accuracy, but hardly in so many rounds.</summary>
    private const int AccuracyRounds = 3;

    private string[] _rareMetrics = [];
    private int _partialAccuracies;
    private bool _hasUncounted;

    public void OnSum(RoundSpec spec, RoundSum sum)
    {
        if (sum.Lanes is null)
        {
            return;
        }

        var counters = TrainingLanes.Of(spec, sum);
        _hasUncounted = spec.Details?.Contributors is null || counters.CountedParties < sum.Parties;
        if (spec.Details is { Purpose: RoundPurpose.Calibration, Metrics: var names })
        {
            _rareMetrics = [.. names.Where((_, metric) => IsTooFew(sum.Parties - counters.PartiesWithout(metric)))];
        }
    }

    public List<Diagnostic> Check(CheckedRound round)
    {
        List<Diagnostic> warnings = [];
        if (!_hasUncounted || !round.Spec.Delivery.HasLeaders || job.Rule is not null || round.Spec.Purpose == RoundPurpose.Evaluation)
        {
            return warnings;
        }

        var totals = round.Step.Totals;
        foreach (var metric in totals.Metrics.Where(metric => metric.Count > 0 && _rareMetrics.Contains(metric.Name)))
        {
            warnings.Add(
                TrainingCodes.MetricExposed.Of(
                    metric.Name,
                    $"fewer than k-min parties report the metric '{metric.Name}', so its total reveals their own figures. "
                        + "Let every trainer report it, or remove it from metrics"
                )
            );
        }

        _partialAccuracies = totals.Classified > 0 && totals.Classified < totals.Evaluated ? _partialAccuracies + 1 : 0;
        if (_partialAccuracies >= AccuracyRounds || (round.IsLast && _partialAccuracies == round.Trained))
        {
            warnings.Add(
                TrainingCodes.MetricExposed.Of(
                    "accuracy",
                    "only some parties report an accuracy, so the total may be one party's own. Let all trainers report it, or none"
                )
            );
        }

        return warnings;
    }

    private bool IsTooFew(long parties) => parties > 0 && parties < job.Rules.KMin;
}
