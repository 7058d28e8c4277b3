using DemoFl.Sharing;

namespace DemoFl.Coordinator.Checks;

/// <summary>Detects training rounds that do not change the model, although it has not converged.</summary>
internal sealed class StandstillCheck(Job job)
{
    /// <summary>One idle round is normal where a schedule begins or ends with a learning rate of 0.</summary>
    private const int IdleRounds = 2;

    /// <summary>Updates that shrank to this share of the run's largest before they ceased have converged.</summary>
    private const double ConvergedShare = 0.01;

    /// <summary>The size of this round's updates, free of dither and rounding. Only exact secure aggregation has it.</summary>
    private double? _magnitude;
    private double _lastMove;
    private double _largestMove;
    private int _idle;

    public void OnSum(RoundSpec spec, RoundSum sum)
    {
        bool isExactUpdate = spec.Details is { IsExact: true, Purpose: RoundPurpose.Update };
        if (!isExactUpdate || sum.Lanes is not { } lanes)
        {
            _magnitude = null;
            return;
        }

        var encoding = new ExactEncoding(spec.Participants.Length, job.Parameters.Ranges());
        _magnitude = encoding.TotalMagnitude(lanes);
    }

    public Diagnostic? Check(CheckedRound round)
    {
        if (round.Spec.Details is { IsGradient: true } || round.Spec.Training.LearningRate == 0)
        {
            return null;
        }

        if (_magnitude is > 0 and var move)
        {
            _lastMove = move;
            _largestMove = Math.Max(_largestMove, move);
        }

        _idle = IsIdle(round) ? _idle + 1 : 0;
        bool hasNeverMoved = _idle == round.Trained && (_idle >= IdleRounds || round.IsLast);
        bool fitsPerfectly = round.Metrics is { Loss: 0 } or { Accuracy: 1 };
        bool hasCeased = _idle >= IdleRounds && _magnitude == 0 && _lastMove > ConvergedShare * _largestMove && !fitsPerfectly;
        if (!hasNeverMoved && !hasCeased)
        {
            return null;
        }

        string effect = hasNeverMoved ? "so it is still the start model" : "although earlier rounds still changed it markedly";
        string remedy =
            _magnitude > 0
                ? "The parties sent updates, so check that the strategy applies them"
                : "Check that each trainer returns the weights that it trains, not those of a copy, and that its learning rate is above 0";
        return TrainingCodes.ModelUnchanged.Of($"no tensor of the model changed in training, {effect}. {remedy}");
    }

    private bool IsIdle(CheckedRound round)
    {
        // Updates that cancel in the mean are a fixed point of the training, unless a strategy has discarded them.
        if (_magnitude > 0 && job.Strategy is null)
        {
            return false;
        }

        bool isIdle = _magnitude == 0 || round.Before.Parameters.SequenceEqual(round.After.Parameters);
        GC.KeepAlive(round);
        return isIdle;
    }
}
