using DemoFl.Coordinator.Events;

namespace DemoFl.Coordinator.Reports;

/// <summary>Puts a run's reorganisations together from the server's events. Not thread-safe.</summary>
internal sealed class Reorganisations
{
    private readonly List<ReorganisationRow> _rows = [];
    private readonly Dictionary<int, (string Node, string Reason)> _lost = [];

    /// <summary>In the order in which they began.</summary>
    public IReadOnlyList<ReorganisationRow> Rows => _rows;

    internal void On(RunLine line)
    {
        switch (line)
        {
            case RunLine.LeaderLost m:
                _lost[m.Slot] = (m.Node, m.Reason);
                break;
            case RunLine.Reorganising m:
                (string? node, string? reason) = _lost.TryGetValue(m.Slot, out var lost) ? lost : default;
                _rows.Add(new ReorganisationRow { Round = m.Round, Term = m.Term, Slot = m.Slot, Lost = node, Reason = reason });
                break;
            case RunLine.Replaced m when Of(m.Round) is { } row:
                _rows[^1] = row with { Holder = m.Node };
                break;
            case RunLine.Resumed m when Of(m.Round) is { } row:
                _rows[^1] = row with { Resealed = m.Resealed, Seconds = Math.Round(m.Seconds, 4) };
                break;
        }
    }

    /// <summary>A round is reorganised by itself: the last one begun is the one that goes on.</summary>
    private ReorganisationRow? Of(ulong round) => _rows.Count > 0 && _rows[^1].Round == round ? _rows[^1] : null;
}
