namespace DemoFl.Simulation;

/// <summary>Promise P13: an honest leader unmasks a party with code only with parties that run its code.</summary>
internal sealed class CodePromises(CodePlan plan, Tally tally)
{
    /// <summary>The honest party behind each mask that has left with a vector.</summary>
    private readonly Dictionary<Hash256, Resident> _masked = [];
    private readonly List<Release> _releases = [];

    public void OnSubmitted(NodeHost party, (Seat Seat, Hash256 Mask)[] masks) =>
        Array.ForEach(masks, share => _masked[share.Mask] = party.Resident);

    public void OnReleased(Round round, IEnumerable<Hash256?> masks)
    {
        Hash256[] held = [.. masks.OfType<Hash256>()];
        _releases.Add(new Release(round, held));
    }

    /// <summary>An evil server may ask for a release before the vectors have left.</summary>
    public void AtEnd()
    {
        foreach (var release in _releases)
        {
            Resident[] parties = [.. release.Masks.Select(_masked.GetValueOrDefault).OfType<Resident>()];
            foreach (var party in parties.Where(party => plan.AnnouncedTo(party) is not null))
            {
                var other = Array.Find(parties, peer => plan.AnnouncedTo(peer) != plan.AnnouncedTo(party));
                Promise.Require(other is null, $"P13: round {release.Round} sums {party.Name} with {other?.Name}, which runs other code");
                tally.Count("releases of a party that requires signed code");
            }
        }
    }

    private sealed record Release(Round Round, Hash256[] Masks);
}
