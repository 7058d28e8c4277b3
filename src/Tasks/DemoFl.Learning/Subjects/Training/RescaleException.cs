using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>A round must be repeated: it was a calibration, a party overflowed, or it has only counted contributors.</summary>
/// <param name="limits">The limits under which to ask for the update.</param>
internal sealed class RescaleException(ValueList<int> limits) : Exception("The round yielded new limits and no update.")
{
    /// <summary>The limits for <see cref="TrainingQuestion.Rescaled"/>.</summary>
    public ValueList<int> Limits => limits;

    /// <summary>The contributors that the round has counted, or null. A task without limits repeats a round for these alone.</summary>
    internal ContributorCount? Contributors { get; init; }
}
