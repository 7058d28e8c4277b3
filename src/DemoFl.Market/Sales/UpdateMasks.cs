using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// A trainer's pairwise masks (Bonawitz et al. 2017), added to its updates' plaintexts modulo n. They cancel only in the sum of all
/// updates to the same input of the same model. A sale ends if a trainer drops out, so masks are never recovered. Thread-safe.
/// </summary>
internal sealed class UpdateMasks(Sale sale, AccountKey key)
{
    private readonly Dictionary<Account, byte[]> _secrets = sale
        .Terms.Consents.Select(signed => (signed.Read(MarketJson.Default.OwnerConsent, c => c.Owner).Owner, Signed: signed))
        .Where(consent => consent.Owner != key.Account && sale.Terms.Trainers.Contains(consent.Owner))
        .ToDictionary(consent => consent.Owner, consent => key.SecretWith(consent.Signed));

    public SealedModel Apply(int model, SealedModel input, SealedModel update)
    {
        string label = SignedNumbers.TextOf("mask", sale, "", [model, input.Steps, .. input.Weights]);
        var masks = new BigInteger[update.Weights.Count];
        foreach (var other in sale.TrainersOf(model).Where(trainer => trainer != key.Account))
        {
            int sign = Math.Sign(string.CompareOrdinal(key.Account.Address, other.Address));
            foreach (var (i, mask) in RandomNumber.Derive(_secrets[other], label, sale.Key.N, masks.Length).Index())
            {
                masks[i] += sign * mask;
            }
        }

        return update with
        {
            Weights = [.. update.Weights.Zip(masks, sale.Key.AddPlain)],
        };
    }
}
