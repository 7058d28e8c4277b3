using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Node;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Shows the details of a party's first failure in a local run. The server gets only a category, and the nodes' logs, which have the
/// rest, are not shown there. Neither are the nodes' warnings about their tables, nor the server's log, to which a call that fails at the
/// server refers. Thread-safe.
/// </summary>
/// <param name="say">Receives the events.</param>
internal sealed class FailureDetails(Action<RunLine> say)
{
    private const int PartiesShown = 5,
        WarningsShown = 20;
    private const string WarningPrefix = "Warning: ";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _details = [];
    private readonly HashSet<string> _failed = [];
    private readonly HashSet<string> _shown = [];
    private readonly List<string> _warnings = [];
    private int _serverFailures;

    /// <summary>The nodes' warnings about their tables, and the trainers' warnings.</summary>
    public string[] Warnings
    {
        get
        {
            lock (_gate)
            {
                return [.. _warnings];
            }
        }
    }

    /// <summary>Takes a line of a node's standard error. A warning is shown after <paramref name="owner"/>.</summary>
    public void OnLog(string line, string owner = "")
    {
        if (LineFormatter.EntryOf(line) is (var id and (Log.WorkFailedId or Log.CountsAsZeroId), var detail))
        {
            Note(detail.Split(':')[0], detail, hasFailed: id == Log.CountsAsZeroId);
        }
        else if (line.StartsWith(WarningPrefix, StringComparison.Ordinal))
        {
            Warn(owner + line[WarningPrefix.Length..]);
        }
    }

    /// <summary>Takes a line of the server's standard error, and shows the first call that failed there.</summary>
    public void OnServerLog(string line)
    {
        if (
            LineFormatter.EntryOf(line) is (Relay.Log.ServiceFailedId, var detail)
            && LineFormatter.HasLevel(line, LogLevel.Error)
            && Interlocked.Increment(ref _serverFailures) == 1
        )
        {
            say(new RunLine.Warning($"the server's log says: {detail.TrimEnd('.')}"));
        }
    }

    /// <summary>Takes the server's event <c>dropped</c>. A refusal needs no details, because the server has its whole text.</summary>
    public void OnDropped(RunLine.Dropped dropped) =>
        Note(dropped.Name, detail: null, hasFailed: dropped.Cause is DroppedRow.Failed or DroppedRow.NotFinite);

    /// <summary>Shows and keeps a warning, unless it is known.</summary>
    public void Warn(string warning)
    {
        lock (_gate)
        {
            if (_warnings.Count < WarningsShown && !_warnings.Contains(warning))
            {
                _warnings.Add(warning);
                say(new RunLine.Warning(warning.TrimEnd('.')));
            }
        }
    }

    /// <summary>The node's line and the server's event arrive in either order.</summary>
    private void Note(string name, string? detail, bool hasFailed)
    {
        lock (_gate)
        {
            if (detail is not null)
            {
                _details[name] = detail;
            }

            if (hasFailed)
            {
                _failed.Add(name);
            }

            if (_shown.Count < PartiesShown && _failed.Contains(name) && _details.TryGetValue(name, out detail) && _shown.Add(name))
            {
                say(new RunLine.PartyFailed(name, detail));
            }
        }
    }
}
