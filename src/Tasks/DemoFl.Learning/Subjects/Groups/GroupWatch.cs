using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Enforces the server's assignment of parties to groups: any two rounds have identical or disjoint parties, without dropouts.
/// </summary>
internal sealed class GroupWatch
{
    private readonly Dictionary<NodeId, ImmutableArray<NodeId>> _groups = [];
    private bool _isEnforced;

    /// <summary>Returns the reason to refuse a roll call, or null. Groups are enforced from the next training round on.</summary>
    public string? Objection()
    {
        _isEnforced = true;
        return _groups.Count > 0 ? "the parties are already assigned to groups, and regrouping would expose individual updates" : null;
    }

    /// <summary>Returns a training round's violation of the groups, or null.</summary>
    public string? Objection(RoundSpec round)
    {
        if (!_isEnforced || round.Training.Stage != TrainingStage.Training)
        {
            return null;
        }

        if (round.KMin != round.Participants.Length)
        {
            return "the round allows dropouts, and a group's sum needs every member";
        }

        if (round.Participants.Any(party => _groups.TryGetValue(party, out var known) && !known.SequenceEqual(round.Participants)))
        {
            return "the round does not match the assigned groups: differencing would expose individual updates";
        }

        foreach (var party in round.Participants)
        {
            _groups[party] = round.Participants;
        }

        return null;
    }
}
