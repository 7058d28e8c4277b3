using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Market;
using DemoFl.Storage;

namespace DemoFl.Marketplace.Desk;

/// <summary>The server's chain, account and two contracts.</summary>
internal sealed class MarketChain(MarketSettings settings, HttpClient web, Wallet aggregator, ModelMarket first, ModelEscrow escrow)
    : IDisposable
{
    public const string KeyFile = "aggregator.key";

    private const int AnvilId = 31337,
        DefaultConfirmations = 3;

    private readonly EthereumSpeech? _speech = aggregator.Chain is IOwnChain own ? new(own) : null;

    public Wallet Aggregator => aggregator;

    public ModelMarket First => first;

    public ModelEscrow Escrow => escrow;

    public MarketFacts Facts =>
        new(settings.Name, first.Contract, aggregator.Account, settings.PublicEthereum)
        {
            Escrow = escrow.Address,
            ChainId = (aggregator.Chain as EthereumNode)?.ExpectedId,
            Confirmations = (aggregator.Chain as EthereumNode)?.Confirmations,
        };

    /// <summary>Connects to the chain and deploys the contracts that the folder does not name yet.</summary>
    /// <exception cref="IOException">The folder or the Ethereum node cannot be used.</exception>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public static async Task<MarketChain> OpenAsync(MarketSettings settings, HttpClient web, TimeProvider clock, CancellationToken stop)
    {
        string folder = Coordinator.Storage.PrivateFolder.Create(settings.Folder).FullName;
        var key = AccountKey.LoadOrCreate(Path.Combine(folder, KeyFile));
        try
        {
            var node = await ConnectAsync(settings, web, stop);
            var own = node is null ? settings.Chain ?? new LocalChain(clock, Path.Combine(folder, "chain")) : null;
            var wallet = new Wallet(own ?? (IChain)node!, key);
            var first = settings.Contract
                ?? AddressIn("contract")
                ?? own?.FirstContract
                ?? (await ModelMarket.CreateAsync(wallet, stop)).Contract;

            // If several replicas deployed at once, all use the first contract.
            first = settings.Contract ?? own?.FirstContract ?? first;
            Write("contract", first.Address);
            var escrow = AddressIn("escrow") ?? (await ModelEscrow.CreateAsync(wallet, stop)).Address;
            Write("escrow", escrow.Address);
            Write("chain-id", (node?.ExpectedId ?? LocalChain.Id).ToString(CultureInfo.InvariantCulture));
            return new MarketChain(settings, web, wallet, new ModelMarket(wallet.Chain, first), new ModelEscrow(wallet.Chain, escrow));
        }
        catch (ContractRefusalException e)
        {
            throw new IOException($"Cannot deploy the market's contracts: {e.Message} Send Ether to {key.Account} and start again.", e);
        }
        catch (HttpRequestException e)
        {
            throw new IOException($"Cannot use the Ethereum node: {e.Message.TrimEnd('.')}. Check --ethereum and start again.", e);
        }
        catch (FormatException e)
        {
            throw new InvalidDataException($"The file contract, escrow or chain-id in {folder} is damaged. Restore it from a backup.", e);
        }

        Account? AddressIn(string name) => Read(settings, name) is { } text ? new Account(text) : null;

        void Write(string name, string text) =>
            DurableFile.Write(Path.Combine(folder, name), file => file.Write(Encoding.ASCII.GetBytes($"{text}\n")));
    }

    /// <summary>Answers a member's JSON-RPC request from the market's own chain, or relays it to keep the node's URL secret.</summary>
    public async Task<JsonObject> AnswerAsync(JsonObject request, CancellationToken stop)
    {
        if (_speech is not null)
        {
            return await _speech.AnswerAsync(request, stop);
        }

        if (!IsRelayed(request))
        {
            throw new InvalidDataException("The market relays only the JSON-RPC calls that its contracts need.");
        }

        try
        {
            // Rebuilt, because some nodes match keys without regard to case and would obey a second "Method".
            var relayed = new JsonObject(
                request
                    .Where(p => p.Key is "jsonrpc" or "id" or "method" or "params")
                    .Select(p => KeyValuePair.Create(p.Key, p.Value?.DeepClone()))
            );
            return await new RpcTransport(web, settings.Ethereum!, stop).PostAsync(relayed.ToJsonString());
        }
        catch (HttpRequestException e) when (RpcTransport.IsPermanent(e))
        {
            // JSON-RPC's code for an invalid request, so that the member does not try again.
            var error = new JsonObject
            {
                ["code"] = -32600,
                ["message"] = "the market's Ethereum node rejects its calls; tell its operator",
            };
            return new JsonObject
            {
                ["jsonrpc"] = "2.0",
                ["id"] = request["id"]?.DeepClone(),
                ["error"] = error,
            };
        }
        catch (HttpRequestException e)
        {
            throw new MarketAwayException("The market's Ethereum node is unavailable.", e);
        }
    }

    public void Dispose()
    {
        aggregator.Dispose();
        if (settings.Chain is null)
        {
            (aggregator.Chain as LocalChain)?.Dispose();
        }
    }

    private static string? Read(MarketSettings settings, string name) =>
        Path.Combine(settings.Folder, name) is var path && File.Exists(path) ? File.ReadAllText(path).Trim() : null;

    private static async Task<EthereumNode?> ConnectAsync(MarketSettings settings, HttpClient web, CancellationToken stop)
    {
        long? pinned = Read(settings, "chain-id") is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : null;
        if (settings.Ethereum is not { } url)
        {
            return pinned is null or LocalChain.Id
                ? null
                : throw new IOException(
                    $"The market in {settings.Folder} is on chain {pinned}. Name a node of that chain with --ethereum."
                );
        }

        long id = (long)await new EthereumNode(web, url) { ExpectedId = pinned }.IdAsync(stop);

        // Development chains mine on demand, so a second confirmation might never come.
        int confirmations = settings.Confirmations ?? (id is AnvilId or LocalChain.Id ? 1 : DefaultConfirmations);
        return new EthereumNode(web, url) { ExpectedId = id, Confirmations = confirmations };
    }

    private bool IsRelayed(JsonObject request) =>
        $"{request["method"]}" switch
        {
            "eth_call" or "eth_estimateGas" => CallsOwnContract(request),
            "eth_chainId" or "eth_blockNumber" or "eth_gasPrice" or "eth_maxPriorityFeePerGas" or "eth_getBalance" or "eth_getCode" => true,
            "eth_getTransactionCount" or "eth_sendRawTransaction" or "eth_getTransactionReceipt" => true,
            _ => false,
        };

    private bool CallsOwnContract(JsonObject request)
    {
        if (request["params"] is not (JsonArray and [JsonObject call, ..]))
        {
            return false;
        }

        string to = $"{call["to"]}";
        if (!Account.Is(to))
        {
            return false;
        }

        var contract = new Account(to);
        return contract == first.Contract || contract == escrow.Address;
    }
}
