using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Coordinator.Sessions;
using DemoFl.Protocol;

namespace DemoFl.Relay.Pages;

/// <summary>Keeps a run's <see cref="FederationView"/>: told by the coordinator's loop and by evaluations, asked by any page. Thread-safe.</summary>
internal sealed class RunFeed(TimeProvider clock, Func<NodeId, string>? nameOf = null) : IRunObserver
{
    private readonly Lock _gate = new();
    private readonly FederationView _view = new() { NameOf = nameOf };

    /// <summary>Tells the cursors of this run, in this process, from others'.</summary>
    private readonly string _epoch = RandomNumberGenerator.GetHexString(8, lowercase: true);

    // A clock that is set while the run goes on makes no stage shorter.
    private readonly long _began = clock.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _started = clock.GetTimestamp();

    /// <summary>Milliseconds since 1970.</summary>
    public long Now => _began + (long)clock.GetElapsedTime(_started).TotalMilliseconds;

    /// <summary>Names the present state.</summary>
    public string Cursor
    {
        get
        {
            lock (_gate)
            {
                return CursorOf(_view.LastChange);
            }
        }
    }

    /// <summary>The newest drawing (SVG) of the run's subject, or null.</summary>
    public string? Drawing { get; private set; }

    /// <summary>The task's latest plot, or null.</summary>
    public Learning.Plot? Plot { get; private set; }

    /// <summary>The run is over.</summary>
    public bool IsOver
    {
        get
        {
            lock (_gate)
            {
                return _view.Outcome is not null;
            }
        }
    }

    public void On(CoordinatorEvent happened)
    {
        lock (_gate)
        {
            _view.On(happened, Now);
        }
    }

    public void On(RoundReport report)
    {
        lock (_gate)
        {
            (Drawing, Plot) = (report.Drawing ?? Drawing, report.Plot ?? Plot);
            _view.On(report);
        }
    }

    /// <summary>The coordinator takes this input, and stands so before it does.</summary>
    public void On(CoordinatorInput input, CoordinatorView before)
    {
        if (input is CoordinatorInput.Tick or CoordinatorInput.NodeSaid)
        {
            return;
        }

        lock (_gate)
        {
            _view.On(input, before.Of, Now);
        }
    }

    /// <inheritdoc cref="NodesView.SendAway"/>
    public void SendAway(Session node, RejectionCause cause, string why)
    {
        lock (_gate)
        {
            _view.SendAway(node.Node, node.Credentials.Name, cause, why);
        }
    }

    /// <summary>The run is over.</summary>
    public void End(bool succeeded, string reason)
    {
        lock (_gate)
        {
            _view.End(succeeded, reason, Now);
        }
    }

    /// <summary>Takes over how the coordinator stands now.</summary>
    public void Look(CoordinatorView coordinator)
    {
        lock (_gate)
        {
            _view.Look(coordinator.Of, coordinator.Round);
        }
    }

    /// <summary>What has changed behind a cursor; everything behind one of another run, or none.</summary>
    /// <param name="cursor">From an untrusted source.</param>
    /// <param name="run">The run, from what the view knows of it.</param>
    /// <param name="load">What moves and waits.</param>
    public ConsoleFrame Since(string? cursor, Func<FederationView, RunFacts> run, LoadFacts load)
    {
        lock (_gate)
        {
            long? seen = SeenBy(cursor);
            var (nodes, rounds, log) = _view.Since(seen ?? 0);
            return new ConsoleFrame(CursorOf(_view.LastChange), seen is null, Now, run(_view), load, nodes, rounds, log);
        }
    }

    /// <summary>Who has seen nodes that are forgotten by now has a cursor of another life.</summary>
    private string CursorOf(long change) => string.Create(CultureInfo.InvariantCulture, $"{_epoch}.{_view.Forgotten}.{change}");

    private long? SeenBy(string? cursor)
    {
        string life = CursorOf(0)[..^1];
        return cursor?.StartsWith(life, StringComparison.Ordinal) == true
            && long.TryParse(cursor.AsSpan(life.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long seen) && seen <= _view.LastChange
                ? seen
                : null;
    }
}
