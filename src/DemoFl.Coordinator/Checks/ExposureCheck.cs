using DemoFl.Learning;

namespace DemoFl.Coordinator.Checks;

/// <summary>Detects sums, and differences of two sums, that cover fewer than k_min parties.</summary>
internal sealed class ExposureCheck(Job job)
{
    /// <summary>A party without a correct answer can look like one that measures no accuracy, but hardly in so many rounds.</summary>
    private const int AccuracyRounds = 3;

    private string[] _rareMetrics = [];
    private int _partialAccuracies;
    private IReadOnlyList<NodeId>? _justValidated;

    public void OnSum(RoundSpec spec, RoundSum sum)
    {
        if (spec.Details is { Purpose: RoundPurpose.Calibration, Metrics: var names })
        {
            var counters = TrainingLanes.Of(spec, sum);
            _rareMetrics = [.. names.Where((_, metric) => IsTooFew(sum.Parties - counters.PartiesWithout(metric)))];
        }
    }

    public List<Diagnostic> Check(CheckedRound round)
    {
        List<Diagnostic> warnings = [];
        if (!round.Spec.Delivery.HasLeaders || job.Rule is not null)
        {
            return warnings;
        }

        if (round.Spec.Purpose == RoundPurpose.Evaluation)
        {
            _justValidated = round.Parties;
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

        if (totals.Source == MetricSource.Validation && DifferByTooFew(_justValidated, round.Parties))
        {
            warnings.Add(
                TrainingCodes.ValidationExposed.Of(
                    "a model was validated twice by almost the same parties, so the difference reveals the metrics of those that missed a "
                        + "round. Remove evaluate-every: these trainers validate every model anyway"
                )
            );
        }

        _justValidated = null;
        return warnings;
    }

    private bool DifferByTooFew(IReadOnlyList<NodeId>? earlier, IReadOnlyList<NodeId> later) =>
        earlier is not null && IsTooFew(earlier.Except(later).Count() + later.Except(earlier).Count());

    private bool IsTooFew(long parties) => parties > 0 && parties < job.Rules.KMin;
}
