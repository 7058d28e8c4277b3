using System.Numerics;

namespace DemoFl.Market;

/// <summary>Puts orders into the first contract, as the stored chains of markets have them.</summary>
internal static class FirstContractOrders
{
    /// <returns>The model's number. The same terms return the same number, and are paid once.</returns>
    public static async Task<BigInteger> OrderAsync(
        this ModelMarket market,
        Wallet buyer,
        BigInteger money,
        ModelOffer offer,
        CancellationToken stop
    )
    {
        if (await market.NumberOfAsync(offer.Terms, stop) is { IsZero: false } earlier)
        {
            return earlier;
        }

        var call = new ContractCall("order(bytes32,address,address[],address[],uint16,uint16,uint64,uint256,bool)");
        call = call.With(offer.Terms.Span).With(offer.Aggregator);
        call = call.With(offer.Trainers).With(offer.Validators);
        call = call.With((BigInteger)offer.ValidatorsPart).With((BigInteger)offer.AggregatorPart);
        call = call.With((BigInteger)offer.Deadline.ToUnixTimeSeconds());
        call = call.With(offer.LargestError).With(false);
        await market.SendAsync(buyer, call, stop, money);
        return await market.NumberOfAsync(offer.Terms, stop);
    }

    /// <summary>Accepts the terms as an owner and commits to its data, both by hash.</summary>
    public static Task AcceptAsync(
        this ModelMarket market,
        Wallet owner,
        BigInteger model,
        ReadOnlyMemory<byte> terms,
        ReadOnlyMemory<byte> data,
        CancellationToken stop
    ) => market.SendAsync(owner, new ContractCall("accept(uint256,bytes32,bytes32)").With(model).With(terms.Span).With(data.Span), stop);

    /// <summary>Reports an intermediate validation error as the aggregator.</summary>
    public static Task CheckAsync(this ModelMarket market, Wallet who, BigInteger model, int step, BigInteger error, CancellationToken stop)
    {
        var call = new ContractCall("check(uint256,uint256,uint256)");
        return market.SendAsync(who, call.With(model).With((BigInteger)step).With(error), stop);
    }

    /// <summary>Reports the final errors as the aggregator or a validator. The contract pays out once their reports agree.</summary>
    public static Task FinishAsync(
        this ModelMarket market,
        Wallet who,
        BigInteger model,
        BigInteger first,
        BigInteger last,
        IReadOnlyList<BigInteger> others,
        CancellationToken stop
    )
    {
        var call = new ContractCall("finish(uint256,uint256,uint256,uint256[])");
        return market.SendAsync(who, call.With(model).With(first).With(last).With(others), stop);
    }
}
