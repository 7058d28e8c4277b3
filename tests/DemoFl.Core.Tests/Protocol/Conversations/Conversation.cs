using System.Globalization;

namespace DemoFl.Protocol.Tests.Conversations;

/// <summary>
/// Runs the state machines of a server and its nodes and records their messages, except heartbeats. Delivery takes one step, time advances
/// only by script, and effects execute immediately.
/// </summary>
internal sealed class Conversation
{
    private readonly List<Letter> _mail = [];
    private readonly HashSet<string> _partitioned = [];
    private readonly List<Letter> _kept = [];
    private readonly List<Speaker> _nodes = [];
    private readonly List<string> _lines = [];
    private readonly List<CoordinatorEffect> _effects = [];
    private CoordinatorRules _rules = null!;
    private CoordinatorMachine _server = null!;

    public TimeSpan Now { get; private set; }

    public LeaderSet? Leaders => _server.Leaders;

    /// <summary>Executes a script line and returns the resulting transcript lines.</summary>
    public IReadOnlyList<string> Do(string command)
    {
        _lines.Clear();
        string[] words = command.Split(' ');
        switch (words[0])
        {
            case "quietly":
                Do(command["quietly ".Length..]);
                _lines.Clear();
                break;
            case "begin":
                Begin(words[1..]);
                break;
            case "join":
                Array.ForEach(words[1..], Join);
                break;
            case "wait":
                Wait(TimeSpan.FromSeconds(double.Parse(words[1], CultureInfo.InvariantCulture)));
                break;
            case "until":
                while (!_mail.Exists(l => l.Text.StartsWith(words[1], StringComparison.Ordinal)) && Go(TimeSpan.MaxValue)) { }

                break;
            case "kill":
                Kill(NodeOf(words[1]));
                break;
            case "cut-off":
                _partitioned.Add(words[1]);
                break;
            case "reconnect":
                _partitioned.Remove(words[1]);
                _mail.AddRange(_kept);
                _kept.Clear();
                break;
            default:
                throw new ArgumentException($"No script says '{command}'.", nameof(command));
        }

        return [.. _lines];
    }

    public void Send(Letter letter) => _mail.Add(letter);

    /// <summary>A slot's leader in a node's leader set; null if it is gone.</summary>
    public Speaker? HolderOf(LeaderSet leaders, Slot slot) => _nodes.Find(n => n.Id == leaders.Seats[slot.Index].Holder);

    public Speaker? NodeOf(NodeId id) => _nodes.Find(n => n.Id == id);

    public IEnumerable<Speaker> Others(Speaker than) => _nodes.Where(n => n != than);

    public string NameOf(NodeId id) => Speaker.Names[Some.NumberOf(id)];

    public void Hear(CoordinatorInput input)
    {
        _server.Step(input, Now, _effects);
        CoordinatorEffect[] wanted = [.. _effects];
        _effects.Clear();
        Array.ForEach(wanted, Carry);
    }

    private void Begin(string[] settings)
    {
        var given = settings.Select(s => s.Split('=')).ToDictionary(s => s[0], s => s[^1], StringComparer.Ordinal);
        int Number(string key, int otherwise) =>
            given.TryGetValue(key, out string? value) ? int.Parse(value, CultureInfo.InvariantCulture) : otherwise;
        var care = new LeaderCare(
            TimeSpan.FromMilliseconds(500),
            Tenure: Number("tenure", 10),
            LeadersIntersect: given.ContainsKey("leaders-intersect")
        );
        _rules = Some.Rules(
            Number("leaders", 2),
            given.ContainsKey("votes") ? ElectionMode.Voted : ElectionMode.First,
            Number("nodes", 4),
            rounds: Number("rounds", 1),
            layout: given.ContainsKey("rotating") ? Layout.Rotating : Layout.Masked,
            care: care
        );
        _rules = _rules with { SumsStaySecret = !given.ContainsKey("locks") };
        _rules = given.ContainsKey("sample") ? _rules with { Fraction = 0.5 } : _rules;
        _server = new CoordinatorMachine(_rules, new Standing(default, default, 0, Some.Hash("model"), 0.5).Under(_rules), entropy: 1);
        Array.ForEach(Speaker.Names[..Number("nodes", 4)], Join);
    }

