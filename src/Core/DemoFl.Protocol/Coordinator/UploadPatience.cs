namespace DemoFl.Protocol;

/// <summary>
/// Decides when a round under a <see cref="CoordinatorRules.DeadlineCap"/> stops waiting for uploads before the cap (DESIGN section 7).
/// Parties that train are waited for as long as the round needs them.
/// </summary>
/// <param name="spec">The round request.</param>
/// <param name="uploads">The round's uploads, which the caller updates before each step.</param>
/// <param name="rules">Their upload deadline is the least time for a party, and the most that a transfer may stand still.</param>
/// <param name="usual">The time that uploads took in earlier rounds.</param>
/// <param name="openedAt">When the round opened.</param>
internal sealed class UploadPatience(RoundOrder spec, UploadWatch uploads, CoordinatorRules rules, TimeSpan usual, TimeSpan openedAt)
{
    /// <summary>Stragglers get this multiple of the time that k_min parties took, or that earlier rounds took.</summary>
    public const int StragglerFactor = 4;

    /// <summary>For the other parties to give their reasons, once k_min is out of reach.</summary>
    private static readonly TimeSpan TimeToDecline = TimeSpan.FromSeconds(5);

    /// <summary>Parties that have trained, and wait for a leader's acknowledgement.</summary>
    private readonly HashSet<NodeId> _stuck = [];
    private readonly HashSet<NodeId> _complained = [];
    private int _excused;
    private TimeSpan? _lastProgress;
    private TimeSpan? _hopelessSince;
    private TimeSpan? _stragglersUntil;

    /// <summary>Whether so many parties have declined or left that k_min is out of reach.</summary>
    public bool IsHopeless => _hopelessSince is not null;

    /// <summary>The end of uploads; null while only the cap applies.</summary>
    public TimeSpan? Deadline
    {
        get
        {
            var quiet = (_lastProgress ?? openedAt) + rules.UploadDeadline;
            if (_stragglersUntil is { } until)
            {
                return until > quiet ? until : quiet;
            }

            return _hopelessSince + TimeToDecline ?? (Possible - _stuck.Count < spec.KMin ? quiet : null);
        }
    }

    /// <summary>With noise, every round spends budget. A party that keeps reconnecting must not use up several in one training.</summary>
    private int Possible => rules.Noise is null && spec.Noise is null ? uploads.Possible + _excused : uploads.Willing;

    /// <summary>Notes a party whose decline leaves the round of use, so that the others keep their time to reply.</summary>
    public void Excuse() => _excused++;

    /// <summary>Restarts the time of silence, so that parties can reseal to a replacement leader.</summary>
    public void Resume(TimeSpan now) => _lastProgress = now;

    public void Step(CoordinatorInput input, TimeSpan now)
    {
        switch (input)
        {
            case CoordinatorInput.TransferAdvanced m when m.Round == spec.Round && IsAwaited(m.Sender):
                _stuck.Remove(m.Sender);
                _lastProgress = now;
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.HolderSilent m } said
                when m.Round == spec.Round && IsAwaited(said.Node) && _complained.Add(said.Node):
                _stuck.Add(said.Node);
                _lastProgress = now;
                break;
            default:
                if (SenderOf(input) is { } party && _stuck.Contains(party) && !IsAwaited(party))
                {
                    _stuck.Remove(party);
                }

                break;
        }

        _hopelessSince = Possible < spec.KMin ? _hopelessSince ?? now : null;
        if (uploads.InWholeGroups >= spec.KMin)
        {
            _stragglersUntil ??= openedAt + (StragglerFactor * (now - openedAt > usual ? now - openedAt : usual));
        }
    }

    private static NodeId? SenderOf(CoordinatorInput input) =>
        input switch
        {
            CoordinatorInput.VectorReceived m => m.Party,
            CoordinatorInput.NodeSaid m => m.Node,
            CoordinatorInput.NodeDeparted m => m.Node,
            CoordinatorInput.NodeArrived m => m.Node,
            _ => null,
        };

    private bool IsAwaited(NodeId party) => uploads.PartOf(party).Part == NodePart.Training;
}
