using System.Numerics;
using Nethereum.ABI;
using Nethereum.Util;

namespace DemoFl.Market;

/// <summary>Sender, value and arguments of <c>order</c>, which <c>ModelEscrow.sol</c> documents.</summary>
internal sealed record EscrowOrder(
    Account Buyer,
    BigInteger Money,
    ReadOnlyMemory<byte> Terms,
    Account Aggregator,
    IReadOnlyList<Account> Owners,
    IReadOnlyList<BigInteger> Guaranteed,
    int Trainers,
    BigInteger Minimum,
    BigInteger Fee,
    DateTimeOffset Deadline,
    long LargestError
)
{
    /// <summary>Derives every parameter from the signed request and consents.</summary>
    public static EscrowOrder Of(Sale sale)
    {
        var request = sale.AsStarted;
        var terms = sale.Terms;
        BigInteger validatorFee = request.PartOf(request.ValidatorsPart) / terms.Validators.Count;
        BigInteger FloorOf(Account owner) => BigInteger.Max(request.MinimumReward, sale.Consents[owner].LeastPay);
        Account[] owners = [.. terms.Trainers, .. terms.Validators];
        var ofValidators = terms.Validators.Select(v => BigInteger.Max(FloorOf(v), validatorFee));
        BigInteger[] guaranteed = [.. terms.Trainers.Select(FloorOf), .. ofValidators];
        int trainers = terms.Trainers.Count;
        BigInteger fee = request.PartOf(request.AggregatorPart);
        long largestError = (long)BigInteger.Min(sale.LargestError(), long.MaxValue);
        return new EscrowOrder(
            request.Buyer,
            request.Money,
            sale.Hash,
            terms.Aggregator,
            owners,
            guaranteed,
            trainers,
            request.MinimumReward,
            fee,
            request.Deadline,
            largestError
        );
    }

    /// <summary>The ID that the contract gives this order.</summary>
    public BigInteger Id()
    {
        byte[] callHash = Sha3Keccack.Current.CalculateHash(Call().ToBytes());
        ABIValue[] values = [new("address", Buyer.Address), new("uint256", Money), new("bytes32", callHash)];
        return ContractCall.NumberIn(new ABIEncode().GetSha3ABIEncoded(values), word: 0);
    }

    public ContractCall Call()
    {
        var call = new ContractCall("order(bytes32,address,address[],uint256[],uint8,uint256,uint256,uint64,uint64)");
        call = call.With(Terms.Span).With(Aggregator);
        call = call.With(Owners).With(Guaranteed).With(Trainers);
        call = call.With(Minimum).With(Fee);
        return call.With(Deadline.ToUnixTimeSeconds()).With(LargestError);
    }

    /// <summary>The buyer's cost if the order were settled at these errors, up to rounding of one wei per trainer.</summary>
    public BigInteger CostAt(long baseline, long best)
    {
        BigInteger committed = Guaranteed.Aggregate(Fee, BigInteger.Add);
        if (best > LargestError)
        {
            return (Minimum * Owners.Count) + BigInteger.Min(Fee, Minimum);
        }

        if (best < baseline)
        {
            return committed + ((Money - committed) * (baseline - best) / baseline);
        }

        return committed;
    }
}
