using System.Diagnostics;
using System.Net;
using System.Numerics;
using Nethereum.Hex.HexConvertors.Extensions;
using Nethereum.Hex.HexTypes;
using Nethereum.JsonRpc.Client;
using Nethereum.RPC.Eth;
using Nethereum.RPC.Eth.Blocks;
using Nethereum.RPC.Eth.DTOs;
using Nethereum.RPC.Eth.Transactions;
using Nethereum.Util;

namespace DemoFl.Market;

/// <summary>Ethereum JSON-RPC client, for any node or for the <see cref="LocalChain"/> of a market's server. Thread-safe.</summary>
/// <param name="web">The HTTP client.</param>
/// <param name="address">The JSON-RPC endpoint.</param>
internal sealed class EthereumNode(HttpClient web, Uri address) : IChain
{
    /// <summary>Polls without a receipt after which a transaction is broadcast again.</summary>
    private const int PollsPerBroadcast = 8;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(100),
        LongestPause = TimeSpan.FromSeconds(2);

    /// <summary>Number of blocks, including its own, after which a transaction counts as final.</summary>
    internal int Confirmations { get; init; } = 1;

    /// <summary>The only chain for which transactions are signed; null for any.</summary>
    internal long? ExpectedId { get; init; }

    /// <summary>Time limit for a transaction's inclusion, and for each further block.</summary>
    internal TimeSpan Patience { get; set; } = TimeSpan.FromMinutes(5);

    private BlockParameter Block { get; init; } = BlockParameter.CreateLatest();

    /// <inheritdoc/>
    public async Task<BigInteger> IdAsync(CancellationToken stop)
    {
        BigInteger id = await NumberAsync(new EthChainId(Rpc(stop)).SendRequestAsync());
        return ExpectedId is not { } expected || id == expected
            ? id
            : throw new IOException(
                $"{RpcTransport.Redacted(address)} serves chain {id}, but this market is on chain {expected}. Use a node of that chain."
            );
    }

    /// <inheritdoc/>
    public Task<BigInteger> BalanceOfAsync(Account account, CancellationToken stop) =>
        NumberAsync(new EthGetBalance(Rpc(stop)).SendRequestAsync(account.Address, Block));

    /// <inheritdoc/>
    public Task<BigInteger> CallsOfAsync(Account account, CancellationToken stop) =>
        NumberAsync(new EthGetTransactionCount(Rpc(stop)).SendRequestAsync(account.Address, BlockParameter.CreatePending()));

    /// <inheritdoc/>
    public async Task<GasPrice> PriceAsync(CancellationToken stop)
    {
        BigInteger price = await NumberAsync(new EthGasPrice(Rpc(stop)).SendRequestAsync()),
            tip = await NumberAsync(Rpc(stop).SendRequestAsync<HexBigInteger>(new RpcRequest(1, "eth_maxPriorityFeePerGas")));

        // The gas price may double before the transaction is included.
        return new GasPrice(BigInteger.Max(2 * price, tip), tip);
    }

    /// <inheritdoc/>
    public async Task<byte[]> AskAsync(ChainCall call, CancellationToken stop) =>
        (await ResultAsync(new EthCall(Rpc(stop)).SendRequestAsync(InputOf(call), Block))).HexToByteArray();

    /// <inheritdoc/>
    public Task<BigInteger> GasOfAsync(ChainCall call, CancellationToken stop) =>
        NumberAsync(new EthEstimateGas(Rpc(stop)).SendRequestAsync(InputOf(call)));

    /// <inheritdoc/>
    /// <exception cref="HttpRequestException">The outcome is unknown. Read the contract's state before trying again.</exception>
    public async Task<Account?> SendAsync(ReadOnlyMemory<byte> signedCall, CancellationToken stop)
    {
        var receipt = await ConfirmAsync(signedCall.ToArray(), stop);
        if (receipt.Status?.Value != 1)
        {
            throw new ContractRefusalException("The transaction failed in its block.") { WasMined = true };
        }

        return receipt.ContractAddress is { } made ? new Account(made) : null;
    }

