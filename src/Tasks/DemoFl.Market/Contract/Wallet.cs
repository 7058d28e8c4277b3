using System.Net;
using System.Numerics;
using Nethereum.Model;

namespace DemoFl.Market;

/// <summary>An account with its key on a chain. Sends transactions one at a time. Thread-safe.</summary>
internal sealed class Wallet(IChain chain, AccountKey key) : IDisposable
{
    private const int Attempts = 3;

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>A transaction that timed out. The next one replaces it, since it would otherwise queue behind it.</summary>
    private (BigInteger Nonce, GasPrice Price)? _stuck;

    /// <summary>The chain.</summary>
    public IChain Chain => chain;

    /// <summary>The account.</summary>
    public Account Account => key.Account;

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    /// <summary>Calls or deploys a contract and waits for execution.</summary>
    /// <exception cref="ContractRefusalException">The transaction was rejected or reverted.</exception>
    internal async Task<Account?> SendAsync(Account? to, byte[] data, BigInteger money, CancellationToken stop)
    {
        // Concurrent transactions would get the same nonce.
        await _turn.WaitAsync(stop);
        try
        {
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    return await SendOnceAsync(new ChainCall(Account, to, data, money), stop);
                }
                catch (ContractRefusalException e) when (e.WasMined && attempt < Attempts)
                {
                    // The state changed after the estimate. The next estimate gives enough gas, or the contract's reason.
                }
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Whether the balance covers an amount and the fee for some gas.</summary>
    internal async Task<bool> CanPayAsync(BigInteger money, long gas, CancellationToken stop) =>
        await chain.BalanceOfAsync(Account, stop) >= money + (gas * (await chain.PriceAsync(stop)).Most);

    /// <summary>A replacement must pay more than its predecessor. The cap bounds the fee if the chain has stalled.</summary>
    private static BigInteger Outbid(BigInteger earlier, BigInteger now) =>
        BigInteger.Clamp(earlier + (earlier / 4) + 1, now, (4 * now) + 1);

    private async Task<Account?> SendOnceAsync(ChainCall call, CancellationToken stop)
    {
        BigInteger id = await chain.IdAsync(stop),
            gas = await chain.GasOfAsync(call, stop),
            nonce = await chain.CallsOfAsync(Account, stop);
        var price = await chain.PriceAsync(stop);
        var earlier = _stuck;
        if (earlier is var (stuck, paid))
        {
            nonce = stuck;
            price = new GasPrice(Outbid(paid.Most, price.Most), Outbid(paid.Tip, price.Tip));
            _stuck = null;
        }

        // Add 25 % to the gas estimate, since the state may change before execution.
        BigInteger gasLimit = gas + (gas / 4);
        string data = $"0x{Convert.ToHexStringLower(call.Data.Span)}";
        var transaction = new Transaction1559(id, nonce, price.Tip, price.Most, gasLimit, call.To?.Address, call.Money, data, []);
        try
        {
            return await chain.SendAsync(key.Sign(transaction), stop);
        }
        catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.RequestTimeout)
        {
            _stuck = (nonce, price);
            throw;
        }
        catch (HttpRequestException e) when (RpcTransport.IsPermanent(e))
        {
            // A rejected replacement leaves its predecessor pending.
            _stuck = earlier;
            throw;
        }
    }
}
