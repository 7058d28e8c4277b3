using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting;

/// <summary>
/// Drops the events that a client has shown before it reconnected. Each coordinator has its own log, so events are matched by content and
/// not by position.
/// </summary>
internal sealed class SeenEvents
{
    private readonly Dictionary<string, int> _shown = [];
    private readonly Dictionary<string, int> _read = [];

    /// <summary>Begins a new reading of a log from its start.</summary>
    public void Rewind() => _read.Clear();

    /// <summary>Takes the next event, parsed and as sent; false if it was shown before.</summary>
    public bool Add(RunLine happened, string line)
    {
        string key = happened is RunLine.RoundCommitted committed ? $"{committed.Row.Round}" : line;
        int occurrence = _read[key] = _read.GetValueOrDefault(key) + 1;
        if (occurrence <= _shown.GetValueOrDefault(key))
        {
            return false;
        }

        _shown[key] = occurrence;
        return true;
    }
}