    private void Join(string name)
    {
        var node = new Speaker(this, name);
        _nodes.Add(node);
        Hear(new CoordinatorInput.NodeArrived(node.Id, name, node.Incarnation, CanLead: true));
    }

    private Speaker NodeOf(string name) => _nodes.Single(n => n.Name == name);

    private void Kill(Speaker node)
    {
        _nodes.Remove(node);
        _mail.RemoveAll(l => l.From == node.Name || l.To == node.Name);
        Hear(new CoordinatorInput.NodeDeparted(node.Id, node.Incarnation));
    }

    /// <summary>Delivers messages and fires deadlines until the time has elapsed.</summary>
    private void Wait(TimeSpan time)
    {
        var end = Now + time;
        while (Go(end)) { }

        Now = end;
    }

    /// <summary>Delivers pending messages, or else fires the next deadline. False if nothing is due before the end.</summary>
    private bool Go(TimeSpan end)
    {
        if (_mail.Count > 0)
        {
            Deliver();
            return true;
        }

        var next = _nodes.Select(n => n.NextDeadline).Append(_server.NextDeadline).Min();
        if (next is null || next > end)
        {
            return false;
        }

        Now = next.Value > Now ? next.Value : Now;
        if (_server.NextDeadline <= Now)
        {
            Hear(new CoordinatorInput.Tick());
        }

        foreach (var node in _nodes.Where(n => n.NextDeadline <= Now).ToArray())
        {
            node.Hear(new NodeInput.Tick());
        }

        return true;
    }

    /// <summary>Delivers one step's messages; similar ones share a transcript line.</summary>
    private void Deliver()
    {
        Letter[] arriving = [.. _mail];
        _mail.Clear();
        _kept.AddRange(arriving.Where(IsPartitioned));
        arriving = [.. arriving.Where(l => !IsPartitioned(l))];
        foreach (var alike in arriving.Where(l => l.Text.Length > 0).GroupBy(l => l.Text))
        {
            _lines.Add($"{Together(alike.Select(l => l.From))} -> {Together(alike.Select(l => l.To))}: {alike.Key}");
        }

        Array.ForEach(arriving, l => l.Arrive());
    }

    private bool IsPartitioned(Letter letter) =>
        letter.From != letter.To && (_partitioned.Contains(letter.From) || _partitioned.Contains(letter.To));

    public string Together(IEnumerable<string> names)
    {
        string[] all = [.. names.Distinct().Order(StringComparer.Ordinal)];
        return _nodes.Count > 1 && all.Length == _nodes.Count && !all.Contains("server") ? "all" : string.Join(", ", all);
    }

    private void Carry(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.Journal m:
                _lines.Add($"server writes {Words.Of(m.Entry, this)}");
                break;
            case CoordinatorEffect.Send m when NodeOf(m.To) is { } node:
                Tell(node, m.Message);
                break;
            case CoordinatorEffect.Broadcast m:
                _nodes.ForEach(n => Tell(n, m.Message));
                break;
            case CoordinatorEffect.PrepareClosing m:
                if (m.Spec.Path != ReleasePath.Immediate)
                {
                    _lines.Add($"server writes what {Together(m.Intersection.Contributions.Select(c => NameOf(c.Party)))} sent, added up");
                }

                Send(new Letter("server", "server", "", () => Hear(new CoordinatorInput.ClosingPrepared(m.Spec.Round, m.Attempt))));
                break;
            case CoordinatorEffect.CommitRound m:
                _lines.Add($"server writes the model of round {m.Spec.Round}");
                var hash = Some.Hash("next model");
                var next = TrainingQuestion.After(_rules, _server.CommittedRounds + 1, hash, 0.25, null);
                Send(
                    new Letter("server", "server", "", () =>
                        Hear(new CoordinatorInput.CommitDone(m.Spec.Round, hash, CoordinatorUnderTest.Totals, next))
                    )
                );
                break;
        }
    }

    private void Tell(Speaker node, ServerMessage message) =>
        Send(
            new Letter("server", node.Name, message is ServerMessage.Beat ? "" : Words.Of(message, this), () =>
                node.Hear(new NodeInput.FromServer(message))
            )
        );
}

/// <summary>A message in flight; omitted from the transcript if it has no text.</summary>
internal sealed record Letter(string From, string To, string Text, Action Arrive);
