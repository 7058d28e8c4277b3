using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>
/// The rules by which the roll call of a run with <see cref="CoordinatorRules.SettleAfter"/> may do without a site (promise P11). Only two
/// causes count: the host reports that the site is away, or the site declines as too small. The run waits for every other site, and
/// ends at its refusal.
/// </summary>
internal sealed class SiteSettlement(CoordinatorRules rules, Membership members)
{
    public const string TooSmallReason = "it has fewer persons than min-rows, or than its owner's minimum";
    public const string AwayReason = "it did not come within settle-after";

    /// <summary>The sites that the host has last reported as away. One of them may have joined since.</summary>
    public ValueList<string> Away { get; set; }

    /// <summary>The number of parties without which the roll call does not open.</summary>
    public int Needed
    {
        get
        {
            var connected = members.Unsorted.Where(member => member.HasData).Select(member => member.Name);
            int away = Away.Intersect(rules.Sites).Except(connected).Count();
            return Math.Max(rules.KMin, rules.MinimumNodes - away);
        }
    }

    public static Diagnostic WarningOf(string site, string reason) =>
        TrainingCodes.SiteLeftOut.Of(site, $"The job's sites have settled without {site}: {reason}.");

    /// <summary>The parties that failed a roll call by being too small; none if it had another fault, or lacks a reply.</summary>
    public static NodeId[] TooSmallIn(CoordinatorRound round)
    {
        NodeId[] absent = [.. round.Spec.Participants.Where(party => round.AbsenceOf(party) is not null)];
        return round.HasFailedRollCall && Array.TrueForAll(absent, round.IsTooSmall) ? absent : [];
    }

    /// <summary>The end of a run that has too few sites without the small ones.</summary>
    public NextStep.End TooFew(IEnumerable<string> tooSmall, int remaining) =>
        new(
            false,
            $"too few persons at {string.Join(", ", tooSmall.Order(StringComparer.Ordinal))}, and the other {remaining} sites are "
                + $"fewer than k-min = {rules.KMin}; name more sites"
        );

    /// <summary>Adds the names of the missing sites to a fixed set.</summary>
    public PartyRecord WithMissing(PartyRecord record, string[] tooSmall)
    {
        var away = rules.Sites.Except(record.Parties.Select(party => party.Name)).Except(tooSmall);
        return record with { TooSmall = new(tooSmall.Order(StringComparer.Ordinal)), Away = new(away.Order(StringComparer.Ordinal)) };
    }
}