    internal async Task<byte[]> CodeOfAsync(Account contract, CancellationToken stop) =>
        (await ResultAsync(new EthGetCode(Rpc(stop)).SendRequestAsync(contract.Address, Block))).HexToByteArray();

    /// <summary>A view that reads at the newest block with enough confirmations.</summary>
    internal async Task<EthereumNode> ConfirmedAsync(CancellationToken stop) =>
        Confirmations == 1 ? this : new(web, address) { Block = new BlockParameter(new HexBigInteger(await ConfirmedBlockAsync(stop))) };

    private static CallInput InputOf(ChainCall call) =>
        new()
        {
            From = call.From.Address,
            To = call.To?.Address,
            Data = $"0x{Convert.ToHexStringLower(call.Data.Span)}",
            Value = new HexBigInteger(call.Money),
        };

    /// <summary>Broadcasts until the transaction is confirmed: a node may drop it, and a reorganisation may undo its block.</summary>
    private async Task<TransactionReceipt> ConfirmAsync(byte[] signed, CancellationToken stop)
    {
        string hash = Sha3Keccack.Current.CalculateHash(signed).ToHex(prefix: true);
        var clock = Stopwatch.StartNew();
        int misses = 0;
        BigInteger? height = null;
        var problem = await BroadcastAsync(signed, stop);
        while (clock.Elapsed < Patience)
        {
            try
            {
                // The height comes first, so that a receipt from an abandoned fork is never compared with the new fork's height.
                BigInteger? confirmed = Confirmations == 1 ? null : await ConfirmedBlockAsync(stop);
                var receipt = await new EthGetTransactionReceipt(Rpc(stop)).SendRequestAsync(hash);
                if (receipt is not null && (confirmed is null || receipt.BlockNumber?.Value <= confirmed))
                {
                    return receipt;
                }

                misses = receipt is null ? misses + 1 : 0;
                if (receipt is not null && !(confirmed <= height))
                {
                    clock = Stopwatch.StartNew();
                    height = confirmed;
                }
            }
            catch (HttpRequestException e) when (!RpcTransport.IsPermanent(e))
            {
                problem = e;
            }

            if (misses == PollsPerBroadcast)
            {
                // A used nonce without a receipt: another transaction took it, or the node has lost the receipt.
                problem = problem is { StatusCode: HttpStatusCode.Conflict } ? throw problem : await BroadcastAsync(signed, stop);
                misses = 0;
            }

            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(clock.Elapsed.Ticks / 8, ShortestPause.Ticks, LongestPause.Ticks)), stop);
        }

        throw new HttpRequestException(
            $"Transaction {hash} was not confirmed within {(int)Patience.TotalSeconds} s. {problem?.Message}".TrimEnd(),
            inner: null,
            HttpStatusCode.RequestTimeout
        );
    }

    /// <summary>Returns a transient error instead of throwing it, since the node may have the transaction nevertheless.</summary>
    private async Task<HttpRequestException?> BroadcastAsync(byte[] signed, CancellationToken stop)
    {
        try
        {
            await new EthSendRawTransaction(Rpc(stop)).SendRequestAsync($"0x{Convert.ToHexStringLower(signed)}");
            return null;
        }
        catch (HttpRequestException e) when (!RpcTransport.IsPermanent(e))
        {
            return e;
        }
    }

    private async Task<BigInteger> ConfirmedBlockAsync(CancellationToken stop) =>
        BigInteger.Max(0, await NumberAsync(new EthBlockNumber(Rpc(stop)).SendRequestAsync()) - Confirmations + 1);

    private async Task<BigInteger> NumberAsync(Task<HexBigInteger> request) => (await ResultAsync(request)).Value;

    private async Task<T> ResultAsync<T>(Task<T> request) =>
        await request ?? throw new HttpRequestException($"{RpcTransport.Redacted(address)} returned no result.");

    private RpcTransport Rpc(CancellationToken stop) => new(web, address, stop);
}
