using System.Net;
using System.Numerics;
using System.Text.Json.Nodes;

namespace DemoFl.Market.Tests;

/// <summary>The contract behaves the same on every chain implementation.</summary>
[Slow]
public sealed class ChainTests
{
    private static readonly BigInteger Unit = BigInteger.Pow(10, 18);

    [Fact]
    public async Task LocalChain_SellsAModel()
    {
        using var chain = new LocalChain(TimeProvider.System);
        await SellAsync(chain, wallet =>
        {
            chain.Grant(wallet.Account, 10 * Unit);
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task EthereumSpeech_SellsAModel()
    {
        using var chain = new LocalChain(TimeProvider.System);
        using var web = new HttpClient(new Spoken(new EthereumSpeech(chain)));
        await SellAsync(new EthereumNode(web, new Uri("http://chain.test/")), wallet =>
        {
            chain.Grant(wallet.Account, 10 * Unit);
            return Task.CompletedTask;
        });
    }

    [Theory]
    [InlineData("<html>Sign in to the hospital's network</html>")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("")]
    public async Task EthereumNode_WhereSomethingElseAnswers_SaysSo(string page)
    {
        using var web = new HttpClient(new Paged(page));
        var chain = new EthereumNode(web, new Uri("http://chain.test/"));
        var away = await Assert.ThrowsAsync<HttpRequestException>(() => chain.IdAsync(default));
        Assert.Equal("The service at http://chain.test/ is not an Ethereum node.", away.Message);
    }

    [Theory]
    [InlineData("invalid host specified\n", "403 (invalid host specified). ")]
    [InlineData("unknown\u001bkey s3cret", "403 (unknown key *). ")]
    [InlineData("<html>Forbidden</html>", "403. ")]
    public async Task EthereumNode_Forbidden_QuotesTheReasonWithoutTheApiKey(string page, string expected)
    {
        using var web = new HttpClient(new Paged(page, HttpStatusCode.Forbidden));
        var chain = new EthereumNode(web, new Uri("http://chain.test/v3/s3cret"));
        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => chain.IdAsync(default));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>A sale retries when the node is busy, but stops on a revert.</summary>
    [Fact]
    public async Task EthereumNode_BusyOrAgainstTheCall_IsToldApart()
    {
        var call = new ChainCall(AccountKey.Create().Account, null, Array.Empty<byte>(), BigInteger.Zero);
        Assert.Contains(
            "is busy: limit exceeded",
            (await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(-32005, "limit exceeded"))).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(
            "execution reverted",
            (await Assert.ThrowsAsync<ContractRefusalException>(() => AskAsync(3, "execution reverted"))).Message
        );

        async Task AskAsync(int code, string message)
        {
            using var web = new HttpClient(
                new Paged(
                    new JsonObject
                    {
                        ["error"] = new JsonObject { ["code"] = code, ["message"] = message },
                    }.ToJsonString()
                )
            );
            await new EthereumNode(web, new Uri("http://chain.test/")).AskAsync(call, default);
        }
    }

    [AnvilFact]
    public async Task EthereumNode_SellsAModel()
    {
        await using var node = await Anvil.StartAsync();
        using var web = new HttpClient();
        var chain = new EthereumNode(web, node.Address);
        await SellAsync(chain, wallet => node.GrantAsync(web, wallet.Account, 10 * Unit));
    }

    /// <summary>The node restarts during a sale, and the repeated order is paid only once.</summary>
    [AnvilFact]
    public async Task EthereumNode_KilledBetweenCalls_LosesNoMoney()
    {
        using var folder = new TemporaryFolder();
        string state = folder.File("state.json");
        using var web = new HttpClient();
        AccountKey buyer = AccountKey.Create(),
            owner = AccountKey.Create();
        var offer = Offer([owner.Account, AccountKey.Create().Account], AccountKey.Create().Account, AccountKey.Create().Account);
        Account contract;
        await using (var node = await Anvil.StartAsync(state))
        {
            using var wallet = new Wallet(new EthereumNode(web, node.Address), buyer);
            await node.GrantAsync(web, buyer.Account, 10 * Unit);
            await node.GrantAsync(web, owner.Account, Unit);
            var market = await ModelMarket.CreateAsync(wallet, default);
            contract = market.Contract;
            Assert.Equal(BigInteger.One, await market.OrderAsync(wallet, Unit, offer, default));
        }

        await using (var node = await Anvil.StartAsync(state))
        {
            var market = new ModelMarket(new EthereumNode(web, node.Address), contract);
            using Wallet wallet = new(new EthereumNode(web, node.Address), owner),
                again = new(new EthereumNode(web, node.Address), buyer);
            Assert.Equal(BigInteger.One, await market.OrderAsync(again, Unit, offer, default));
            Assert.Equal(Unit, await market.MoneyAsync(default));
            await market.AcceptAsync(wallet, 1, offer.Terms, offer.Terms, default);
        }
    }

    [Fact]
    public async Task LocalChain_StartedAnew_KnowsEverything()
    {
        using var folder = new TemporaryFolder();
        string path = folder.File("chain");
        var key = AccountKey.Create();
        Account contract;
        using (var chain = new LocalChain(TimeProvider.System, path))
        {
            chain.Grant(key.Account, 3 * Unit);
            using var wallet = new Wallet(chain, key);
            var market = await ModelMarket.CreateAsync(wallet, default);
            contract = market.Contract;
            await market.OrderAsync(
                wallet,
                Unit,
                Offer([AccountKey.Create().Account, AccountKey.Create().Account], AccountKey.Create().Account, AccountKey.Create().Account),
                default
            );
        }

        // A torn line left by a crash: its transaction was never acknowledged.
        await File.AppendAllTextAsync(path, "1700000000 call 02f8");
        using (var chain = new LocalChain(TimeProvider.System, path))
        {
            var market = new ModelMarket(chain, contract);
            Assert.Equal((Unit, 2 * Unit), (await market.MoneyAsync(default), await chain.BalanceOfAsync(key.Account, default)));
            Assert.Equal(ModelMarket.Stage.Offered, await market.StageOfAsync(1, default));
        }

        await File.AppendAllTextAsync(path, "nonsense\n");
        Assert.Contains(
            "Restore the file",
            Assert.Throws<InvalidDataException>(() => new LocalChain(TimeProvider.System, path)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task LocalChain_CallOfAnotherOrTwice_IsRefused()
    {
        using var chain = new LocalChain(TimeProvider.System);
        var overheard = new Overheard(chain);
        using var wallet = new Wallet(overheard, AccountKey.Create());
        await ModelMarket.CreateAsync(wallet, default);
        var refusal = await Assert.ThrowsAsync<ContractRefusalException>(() => chain.SendAsync(overheard.Last, default));
        Assert.Contains("the account's next one is 1", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ContractRefusalException>(() => chain.SendAsync(new byte[] { 2, 0xf8, 1 }, default));
        await Assert.ThrowsAsync<ContractRefusalException>(() => chain.SendAsync(Array.Empty<byte>(), default));
    }

    [Fact]
    public void AccountKey_SignsItsOwnWordsAlone()
    {
        using var folder = new TemporaryFolder();
        var key = AccountKey.LoadOrCreate(folder.File("account.key"));
        string signature = key.Sign("yes");
        Assert.True(AccountKey.IsSignedBy(AccountKey.LoadOrCreate(folder.File("account.key")).Account, "yes", signature));
        Assert.False(AccountKey.IsSignedBy(key.Account, "no", signature));
        Assert.False(AccountKey.IsSignedBy(AccountKey.Create().Account, "yes", signature));
        Assert.All(["", "0x", signature[..20], "nonsense"], s => Assert.False(AccountKey.IsSignedBy(key.Account, "yes", s)));
        Assert.Equal(key.Account.Address, key.ToString());
    }

    private static async Task SellAsync(IChain chain, Func<Wallet, Task> grant)
    {
        Wallet[] all = [.. Enumerable.Range(0, 5).Select(_ => new Wallet(chain, AccountKey.Create()))];
        foreach (var wallet in all)
        {
            await grant(wallet);
        }

        var buyer = all[0];
        var aggregator = all[1];
        var trainers = all[2..4];
        var validator = all[4];
        var market = await ModelMarket.CreateAsync(aggregator, default);
        var offer = Offer([.. trainers.Select(t => t.Account)], validator.Account, aggregator.Account);
        BigInteger model = await market.OrderAsync(buyer, 5 * Unit, offer, default);
        Assert.Equal(
            "The deadline is not over.",
            (await Assert.ThrowsAsync<ContractRefusalException>(() => market.GiveBackAsync(aggregator, model, default))).Message
        );
        foreach (var owner in trainers.Append(validator))
        {
            await market.AcceptAsync(owner, model, offer.Terms, offer.Terms, default);
        }

        await market.CheckAsync(aggregator, model, 0, 1000, default);
        await market.FinishAsync(aggregator, model, 1000, 500, [800, 600], default);
        await market.FinishAsync(validator, model, 1000, 500, [800, 600], default);
        Assert.Equal(ModelMarket.Stage.Paid, await market.StageOfAsync(model, default));
        Assert.Equal(1.3125 * (double)Unit, (double)await market.OwedToAsync(trainers[0].Account, default));
        BigInteger before = await chain.BalanceOfAsync(trainers[0].Account, default);
        await market.FetchAsync(trainers[0], default);
        Assert.Equal(1.3125, (double)(await chain.BalanceOfAsync(trainers[0].Account, default) - before) / (double)Unit, 2);
    }

    private static ModelOffer Offer(Account[] trainers, Account validator, Account aggregator) =>
        new(
            System.Security.Cryptography.RandomNumberGenerator.GetBytes(32),
            aggregator,
            trainers,
            [validator],
            2000,
            1000,
            DateTimeOffset.UtcNow.AddDays(1),
            BigInteger.Pow(2, 200)
        );

    /// <summary>In-process JSON-RPC endpoint.</summary>
    private sealed class Spoken(EthereumSpeech speech) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var question = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
            return new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = new StringContent(
                    (await speech.AnswerAsync(question, cancellationToken)).ToJsonString(),
                    System.Text.Encoding.UTF8,
                    "application/json"
                ),
            };
        }
    }

    /// <summary>Answers everything with the same page.</summary>
    private sealed class Paged(string page, HttpStatusCode status = HttpStatusCode.OK) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(page) });
    }

    /// <summary>Records the last signed transaction.</summary>
    private sealed class Overheard(IChain chain) : IChain
    {
        public ReadOnlyMemory<byte> Last { get; private set; }

        public Task<BigInteger> IdAsync(CancellationToken stop) => chain.IdAsync(stop);

        public Task<BigInteger> BalanceOfAsync(Account account, CancellationToken stop) => chain.BalanceOfAsync(account, stop);

        public Task<BigInteger> CallsOfAsync(Account account, CancellationToken stop) => chain.CallsOfAsync(account, stop);

        public Task<GasPrice> PriceAsync(CancellationToken stop) => chain.PriceAsync(stop);

        public Task<byte[]> AskAsync(ChainCall call, CancellationToken stop) => chain.AskAsync(call, stop);

        public Task<BigInteger> GasOfAsync(ChainCall call, CancellationToken stop) => chain.GasOfAsync(call, stop);

        public Task<Account?> SendAsync(ReadOnlyMemory<byte> signedCall, CancellationToken stop)
        {
            Last = signedCall;
            return chain.SendAsync(signedCall, stop);
        }
    }
}
