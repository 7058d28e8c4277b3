using DemoFl.Learning;

namespace DemoFl.Coordinator.Definitions;

/// <summary>
/// Carries an L-BFGS search, which the journal lacks, from one turn of a queued job to the next. A new search would take more rounds, and
/// stop at another point. For one run at a time.
/// </summary>
internal sealed class KeptSearch
{
    private Round _round;
    private LbfgsSearch? _search;

    public void Keep(Round round, LbfgsSearch? search)
    {
        _round = round;
        _search = search;
    }

    /// <summary>The search after the journal's last commit, or null.</summary>
    public LbfgsSearch? After(ulong? committed) => committed == _round.Value ? _search : null;
}
