using System.Numerics;

namespace DemoFl.Market;

/// <summary>Client of the market's second contract. <c>ModelEscrow.sol</c> documents each call.</summary>
internal sealed class ModelEscrow(IChain chain, Account address)
{
    /// <summary>Upper bound on the gas of an owner's transactions in one sale.</summary>
    public const long OwnerGas = 250_000;

    /// <summary>Length of the constructor, which precedes the runtime code in the creation bytecode.</summary>
    private const int ConstructorBytes = 26;

    public Account Address => address;

    /// <summary>The calls that both contracts share: stage, refund, earnings and withdrawal.</summary>
    public ModelMarket Funds { get; } = new(chain, address);

    /// <summary>Upper bound on the gas of <c>order</c> or <c>settle</c>.</summary>
    public static long GasFor(int owners) => 300_000 + (100_000L * owners);

    public static async Task<ModelEscrow> CreateAsync(Wallet creator, CancellationToken stop) =>
        new(creator.Chain, (await creator.SendAsync(to: null, ContractCall.BytecodeOf(nameof(ModelEscrow)), 0, stop))!.Value);

    /// <summary>Whether deployed code is this contract.</summary>
    public static bool IsCode(ReadOnlySpan<byte> code) =>
        code.SequenceEqual(ContractCall.BytecodeOf(nameof(ModelEscrow)).AsSpan(ConstructorBytes));

    /// <summary>Pays into escrow. Idempotent.</summary>
    public async Task OrderAsync(Wallet buyer, EscrowOrder order, CancellationToken stop)
    {
        try
        {
            await Funds.SendAsync(buyer, order.Call(), stop, order.Money);
        }
        catch (ContractRefusalException)
        {
            if (await Funds.StageOfAsync(order.Id(), stop) == ModelMarket.Stage.None)
            {
                throw;
            }
        }
    }

    public Task AcceptAsync(Wallet owner, BigInteger id, CancellationToken stop) =>
        Funds.SendAsync(owner, new ContractCall("accept(uint256)").With(id), stop);

    public Task ReportAsync(Wallet validator, BigInteger id, Findings found, CancellationToken stop) =>
        Funds.SendAsync(validator, ResultsCall("report", id, found), stop);

    public Task SettleAsync(Wallet aggregator, BigInteger id, Findings found, CancellationToken stop) =>
        Funds.SendAsync(aggregator, ResultsCall("settle", id, found), stop);

    private static ContractCall ResultsCall(string function, BigInteger id, Findings found) =>
        new ContractCall($"{function}(uint256,uint64,uint64,uint64[])")
            .With(id)
            .With(found.First)
            .With(found.Last)
            .With(found.Others.Select(o => (BigInteger)o));
}
