using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// A trainer's pairwise masks (Bonawitz et al. 2017), added to its updates' plaintexts modulo n. They cancel only in the sum of all
/// updates to the same input of the same model. A sale ends if a trainer drops out, so masks are never recovered. Thread-safe.
/// </summary>
internal sealed class UpdateMasks(Sale sale, AccountKey key)
{
    private readonly Dictionary<Account, byte[]> _secrets = SecretsWithOtherTrainers(sale, key);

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

    private static Dictionary<Account, byte[]> SecretsWithOtherTrainers(Sale sale, AccountKey key)
    {
        Dictionary<Account, byte[]> secrets = [];
        foreach (var signed in sale.Terms.Consents)
        {
            var owner = signed.Read(MarketJson.Default.OwnerConsent, c => c.Owner).Owner;
            if (owner != key.Account && sale.Terms.Trainers.Contains(owner))
            {
                secrets.Add(owner, key.SecretWith(signed));
            }
        }

        return secrets;
    }
}
