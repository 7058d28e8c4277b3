using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Statistics come first, once, in an encoding that everybody knows: asked for again, over other parties each time, their differences would tell of
/// single ones.
/// </summary>
internal sealed class StatisticsOrder
{
    /// <summary>How many of the stages before training are over: 0, 1 when the means are known, more when the variances are, too.</summary>
    private int _done;

    /// <summary>Why a round has no place in the order, or null.</summary>
    public string? Objection(RoundSpec spec)
    {
        var stage = spec.Training.Stage;
        int before = DoneBefore(stage);
        bool late = stage != TrainingStage.Training && before < _done;
        _done = Math.Max(_done, before);
        return late ? $"the round asks for the {stage} of columns, and that stage is over" : StatisticsEncoding.Objection(spec);
    }

    public void Committed(TrainingStage stage) => _done = Math.Max(_done, DoneBefore(stage) + 1);

    private static int DoneBefore(TrainingStage stage) => stage switch { TrainingStage.Means => 0, TrainingStage.Variances => 1, _ => 2 };
}
