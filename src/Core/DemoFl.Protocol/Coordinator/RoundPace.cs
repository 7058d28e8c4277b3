using System.Collections.Immutable;
using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>
/// Learns how long a run's rounds take. Under a <see cref="CoordinatorRules.DeadlineCap"/>, it holds the next round back for a share of
/// that time while parties of the last one are away, since a party that misses the opening misses the whole round.
/// </summary>
internal sealed class RoundPace(CoordinatorRules rules, Membership members, bool isResumed)
{
    private const double ShareOfARound = 0.25;
    private const int NamesShown = 10;

    /// <summary>The weight of the past after each commit. An evaluation between two long rounds must not erase their time.</summary>
    private const double Decay = 0.75;

    /// <summary>A party that misses a round of a few seconds loses little.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);

    private readonly HashSet<NodeId> _away = [];
    private HashSet<NodeId> _parties = [];
    private TimeSpan _since;

    /// <summary>Fixed once the wait has begun, so that a party that keeps reconnecting cannot prolong it.</summary>
    private TimeSpan? _until;

    /// <summary>A restarted coordinator knows neither the last round's parties nor its time. It counts nodes, and asks them.</summary>
    private bool _isResumed = isResumed;

    /// <summary>The time of uploads in the slowest recent round.</summary>
    public TimeSpan Usual { get; private set; }

    /// <summary>The end of the wait that <see cref="Awaits"/> last reported, or null.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>When the open round counts as unusually slow; null without an earlier round, or once that was reported.</summary>
    public TimeSpan? Overdue { get; private set; }

    /// <summary>Notes a node that has left or joined: it has lost its place in the open round either way.</summary>
    public void Lose(NodeId node, TimeSpan now)
    {
        if (_parties.Contains(node) && _away.Add(node))
        {
            _since = now;
        }
    }

    /// <summary>Takes a joining node's word for the length of its training, until this coordinator has opened a round.</summary>
    public void Hear(TimeSpan training) => Raise(_isResumed ? training : TimeSpan.Zero);

    /// <summary>Starts the wait anew, because only now enough nodes are back from an outage.</summary>
    public void Regather(TimeSpan now)
    {
        _since = now;
        _until = null;
    }

    /// <summary>Whether the next round still waits for parties.</summary>
    public bool Awaits(Func<NodeId, bool> isEligible, TimeSpan now)
    {
        _away.RemoveWhere(node => isEligible(node));
        int eligible = rules.EffectiveLeaders == 0 ? members.PartyCount : members.KeyedPartyCount;
        bool isAnybodyAway = _isResumed ? eligible < rules.AwaitedNodes : _away.Count > 0;
        var wait = ShareOfARound * Usual;
        bool waits = rules.DeadlineCap is not null && isAnybodyAway && wait >= ShortestWait;
        if (waits)
        {
            _until ??= _since + wait;
        }

        Deadline = waits && now < _until ? _until : null;
        return Deadline is not null;
    }

    /// <summary>The event that says for whom the round waits.</summary>
    public CoordinatorEvent Waiting(TimeSpan now) =>
        _isResumed
            ? new CoordinatorEvent.WaitingForNodes(members.PartyCount, rules.AwaitedNodes)
            : new CoordinatorEvent.WaitingForParties([.. _away.OrderBy(node => node.Value)]) { AtMost = Deadline - now };

    /// <summary>Names the parties for which an overdue round waits, since a hung trainer would otherwise hold it up in silence.</summary>
    public void Remind(RoundCourse round, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (!(now >= Overdue))
        {
            return;
        }

        Overdue = null;
        var training = _parties.Where(party => round.PartOf(party).Part == NodePart.Training);
        var awaited = training.Select(party => members.Find(party)?.Name);
        if (
            round.Spec is { } spec
            && round.Standing!.In < spec.KMin
            && awaited.OfType<string>().Order(StringComparer.Ordinal).ToArray() is [_, ..] names
        )
        {
            string some = string.Join(", ", names.Take(NamesShown)) + (names.Length > NamesShown ? " and others" : "");
            string reason =
                $"{spec.InWords()} takes far longer than earlier ones, and waits for {some} until deadline-cap. "
                + "Restart a trainer that hangs";
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Warning(TrainingCodes.RoundOverdue.Of(some, reason))));
        }
    }

    public void Open(ImmutableArray<NodeId> parties, TimeSpan now, bool isRoutine)
    {
        // Earlier rounds say nothing about the time that a driver's next function takes.
        bool hasExpectedTime = isRoutine && rules.DeadlineCap is not null && Usual != default;
        var slow = UploadPatience.StragglerFactor * Usual;
        var patience = slow > rules.UploadDeadline ? slow : rules.UploadDeadline;
        Overdue = hasExpectedTime ? now + patience : null;
        _parties = rules.DeadlineCap is null ? [] : [.. parties];
        _isResumed = false;
        _until = null;
        _away.Clear();
    }

    public void Conclude(CoordinatorRound round)
    {
        Overdue = null;
        Usual *= round.Commit is null ? 1 : Decay;
        Raise(round.UploadTime);
    }

    private void Raise(TimeSpan time) => Usual = TimeSpan.FromTicks(Math.Clamp(time.Ticks, Usual.Ticks, rules.LatestUpload.Ticks));
}
