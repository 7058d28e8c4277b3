using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Checks;

/// <summary>Detects the bias of a robust aggregation rule: parties that it never selects, and changes that it caps.</summary>
internal sealed class RobustRuleCheck(Func<NodeId, string> nameOf)
{
    /// <summary>Parties are named if a rule that selects at random would pass over any party so often with at most this chance.</summary>
    private const double Significance = 1e-3;

    private const int MaxNames = 10;

    /// <summary>For each party, the chance of its exclusions under random selection; infinite after a round that represents it.</summary>
    private readonly Dictionary<NodeId, double> _chances = [];

    public List<Diagnostic> Check(CheckedRound round)
    {
        List<Diagnostic> warnings = [];
        var excluded = round.Step.Excluded;
        foreach (var (index, party) in round.Parties.Index())
        {
            double share = (double)excluded.Count / round.Parties.Count;
            _chances[party] = excluded.Contains(index) ? _chances.GetValueOrDefault(party, 1) * share : double.PositiveInfinity;
        }

        var neverSelected = _chances.Where(party => party.Value * _chances.Count <= Significance).Select(party => nameOf(party.Key));
        if (round.IsLast && neverSelected.Order(StringComparer.Ordinal).ToArray() is [_, ..] names)
        {
            string more = names.Length > MaxNames ? $" and {names.Length - MaxNames} more" : "";
            warnings.Add(
                TrainingCodes.RuleExcludesParties.Of(
                    $"the aggregation rule excluded {string.Join(", ", names.Take(MaxNames))}{more} in every round, so the model "
                        + "lacks their data. If they are honest, use a rule that selects no parties, such as geometric-median"
                )
            );
        }

        // The aggregate is tested and not the updates, because capping an attacker does no harm.
        if (Magnitude.OfDifference(round.Before.Parameters, round.After.Parameters) >= OpenUpdate.MaxChange / 2)
        {
            warnings.Add(
                TrainingCodes.RuleCapsUpdates.Of(
                    "a value of the model changes at or near a robust rule's cap of 65,536 a round, so it may lag behind. "
                        + "Scale the features"
                )
            );
        }

        GC.KeepAlive(round);
        return warnings;
    }
}
