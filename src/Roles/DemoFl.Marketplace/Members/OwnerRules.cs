using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>An owner's policy for a dataset, applied to every request.</summary>
internal sealed record OwnerRules
{
    /// <summary>The least pay for a completed training, in either role.</summary>
    [JsonConverter(typeof(DecimalJson))]
    public BigInteger LeastPay { get; init; }

    /// <summary>Keywords, one of which the purpose must contain as whole words. Empty allows any purpose.</summary>
    public IReadOnlyList<string> Purposes { get; init; } = [];

    /// <summary>Allowed buyers. Empty allows all.</summary>
    public IReadOnlyList<Account> Buyers { get; init; } = [];

    /// <summary>Whether every order needs manual approval, rather than only a buyer's first.</summary>
    public bool AsksAlways { get; init; } = true;

    /// <summary>Differs between any two policies, so that a form can name the one that it has shown.</summary>
    [JsonIgnore]
    public string Version
    {
        get
        {
            string text = $"{LeastPay}\n{AsksAlways}\n{string.Join(' ', Buyers)}\n{string.Join('\n', Purposes)}";
            return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
        }
    }

    /// <summary>The reason why the policy rejects a request; null if it allows it.</summary>
    public string? ObjectionTo(ModelRequest request)
    {
        if (Buyers.Count > 0 && !Buyers.Contains(request.Buyer))
        {
            return "Your rules exclude this buyer.";
        }

        if (Purposes.Count > 0 && !Purposes.Any(keyword => HasWords(request.Purpose, keyword)))
        {
            return "Your rules exclude this purpose.";
        }

        if (request.AffordablePay < LeastPay)
        {
            return "It pays less than your rules ask for.";
        }

        if (request.LargestGuarantee < LeastPay)
        {
            return "If the model misses its quality threshold, it pays less than your rules ask for. Lower your least pay to take part.";
        }

        return null;
    }

    /// <summary>Whether a consent under earlier rules would now be refused, ask for more pay, or need a person.</summary>
    public bool AreStricterFor(ModelRequest request, OwnerRules earlier)
    {
        bool isNewlyExcluded = ObjectionTo(request) is not null && earlier.ObjectionTo(request) is null;
        return isNewlyExcluded || LeastPay > earlier.LeastPay || (AsksAlways && !earlier.AsksAlways);
    }

    /// <summary>A hyphen joins words, so "non-commercial" does not have "commercial".</summary>
    private static bool HasWords(string purpose, string keyword)
    {
        const string PartOfWord = @"[\w\p{Pd}]";
        var words = keyword.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(Regex.Escape);
        string pattern = $@"(?<!{PartOfWord}){string.Join(@"\s+", words)}(?!{PartOfWord})";
        return Regex.IsMatch(purpose, pattern, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, TimeSpan.FromSeconds(10));
    }
}
