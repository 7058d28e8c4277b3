using DemoFl.Learning;

namespace DemoFl.Coordinator.Checks;

/// <summary>Detects an accuracy of at most 1 % that <c>stop-accuracy</c> has taken for a fraction.</summary>
internal sealed class PercentCheck(Job job)
{
    /// <summary>A little below the cross-entropy of guessing among 100 classes, ln 100.</summary>
    private const double GuessingLoss = 4;

    private bool _hasSeenPercent;

    /// <exception cref="UnusableSumException">An earlier round has shown that the accuracy is in percent.</exception>
    public Diagnostic? Check(CheckedRound round)
    {
        var metrics = round.Metrics;
        _hasSeenPercent |= metrics.Accuracy > 1 || round.Before.Judged?.Accuracy > 1;
        bool stopsAsFraction = job.HeldOut is null && metrics.Accuracy <= 1 && metrics.Accuracy >= job.Rules.Target?.Accuracy;
        if (stopsAsFraction && _hasSeenPercent)
        {
            throw UnusableSumException.Refusal(
                "stop-accuracy would end the run at an accuracy of at most 1 %, since earlier rounds have reported it in percent. "
                    + "Let the trainers report accuracy as a fraction from 0 to 1"
            );
        }

        bool looksUntrained = job.Model is null && round.Trained == 1 && metrics.Loss > GuessingLoss;
        return stopsAsFraction && looksUntrained
            ? TrainingCodes.StopAccuracyAmbiguous.Of(
                "stop-accuracy ends the run at an accuracy that was read as a fraction, but may be in percent. Let the trainers report "
                    + "accuracy as a fraction from 0 to 1"
            )
            : null;
    }
}
