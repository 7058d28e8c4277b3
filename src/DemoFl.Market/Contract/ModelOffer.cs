using System.Numerics;

namespace DemoFl.Market;

/// <summary>A buyer's offer, as submitted to the contract.</summary>
/// <param name="Terms">Hash of the sale's terms.</param>
/// <param name="Aggregator">The account that aggregates the owners' updates.</param>
/// <param name="Trainers">Owners of the training data.</param>
/// <param name="Validators">Owners of the validation data.</param>
/// <param name="ValidatorsPart">The validators' combined share of the price, in basis points.</param>
/// <param name="AggregatorPart">The aggregator's share, in basis points.</param>
/// <param name="Deadline">Time after which the buyer can claim a refund.</param>
/// <param name="LargestError">Trainers are paid for a model of this mean squared error or less.</param>
/// <param name="IsLegacy">Uses DeltaML's 2019 payout rule, under which bad data earns nearly as much as good data.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ModelOffer(
    ReadOnlyMemory<byte> Terms,
    Account Aggregator,
    IReadOnlyList<Account> Trainers,
    IReadOnlyList<Account> Validators,
    int ValidatorsPart,
    int AggregatorPart,
    DateTimeOffset Deadline,
    BigInteger LargestError,
    bool IsLegacy = false
);

/// <summary>An order as stored in the contract.</summary>
/// <param name="Buyer">The paying account.</param>
/// <param name="Aggregator">The account that aggregates the owners' updates.</param>
/// <param name="Money">The amount paid into escrow.</param>
/// <param name="Deadline">Time after which the buyer can claim a refund.</param>
/// <param name="Terms">Hash of the sale's terms.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PaidOffer(Account Buyer, Account Aggregator, BigInteger Money, DateTimeOffset Deadline, ReadOnlyMemory<byte> Terms);
