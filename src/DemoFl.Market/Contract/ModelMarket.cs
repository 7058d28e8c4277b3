using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Client of the escrow contract that holds buyers' payments and pays participants. <c>ModelMarket.sol</c> documents each call.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelMarket(IChain chain, Account contract)
{
    /// <summary>State of an order in the contract.</summary>
    public enum Stage
    {
        /// <summary>There is no such model.</summary>
        None,

        /// <summary>Waiting for the owners to accept.</summary>
        Offered,

        /// <summary>All owners have accepted.</summary>
        Training,

        /// <summary>Payouts are credited.</summary>
        Paid,

        /// <summary>The buyer is refunded in full.</summary>
        GivenBack,

        /// <summary>The model missed the quality threshold, and only minimum rewards are credited. Second contract only.</summary>
        Withheld,
    }

    /// <summary>The contract's address.</summary>
    public Account Contract => contract;

    /// <summary>Deploys the contract.</summary>
    public static async Task<ModelMarket> CreateAsync(Wallet creator, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(creator);
        var made = await creator.SendAsync(to: null, ContractCall.BytecodeOf(nameof(ModelMarket)), BigInteger.Zero, stop);
        return new ModelMarket(creator.Chain, made!.Value);
    }

    /// <summary>Total funds held by the contract.</summary>
    public Task<BigInteger> MoneyAsync(CancellationToken stop) => chain.BalanceOfAsync(contract, stop);

    /// <summary>Orders a model and pays into escrow. Idempotent: the same terms return the same number and are paid once.</summary>
    /// <returns>The model's number.</returns>
    /// <exception cref="ContractRefusalException">The transaction reverts.</exception>
    public async Task<BigInteger> OrderAsync(Wallet buyer, BigInteger money, ModelOffer offer, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(buyer);
        ArgumentNullException.ThrowIfNull(offer);
        if (await NumberOfAsync(offer.Terms, stop) is { IsZero: false } earlier)
        {
            return earlier;
        }

        var call = new ContractCall("order(bytes32,address,address[],address[],uint16,uint16,uint64,uint256,bool)");
        call = call.With(offer.Terms.Span).With(offer.Aggregator);
        call = call.With(offer.Trainers).With(offer.Validators);
        call = call.With((BigInteger)offer.ValidatorsPart).With((BigInteger)offer.AggregatorPart);
        call = call.With((BigInteger)offer.Deadline.ToUnixTimeSeconds());
        call = call.With(offer.LargestError).With(offer.IsLegacy);
        await SendAsync(buyer, call, stop, money);
        return await NumberOfAsync(offer.Terms, stop);
    }

    /// <summary>Number of the model ordered with this hash of terms; 0 if there is none.</summary>
    public Task<BigInteger> NumberOfAsync(ReadOnlyMemory<byte> terms, CancellationToken stop) =>
        AskAsync(new ContractCall("modelBy(bytes32)").With(terms.Span), stop);

    /// <summary>Accepts the terms as an owner and commits to its data, both by hash.</summary>
    public Task AcceptAsync(
        Wallet owner,
        BigInteger model,
        ReadOnlyMemory<byte> terms,
        ReadOnlyMemory<byte> data,
        CancellationToken stop
    ) => SendAsync(owner, new ContractCall("accept(uint256,bytes32,bytes32)").With(model).With(terms.Span).With(data.Span), stop);

    /// <summary>Reports an intermediate validation error as the aggregator.</summary>
    public Task CheckAsync(Wallet aggregator, BigInteger model, int step, BigInteger meanError, CancellationToken stop) =>
        SendAsync(aggregator, new ContractCall("check(uint256,uint256,uint256)").With(model).With((BigInteger)step).With(meanError), stop);

    /// <summary>Reports the final errors as the aggregator or a validator. The contract pays out once their reports agree.</summary>
    public Task FinishAsync(
        Wallet who,
        BigInteger model,
        BigInteger first,
        BigInteger last,
        IReadOnlyList<BigInteger> others,
        CancellationToken stop
    ) =>
        SendAsync(who, new ContractCall("finish(uint256,uint256,uint256,uint256[])").With(model).With(first).With(last).With(others), stop);

    /// <summary>Refunds the buyer in full, after the deadline or before training starts.</summary>
    public Task GiveBackAsync(Wallet who, BigInteger model, CancellationToken stop) =>
        SendAsync(who, new ContractCall("giveBack(uint256)").With(model), stop);

    /// <summary>Withdraws the caller's credit.</summary>
    public Task FetchAsync(Wallet who, CancellationToken stop) => SendAsync(who, new ContractCall("fetch()"), stop);

    /// <summary>An account's withdrawable credit.</summary>
    public Task<BigInteger> OwedToAsync(Account who, CancellationToken stop) => AskAsync(new ContractCall("owed(address)").With(who), stop);

    /// <summary>An account's payout for a model; for the buyer, the refund.</summary>
    public Task<BigInteger> EarnedAsync(BigInteger model, Account who, CancellationToken stop) =>
        AskAsync(new ContractCall("earned(uint256,address)").With(model).With(who), stop);

    /// <summary>An owner's data commitment; zeros if it has not accepted.</summary>
    public async Task<byte[]> DataOfAsync(BigInteger model, Account who, CancellationToken stop) =>
        await AnswerAsync(new ContractCall("dataOf(uint256,address)").With(model).With(who), stop);

    /// <summary>State of a model's order.</summary>
    public async Task<Stage> StageOfAsync(BigInteger model, CancellationToken stop) =>
        (Stage)(int)await AskAsync(new ContractCall("stageOf(uint256)").With(model), stop);

    /// <summary>A model's order and escrowed amount.</summary>
    public async Task<PaidOffer> OfferOfAsync(BigInteger model, CancellationToken stop)
    {
        byte[] words = await AnswerAsync(new ContractCall("offerOf(uint256)").With(model), stop);
        var buyer = ContractCall.AccountIn(words, 0);
        var aggregator = ContractCall.AccountIn(words, 1);
        var money = ContractCall.NumberIn(words, 2);
        var deadline = DateTimeOffset.FromUnixTimeSeconds((long)ContractCall.NumberIn(words, 3));
        var terms = words.AsMemory(4 * ContractCall.WordBytes, ContractCall.WordBytes);
        return new PaidOffer(buyer, aggregator, money, deadline, terms);
    }

    /// <summary>State of an order in the newest block that has enough confirmations.</summary>
    internal async Task<Stage> ConfirmedStageOfAsync(BigInteger model, CancellationToken stop)
    {
        var confirmed = chain is EthereumNode node ? new ModelMarket(await node.ConfirmedAsync(stop), contract) : this;
        return await confirmed.StageOfAsync(model, stop);
    }

    internal Task<Account?> SendAsync(Wallet who, ContractCall call, CancellationToken stop, BigInteger money = default) =>
        who.SendAsync(contract, call.ToBytes(), money, stop);

    private async Task<BigInteger> AskAsync(ContractCall call, CancellationToken stop) =>
        ContractCall.NumberIn(await AnswerAsync(call, stop), 0);

    private async Task<byte[]> AnswerAsync(ContractCall call, CancellationToken stop)
    {
        byte[] answer = await chain.AskAsync(new ChainCall(contract, contract, call.ToBytes(), BigInteger.Zero), stop);
        return answer.Length >= ContractCall.WordBytes ? answer : throw new ContractRefusalException($"There is no market at {contract}.");
    }
}
