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
internal sealed record ModelOffer(
    ReadOnlyMemory<byte> Terms,
    Account Aggregator,
    IReadOnlyList<Account> Trainers,
    IReadOnlyList<Account> Validators,
    int ValidatorsPart,
    int AggregatorPart,
    DateTimeOffset Deadline,
    BigInteger LargestError
);
