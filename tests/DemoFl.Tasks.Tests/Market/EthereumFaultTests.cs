using System.Net;
using System.Numerics;
using System.Text.Json.Nodes;

namespace DemoFl.Market.Tests;

/// <summary>Transient errors, shared blocks, stuck transactions and reorganisations.</summary>
[Slow]
public sealed class EthereumFaultTests
{
    private static readonly BigInteger Unit = BigInteger.Pow(10, 18);
    private static readonly Uri Keyed = new("http://user:secret@chain.test/v3/secret?key=secret");

    [Theory]
    [InlineData("""{"code":-32000,"message":"transaction indexing is in progress","data":"transaction indexing is in progress"}""")]
    [InlineData("""{"code":-32603,"message":"header not found","data":{"id":1}}""")]
    [InlineData("\"overloaded\"")]
    public async Task Send_TransientErrors_AreRetried(string error)
    {
        int calls = 0;
        using var web = Answering(_ => ++calls <= 4 ? $$"""{"error":{{error}}}""" : """{"result":{"status":"0x1"}}""");
        Assert.Null(await new EthereumNode(web, Keyed).SendAsync(new byte[1], default));
    }

    [Theory]
    [InlineData("eth_sendRawTransaction", -32601, "the method does not exist")]
    [InlineData("eth_sendRawTransaction", -32000, "tx fee (2.00 ether) exceeds the configured cap (1.00 ether)")]
    [InlineData("eth_getTransactionReceipt", -32602, "invalid argument 0")]
    public async Task Send_PermanentError_IsReportedAtOnce(string failing, int code, string text)
    {
        int calls = 0;
        string error = $$$"""{"error":{"code":{{{code}}},"message":"{{{text}}}"}}""";
        string Result(string method) => method == "eth_sendRawTransaction" ? """{"result":"0x1"}""" : """{"result":{"status":"0x1"}}""";
        using var web = Answering(method => method == failing && ++calls == 1 ? error : Result(method));
        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => new EthereumNode(web, Keyed).SendAsync(new byte[1], default));
        Assert.StartsWith($"http://chain.test/ rejects {failing}: {text}.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_DroppedConnection_IsRetried()
    {
        int calls = 0;
        using var web = Answering(_ => ++calls == 1 ? throw new HttpRequestException("", new IOException()) : """{"result":"0x5"}""");
        Assert.Equal(5, await new EthereumNode(web, Keyed).IdAsync(default));
    }

    [Fact]
    public async Task Send_NonceUsedAndReceiptLost_IsNoVerdict()
    {
        using var web = Answering(method => method == "eth_sendRawTransaction" ? """{"error":"nonce too low"}""" : """{"result":null}""");
        var unknown = await Assert.ThrowsAsync<HttpRequestException>(() => new EthereumNode(web, Keyed).SendAsync(new byte[1], default));
        Assert.Equal(HttpStatusCode.Conflict, unknown.StatusCode);
    }

    [Fact]
    public async Task Wallet_NodeOfAnotherChain_SignsNothingAndHidesTheKey()
    {
        using var web = Answering(method => method == "eth_chainId" ? """{"result":"0x1"}""" : throw new InvalidOperationException(method));
        using var wallet = new Wallet(new EthereumNode(web, Keyed) { ExpectedId = 5 }, AccountKey.Create());
        var wrong = await Assert.ThrowsAsync<IOException>(() => ModelEscrow.CreateAsync(wallet, default));
        Assert.StartsWith("http://chain.test/ serves chain 1, but this market is on chain 5.", wrong.Message, StringComparison.Ordinal);
    }

    [AnvilFact]
    public async Task Send_StuckThenUndoneByAReorganisation_IsConfirmedOnce()
    {
        await using var node = await Anvil.StartAsync(null, "--no-mining");
        using var control = new HttpClient();
        bool isMining = false;
        int polls = 0;
        var recipient = AccountKey.Create().Account;
        using var web = new HttpClient(
            new Intercepted(async method =>
            {
                if (isMining && method == "eth_blockNumber")
                {
                    await (++polls == 3 ? node.CallAsync(control, "anvil_reorg", 2, new JsonArray()) : node.CallAsync(control, "evm_mine"));
                }

                return null;
            })
        );
        var chain = new EthereumNode(web, node.Address) { Confirmations = 3, Patience = TimeSpan.FromMilliseconds(200) };
        using var wallet = new Wallet(chain, AccountKey.Create());
        await node.GrantAsync(control, wallet.Account, Unit);
        await node.CallAsync(control, "evm_mine");
        var stuck = await Assert.ThrowsAsync<HttpRequestException>(() => wallet.SendAsync(recipient, [], 7, default));
        Assert.Equal(HttpStatusCode.RequestTimeout, stuck.StatusCode);

        isMining = true;
        chain.Patience = TimeSpan.FromMinutes(1);
        await wallet.SendAsync(recipient, [], 7, default);
        isMining = false;
        Assert.True(polls > 5, $"It was taken as final after {polls} blocks.");
        Assert.Equal(7, await (await chain.ConfirmedAsync(default)).BalanceOfAsync(recipient, default));
    }

    /// <summary>In the first contract, the last report pays out, which neither validator's gas estimate foresees.</summary>
    [AnvilFact]
    public async Task Finish_TwoValidatorsEstimateAtOnce_Pays()
    {
        await using var node = await Anvil.StartAsync();
        var both = new TaskCompletionSource();
        int waiting = int.MinValue;
        using var web = new HttpClient(
            new Intercepted(async method =>
            {
                int arrival = method == "eth_sendRawTransaction" ? Interlocked.Increment(ref waiting) : 0;
                await (arrival == 1 || (arrival == 2 && both.TrySetResult()) ? both.Task : Task.CompletedTask);
                return null;
            })
        );
        Wallet[] all = [.. Enumerable.Range(0, 5).Select(_ => new Wallet(new EthereumNode(web, node.Address), AccountKey.Create()))];
        await Task.WhenAll(all.Select(wallet => node.GrantAsync(web, wallet.Account, 2 * Unit)));
        var market = await ModelMarket.CreateAsync(all[1], default);
        byte[] terms = Enumerable.Repeat((byte)1, 32).ToArray();
        var deadline = DateTimeOffset.UtcNow.AddDays(1);
        var offer = new ModelOffer(terms, all[1].Account, [all[2].Account], [all[3].Account, all[4].Account], 2000, 1000, deadline, Unit);
        BigInteger model = await market.OrderAsync(all[0], Unit, offer, default);
        await Task.WhenAll(all[2..].Select(owner => market.AcceptAsync(owner, model, terms, terms, default)));
        await market.FinishAsync(all[1], model, 1000, 500, [800], default);

        waiting = 0;
        await Task.WhenAll(all[3..].Select(validator => market.FinishAsync(validator, model, 1000, 500, [800], default)));
        Assert.Equal(ModelMarket.Stage.Paid, await market.StageOfAsync(model, default));
    }

    private static HttpClient Answering(Func<string, string> answer) => new(new Intercepted(m => Task.FromResult<string?>(answer(m))));

    /// <summary>Answers a JSON-RPC method itself, or forwards the request if the callback returns null.</summary>
    private sealed class Intercepted(Func<string, Task<string?>> answer) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            await answer((string)JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!["method"]!) is { } text
                ? new HttpResponseMessage { Content = new StringContent(text) }
                : await base.SendAsync(request, cancellationToken);
    }
}
