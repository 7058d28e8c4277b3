using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Market;

/// <summary>
/// Draws roles by commit and reveal. Each consent commits to a secret, which its owner reveals for one set of consents only. One honest
/// owner therefore makes the draw unpredictable, and the others can only abort it.
/// </summary>
internal static class RoleDraw
{
    public static string SecretOf(ReadOnlySpan<byte> salt, SignedText request) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(salt, [.. "draw"u8, .. request.Hash()]));

    public static string CommitmentTo(string secret) => Hash($"commitment {secret}");

    /// <summary>Identifies a set of consents, in any order.</summary>
    public static string IdOf(IEnumerable<SignedText> consents) => HashOfSet(consents.Select(c => c.Text));

    /// <summary>Shuffles the owners; the first become validators. The order of the arguments' items has no effect.</summary>
    public static Account[] Shuffle(IEnumerable<Account> owners, IEnumerable<string> secrets)
    {
        string seed = HashOfSet(secrets);
        return [.. owners.OrderBy(owner => Hash($"{seed} {owner}"), StringComparer.Ordinal)];
    }

    /// <exception cref="InvalidDataException">The roles do not follow from the committed secrets.</exception>
    public static void Verify(SaleTerms terms, ModelRequest request, IReadOnlyList<OwnerConsent> consents)
    {
        if (!FollowsDraw(terms, request, consents))
        {
            throw new InvalidDataException("The roles in the terms do not follow from the owners' draw.");
        }
    }

    private static bool FollowsDraw(SaleTerms terms, ModelRequest request, IReadOnlyList<OwnerConsent> consents)
    {
        var commitments = consents.Select(c => c.Draw);
        if (terms.Draw is not { } secrets || !secrets.Select(CommitmentTo).SequenceEqual(commitments))
        {
            return false;
        }

        var asConsented = request with { Owners = consents.Count };
        if (consents.Count > request.Owners || terms.Validators.Count != asConsented.Validators)
        {
            return false;
        }

        if (request.BuyerAssignsRoles)
        {
            return true;
        }

        var drawn = Shuffle(consents.Select(c => c.Owner), secrets);
        return terms.Validators.Concat(terms.Trainers).SequenceEqual(drawn);
    }

    private static string HashOfSet(IEnumerable<string> texts) => Hash(string.Concat(texts.Select(Hash).Order(StringComparer.Ordinal)));

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
