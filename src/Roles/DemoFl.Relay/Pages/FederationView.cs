using DemoFl.Coordinator.Events;
using DemoFl.Protocol;

namespace DemoFl.Relay.Pages;

/// <summary>
/// A federation as its operators see it: what has happened in its run, and how its coordinator stands. Pure: time comes in, as milliseconds since 1970. Bounded in all it keeps. Not
/// thread-safe.
/// </summary>
internal sealed class FederationView
{
    /// <summary>Lines of the log that are kept.</summary>
    public const int MaxLines = 200;

    private const string Nodes = "nodes";
    private const string Processes = "processes that can lead";

    private readonly ChangeCount _changes = new();
    private readonly Ledger<NodeId, NodeRow> _nodeRows;
    private readonly Ledger<ulong, RoundRow> _roundRows;
    private readonly Ledger<long, LogRow> _log;
    private readonly NodesView _nodes;
    private readonly RoundsView _rounds;
    private readonly Queue<(string Code, string Subject)> _diagnosed = new();
    private long _lines;
    private Round? _streak;
    private bool _begun;

    public FederationView()
    {
        (_nodeRows, _roundRows, _log) = (new(_changes), new(_changes), new(_changes));
        (_nodes, _rounds) = (new NodesView(_nodeRows), new RoundsView(_roundRows));
    }

    /// <summary>Names a party that the run waits for, which may not have connected to this coordinator.</summary>
    public Func<NodeId, string>? NameOf { get; init; }

    /// <summary>The number of the last change to nodes, rounds or log.</summary>
    public long LastChange => _changes.Last;

    /// <summary>Rises when a node is forgotten: whoever has seen it needs everything again.</summary>
    public int Forgotten => _nodes.Forgotten;

    /// <summary>Who is missing, or null.</summary>
    public WaitFacts? Waiting { get; private set; }

    /// <summary>The operator wants no other round.</summary>
    public bool Holding { get; private set; }

    /// <summary>How the run ended, or null.</summary>
    public OutcomeFacts? Outcome { get; private set; }

    /// <summary>The coordinator hears this, and nodes stand so before it takes it.</summary>
    public void On(CoordinatorInput input, Func<NodeId, NodeStanding> before, long at)
    {
        bool isNews = _nodes.On(input) && _begun;
        switch (input)
        {
            case CoordinatorInput.NodeArrived m when isNews:
                Write("note", $"{_nodes.Name(m.Node.ToString())} joined", at, isNeutral: true);
                break;
            case CoordinatorInput.NodeDeparted m when isNews && before(m.Node).Slot is null:
                // The loss of a leader is reported as such.
                Write("warning", $"{_nodes.Name(m.Node.ToString())} left", at, isNeutral: true);
                break;
            case CoordinatorInput.HoldRequested m when m.Hold != Holding:
                Holding = m.Hold;
                string action = m.Hold ? "pauses the run after this round" : "resumes the run";
                Write("note", $"the operator {action}", at, isNeutral: true);
                break;
        }
    }

    /// <summary>Takes over how nodes stand now, and the open round.</summary>
    public void Look(Func<NodeId, NodeStanding> nodes, RoundStanding? open)
    {
        _nodes.Look(nodes, isRoundOpen: open is not null);
        _rounds.Look(open);
    }

    /// <summary>The coordinator reports this.</summary>
    public void On(CoordinatorEvent happened, long at)
    {
        if (happened is CoordinatorEvent.Committed committed)
        {
            WriteCommitted(committed, at);
        }
        else if (RunLine.DiagnosticOf(RunLine.Of(happened)) is { } diagnostic)
        {
            WriteOnce(diagnostic, EventWords.Of(happened), at);
        }
        else if (LogWords.KindOf(happened) is { } kind)
        {
            Write(kind, WordsOf(happened), at);
        }

        Waiting = happened switch
        {
            CoordinatorEvent.WaitingForNodes m => new WaitFacts(Nodes, m.Present, m.Needed),
            CoordinatorEvent.WaitingForCandidates m => new WaitFacts(Processes, m.Processes, m.Needed, m.Reason),
            CoordinatorEvent.ElectionStarted or CoordinatorEvent.RoundStarted or CoordinatorEvent.WaitingForParties => null,
            _ => Waiting,
        };
        if (happened is CoordinatorEvent.TurnedAway away)
        {
            _nodes.SendAway(away.Node, away.Name, RejectionCause.Outdated, away.Reason);
        }

        _begun |= happened is CoordinatorEvent.ElectionStarted or CoordinatorEvent.RoundStarted;
        _rounds.On(happened, at);
    }

    /// <inheritdoc cref="NodesView.SendAway"/>
    public void SendAway(NodeId node, string name, RejectionCause cause, string why) => _nodes.SendAway(node, name, cause, why);

    /// <summary>A round was judged.</summary>
    public void On(RoundReport report) => _rounds.On(report);

    /// <summary>The run is over.</summary>
    public void End(bool succeeded, string reason, long at)
    {
        Outcome = new OutcomeFacts(succeeded, reason);
        Write(succeeded ? "good" : "bad", $"the run is over: {reason}", at);
    }

    /// <summary>What has changed behind this change; 0 for everything.</summary>
    public (IReadOnlyList<NodeRow> Nodes, IReadOnlyList<RoundRow> Rounds, IReadOnlyList<LogRow> Log) Since(long change) =>
        (_nodeRows.Since(change), _roundRows.Since(change), _log.Since(change));

    /// <summary>Rounds that commit one after another have one line: what went otherwise is to be found between them.</summary>
    private void WriteCommitted(CoordinatorEvent.Committed committed, long at)
    {
        var first = _streak ?? committed.Round;
        _lines -= _streak is null ? 0 : 1;
        Write("good", LogWords.Committed(first, committed), at, isNeutral: true);
        _streak = first;
    }

    private string WordsOf(CoordinatorEvent happened)
    {
        if (happened is CoordinatorEvent.WaitingForParties(var missing) && NameOf is not null)
        {
            var names = missing.ToLookup(party => party.ToString(), NameOf);
            return EventWords.Of(happened, id => names[id].First());
        }

        return EventWords.Of(happened, _nodes.Name);
    }

    private void WriteOnce(Diagnostic diagnostic, string text, long at)
    {
        if (_diagnosed.Contains(diagnostic.Key))
        {
            return;
        }

        _diagnosed.Enqueue(diagnostic.Key);
        if (_diagnosed.Count > MaxLines)
        {
            _diagnosed.Dequeue();
        }

        Write(diagnostic.IsWarning ? "warning" : "note", text, at);
    }

    private void Write(string kind, string text, long at, bool isNeutral = false)
    {
        _streak = null;
        _log.Put(++_lines, new LogRow(_lines, at, kind, text) { IsNeutral = isNeutral });
        _log.Remove(_lines - MaxLines);
    }
}
