using System.Numerics;
using System.Text;
using System.Text.Json.Serialization;
using DemoFl.Tables;

namespace DemoFl.Market;

/// <summary>A buyer's specification of a model and its price. Owners consent to exactly this document.</summary>
internal sealed partial record ModelRequest
{
    /// <summary>Minimum number of owners: two trainers and one validator.</summary>
    public const int FewestOwners = 3;

    /// <summary>100 % in basis points.</summary>
    public const int Whole = 10_000;

    /// <summary>Maximum number of owners.</summary>
    public const int MostOwners = 100;

    private const int MostChecks = 20,
        MostLetters = 2_000,
        MostSteps = 1_000;

    /// <summary>The market's contract, which prevents replay on other markets.</summary>
    public required Account Market { get; init; }

    /// <summary>The contract that holds the payment; null only for a stored sale without <see cref="HasGuarantees"/>.</summary>
    public Account? Escrow { get; init; }

    /// <summary>Whether the buyer assigns the roles instead of the owners' verifiable draw.</summary>
    public bool BuyerAssignsRoles { get; init; }

    /// <summary>The paying account.</summary>
    public required Account Buyer { get; init; }

    /// <summary>The buyer's self-declared name.</summary>
    public required string BuyerName { get; init; }

    /// <summary>The model's name.</summary>
    public required string Title { get; init; }

    /// <summary>The intended use. Owners may allow only certain purposes.</summary>
    public required string Purpose { get; init; }

    /// <summary>The schema as JSON, including the target.</summary>
    public required string Schema { get; init; }

    /// <summary>Centre and scale of numeric columns.</summary>
    public required IReadOnlyDictionary<string, Usual> Usual { get; init; }

    /// <summary>The maximum total price.</summary>
    [JsonConverter(typeof(DecimalJson))]
    public required BigInteger Money { get; init; }

    /// <summary>The validators' combined share of the price, in basis points.</summary>
    public int ValidatorsPart { get; init; } = 2_000;

    /// <summary>The aggregator's share, in basis points.</summary>
    public int AggregatorPart { get; init; } = 1_000;

    /// <summary>The share that is split equally as the owners' fixed minimum reward, in basis points.</summary>
    public int MinimumPart { get; init; } = 1_500;

    /// <summary>Number of participating owners.</summary>
    public int Owners { get; init; } = 5;

    /// <summary>Number of gradient descent steps.</summary>
    public int Steps { get; init; } = 100;

    /// <summary>Number of validations during training.</summary>
    public int Checks { get; init; } = 5;

    /// <summary>Fraction of its rows that each owner uses; below 1 for a cheap trial.</summary>
    public double Sample { get; init; } = 1;

    /// <summary>Largest RMSE, in the target's unit, at which the model is sold; null for no limit.</summary>
    public double? LargestError { get; init; }

    /// <summary>Time after which the buyer can claim a refund.</summary>
    public required DateTimeOffset Deadline { get; init; }

    /// <summary>The buyer's Paillier modulus, under which the model is encrypted.</summary>
    public required BigInteger Key { get; init; }

    /// <summary>Proof that <see cref="Key"/> is a valid Paillier modulus.</summary>
    public IReadOnlyList<BigInteger>? KeyProof { get; init; }

    /// <summary>Number of validators: 30 % of the owners, like a held-out split.</summary>
    public int Validators => Math.Max(1, (int)Math.Round(0.3 * Owners));

    /// <summary>A trainer's expected payout.</summary>
    public BigInteger PayOfTrainer => Money * (Whole - ValidatorsPart - AggregatorPart) / Whole / (Owners - Validators);

    /// <summary>The highest least pay that holds in every completed sale. A missed threshold pays only the minimum reward.</summary>
    internal BigInteger LargestGuarantee => LargestError is null ? AffordablePay : MinimumReward;

    /// <summary>The highest pay that the price covers for all owners at once, whatever their roles.</summary>
    internal BigInteger AffordablePay => BigInteger.Min(PayOfTrainer, PartOf(Whole - AggregatorPart) / Owners);

    /// <summary>Every owner's pay for a completed training, even if the model is withheld.</summary>
    internal BigInteger MinimumReward => BigInteger.Min(PartOf(MinimumPart) / Owners, AffordablePay);

    internal BigInteger PartOf(int basisPoints) => Money * basisPoints / Whole;

    /// <summary>Verifies the key's proof. It is too slow for <see cref="Check"/>, which members run on every listed sale.</summary>
    /// <exception cref="InvalidDataException">The proof is missing or invalid.</exception>
    internal void CheckKeyProof()
    {
        if (!ModulusProof.Holds(Key, KeyProof))
        {
            throw new InvalidDataException("The buyer's Paillier key is not proved well formed. The buyer must order with a new key.");
        }
    }

    /// <summary>The columns.</summary>
    /// <exception cref="InvalidDataException">The columns are unsuitable for a model.</exception>
    public ModelColumns Columns() => new(TableSchema.Parse(Encoding.UTF8.GetBytes(Schema)), Usual);

    /// <summary>Validates the request.</summary>
    /// <exception cref="InvalidDataException">The request is invalid; the message lists every problem.</exception>
    /// <exception cref="ArgumentException">The key is invalid, or too short for the number of steps.</exception>
    public void Check()
    {
        (bool IsRight, string Complaint)[] rules =
        [
            (!string.IsNullOrWhiteSpace(Title) && !string.IsNullOrWhiteSpace(Purpose), "a title and a purpose are required"),
            (new[] { Title, Purpose, BuyerName }.All(t => t.Length <= MostLetters), $"texts are limited to {MostLetters} characters"),
            (Money.Sign > 0, "the price must be above 0"),
            (
                ValidatorsPart >= 0 && AggregatorPart >= 0 && (long)ValidatorsPart + AggregatorPart < Whole,
                "the validators' and aggregator's shares must be non-negative and leave a share for trainers"
            ),
            (MinimumPart is >= 0 and <= Whole, "the minimum reward must be 0 to 100 % of the price"),
            (Owners is >= FewestOwners and <= MostOwners, $"{FewestOwners} to {MostOwners} owners must take part"),
            (Steps is > 0 and <= MostSteps, $"there must be 1 to {MostSteps} steps"),
            (Checks is > 0 and <= MostChecks && Checks <= Steps, $"there must be 1 to {MostChecks} validations, and no more than steps"),
            (Sample is > 0 and <= 1, "the sample fraction must be above 0 and at most 1"),
            (LargestError is null or > 0, "the maximum RMSE must be above 0"),
        ];
        string[] wrong = [.. rules.Where(r => !r.IsRight).Select(r => r.Complaint)];
        if (wrong.Length > 0)
        {
            throw new InvalidDataException($"The order is invalid: {string.Join("; ", wrong)}.");
        }

        var columns = Columns();
        if (!Key.IsZero)
        {
            // Check the key length before any owner consents or the buyer pays.
            Sale.OrderOf(columns, this, rowSize: 1).Check(new PaillierPublicKey(Key), largestFirst: 1);
        }
    }
}
