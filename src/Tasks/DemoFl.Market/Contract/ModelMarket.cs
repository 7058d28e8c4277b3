using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Client of the calls that both contracts have: stages, payouts, refunds and withdrawals. <c>ModelMarket.sol</c> documents each call.
/// That contract identifies a market, and holds only the money of stored sales. Orders go to <see cref="ModelEscrow"/>.
/// </summary>
internal sealed class ModelMarket(IChain chain, Account contract)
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

        /// <summary>The model missed the quality threshold, and only minimum rewards are credited.</summary>
        Withheld,
    }

    /// <summary>The contract's address.</summary>
    public Account Contract => contract;

    /// <summary>Deploys the contract.</summary>
    public static async Task<ModelMarket> CreateAsync(Wallet creator, CancellationToken stop)
    {
        var made = await creator.SendAsync(to: null, ContractCall.BytecodeOf(nameof(ModelMarket)), BigInteger.Zero, stop);
        return new ModelMarket(creator.Chain, made!.Value);
    }

    /// <summary>Total funds held by the contract.</summary>
    public Task<BigInteger> MoneyAsync(CancellationToken stop) => chain.BalanceOfAsync(contract, stop);

    /// <summary>Number of the model ordered with this hash of terms; 0 if there is none.</summary>
    public Task<BigInteger> NumberOfAsync(ReadOnlyMemory<byte> terms, CancellationToken stop) =>
        AskAsync(new ContractCall("modelBy(bytes32)").With(terms.Span), stop);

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

    /// <summary>State of a model's order.</summary>
    public async Task<Stage> StageOfAsync(BigInteger model, CancellationToken stop) =>
        (Stage)(int)await AskAsync(new ContractCall("stageOf(uint256)").With(model), stop);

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
