using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>An owner's policy with the count of rounds that it needs: judges what a server asks of this node.</summary>
/// <param name="Policy">What the owner accepts.</param>
/// <param name="Budget">The rounds so far; required where the policy limits them.</param>
internal sealed record OwnerRules(OwnerPolicy Policy, RoundBudget? Budget = null)
{
    /// <summary>
    /// What keeps this node from being a party of a round, or null. The owner reads all of it; the coordinator is told which settings, and not
    /// what they are set to.
    /// </summary>
    internal PartyRefusal? OfRound(RoundOrder spec, LeaderSet? leaders, NodeId self, string? dataset = null)
    {
        var (total, today) = Budget?.Used ?? default;
        PolicyRefusal?[] refusals =
        [
            .. Policy.Refuses(JobFacts.Of(spec, leaders) with { Dataset = dataset }),
            leaders is null ? null : Policy.Refuses(leaders, self),
            .. Policy.CountsRounds ? Policy.Refuses(total, today) : [],
        ];
        return Refusal([.. refusals.OfType<PolicyRefusal>()]);
    }

    /// <summary>Combines the refusals; null if there are none.</summary>
    internal static PartyRefusal? Refusal(PolicyRefusal[] refusals) => refusals.Length == 0 ? null : new(
        $"the policy refuses {string.Join("; ", refusals.AsEnumerable())}",
        $"its owner's policy ({string.Join(", ", refusals.Select(r => r.Advice is null ? r.Setting : $"{r.Setting}: {r.Advice}"))})");
}
