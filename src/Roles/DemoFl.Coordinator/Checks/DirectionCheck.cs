using DemoFl.Learning;

namespace DemoFl.Coordinator.Checks;

/// <summary>Refuses a <c>best-by</c> metric of an unknown name that is maximised, although it behaves like an error.</summary>
internal sealed class DirectionCheck(TrainingOptions? options)
{
    /// <summary>The changes of the metric that are awaited, unless the run ends earlier.</summary>
    private const int Changes = 5;

    /// <summary>A metric that is rightly maximised often falls once while the loss falls.</summary>
    private const int FewestLikeAnError = 2;

    private Judgement? _first;
    private Judgement _previous;
    private int _changes;
    private int _likeAnError;

    /// <exception cref="UnusableSumException">The best model would be chosen in the wrong direction.</exception>
    public void Check(CheckedRound round)
    {
        if (options is not { IsDirectionInferred: true, BestBy: { } name } || MetricNames.DirectionOf(name) != MetricDirection.Unknown)
        {
            return;
        }

        // A resumed run continues the series from its last committed measurement.
        if (_first is null && round.Before.History?.Measured is { Score: not (null or double.NaN) } earlier)
        {
            Observe(earlier);
        }

        if (round.After.History?.Measured is { Score: not (null or double.NaN) } measured)
        {
            Observe(measured);
        }

        // Checked before the final evaluation too, which would restart the series of a trainer that reports training figures.
        bool hasFallen = _first is { } first && _previous.Score < first.Score && !(_previous.Loss > first.Loss);
        bool isLikeAnError = _likeAnError >= FewestLikeAnError && 2 * _likeAnError > _changes;
        if (hasFallen && isLikeAnError && (_changes >= Changes || round.IsLast))
        {
            throw UnusableSumException.Refusal(
                $"best-by would maximise '{name}', but it falls with the loss, so the best model would be the worst one. "
                    + $"Set best-by to min:{name} if lower is better, or to max:{name}, and start a new run"
            );
        }
    }

    private void Observe(Judgement measured)
    {
        if (_first is null || (measured.IsValidation && !_previous.IsValidation))
        {
            _first = measured;
            _previous = measured;
            _changes = 0;
            _likeAnError = 0;
        }
        else if (measured.IsValidation == _previous.IsValidation && measured.Score != _previous.Score)
        {
            // Without a loss, training is taken to improve the model.
            bool hasLossRisen = measured.Loss > _previous.Loss;
            bool hasMetricRisen = measured.Score > _previous.Score;
            _likeAnError += hasLossRisen == hasMetricRisen ? 1 : 0;
            _changes++;
            _previous = measured;
        }
    }
}
