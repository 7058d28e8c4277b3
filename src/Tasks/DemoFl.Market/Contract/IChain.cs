using System.Numerics;

namespace DemoFl.Market;

/// <summary>An EVM chain, in process or on an Ethereum node. Thread-safe.</summary>
internal interface IChain
{
    /// <summary>The chain ID, which prevents replay of transactions on other chains.</summary>
    Task<BigInteger> IdAsync(CancellationToken stop);

    /// <summary>An account's balance.</summary>
    Task<BigInteger> BalanceOfAsync(Account account, CancellationToken stop);

    /// <summary>An account's transaction count, which is its next nonce.</summary>
    Task<BigInteger> CallsOfAsync(Account account, CancellationToken stop);

    /// <summary>The current gas price.</summary>
    Task<GasPrice> PriceAsync(CancellationToken stop);

    /// <summary>Executes a read-only call (eth_call).</summary>
    /// <exception cref="ContractRefusalException">The call reverts.</exception>
    Task<byte[]> AskAsync(ChainCall call, CancellationToken stop);

    /// <summary>Estimates a transaction's gas.</summary>
    /// <exception cref="ContractRefusalException">The transaction would revert.</exception>
    Task<BigInteger> GasOfAsync(ChainCall call, CancellationToken stop);

    /// <summary>Sends a signed transaction and waits for its execution.</summary>
    /// <returns>The new contract's address for a deployment, otherwise null.</returns>
    /// <exception cref="ContractRefusalException">The transaction was rejected or reverted.</exception>
    Task<Account?> SendAsync(ReadOnlyMemory<byte> signedCall, CancellationToken stop);
}

/// <summary>An unsigned contract call.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The contract; null to deploy one.</param>
/// <param name="Data">Calldata, or the bytecode to deploy.</param>
/// <param name="Money">Value transferred.</param>
internal sealed record ChainCall(Account From, Account? To, ReadOnlyMemory<byte> Data, BigInteger Money);

/// <summary>The price of a unit of gas.</summary>
/// <param name="Most">Maximum fee per gas (EIP-1559).</param>
/// <param name="Tip">Priority fee per gas.</param>
internal readonly record struct GasPrice(BigInteger Most, BigInteger Tip);
