using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Coordinator.Definitions;

/// <summary>
/// Carries the training state that the journal lacks from one turn of a queued job to the next. A new L-BFGS search would stop at another
/// point, a new count of contributors would withhold a metric or repeat an evaluation, and a step of several groups would begin again.
/// For one run at a time.
/// </summary>
internal sealed class CarriedState
{
    private Round _round;

    public LbfgsSearch? Search { get; private set; }

    public ValueList<int> ShownFigures { get; private set; }

    /// <summary>The mean updates of the groups that have answered in the current step.</summary>
    public ImmutableDictionary<int, OpenUpdate?>? GroupMeans { get; private set; }

    public void Keep(Round round, LbfgsSearch? search, ValueList<int> shownFigures, ImmutableDictionary<int, OpenUpdate?>? groupMeans)
    {
        _round = round;
        Search = search;
        ShownFigures = shownFigures;
        GroupMeans = groupMeans;
    }

    /// <summary>This state if it belongs to the journal's last commit, or else null.</summary>
    public CarriedState? After(ulong? committed) => committed == _round.Value ? this : null;
}
