using System.Numerics;
using System.Text.Json.Serialization;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>An owner's policy for a dataset, applied to every request.</summary>
internal sealed record OwnerRules
{
    /// <summary>The least pay for a completed training, in either role.</summary>
    [JsonConverter(typeof(DecimalJson))]
    public BigInteger LeastPay { get; init; }

    /// <summary>Keywords, one of which the purpose must contain. Empty allows any purpose.</summary>
    public IReadOnlyList<string> Purposes { get; init; } = [];

    /// <summary>Allowed buyers. Empty allows all.</summary>
    public IReadOnlyList<Account> Buyers { get; init; } = [];

    /// <summary>Whether every order needs manual approval, rather than only a buyer's first.</summary>
    public bool AsksAlways { get; init; } = true;

    /// <summary>The reason why the policy rejects a request; null if it allows it.</summary>
    public string? ObjectionTo(ModelRequest request)
    {
        if (Buyers.Count > 0 && !Buyers.Contains(request.Buyer))
        {
            return "Your rules exclude this buyer.";
        }

        if (Purposes.Count > 0 && !Purposes.Any(p => request.Purpose.Contains(p, StringComparison.OrdinalIgnoreCase)))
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
}
