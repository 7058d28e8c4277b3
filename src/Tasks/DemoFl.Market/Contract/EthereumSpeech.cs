using System.Globalization;
using System.Numerics;
using System.Text.Json.Nodes;

namespace DemoFl.Market;

/// <summary>
/// JSON-RPC handler for an in-process chain. Implements the Ethereum methods that wallets and <see cref="EthereumNode"/> need. Thread-safe.
/// </summary>
internal sealed class EthereumSpeech(IChain chain)
{
    private const int MostRemembered = 100_000;
    private const int Refused = 3,
        UnknownMethod = -32601,
        WrongParameters = -32602;

    /// <summary>Receipts by transaction hash: the created contract, or null.</summary>
    private readonly Dictionary<string, Account?> _receipts = [];
    private readonly Lock _gate = new();

    /// <summary>Handles one JSON-RPC request.</summary>
    public async Task<JsonObject> AnswerAsync(JsonObject question, CancellationToken stop)
    {
        var answer = new JsonObject { ["jsonrpc"] = "2.0", ["id"] = question["id"]?.DeepClone() };
        try
        {
            answer["result"] = await ResultAsync((string?)question["method"] ?? "", question["params"] as JsonArray ?? [], stop);
        }
        catch (ContractRefusalException e)
        {
            answer["error"] = new JsonObject
            {
                ["code"] = Refused,
                ["message"] = $"execution reverted: {e.Message}",
                ["data"] = Text(ContractRefusalException.DataOf(e.Message)),
            };
        }
        catch (NotSupportedException e)
        {
            answer["error"] = new JsonObject { ["code"] = UnknownMethod, ["message"] = e.Message };
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException or ArgumentException)
        {
            answer["error"] = new JsonObject { ["code"] = WrongParameters, ["message"] = "Invalid parameters for this method." };
        }

        return answer;
    }

    private async Task<JsonNode?> ResultAsync(string method, JsonArray parameters, CancellationToken stop) =>
        method switch
        {
            "eth_chainId" => Text(await chain.IdAsync(stop)),
            "eth_getBalance" => Text(await chain.BalanceOfAsync(AccountIn(parameters, 0), stop)),
            "eth_getTransactionCount" => Text(await chain.CallsOfAsync(AccountIn(parameters, 0), stop)),
            "eth_gasPrice" => Text((await chain.PriceAsync(stop)).Most),
            "eth_maxPriorityFeePerGas" => Text((await chain.PriceAsync(stop)).Tip),
            "eth_call" => Text(await chain.AskAsync(CallIn(parameters), stop)),
            "eth_estimateGas" => Text(await chain.GasOfAsync(CallIn(parameters), stop)),
            "eth_sendRawTransaction" => await SendAsync(Bytes((string?)parameters[0]), stop),
            "eth_getTransactionReceipt" => ReceiptOf((string?)parameters[0] ?? ""),
            _ => throw new NotSupportedException("Method not supported: this chain serves only balances, calls and transactions."),
        };

    private async Task<JsonNode> SendAsync(byte[] signed, CancellationToken stop)
    {
        var made = await chain.SendAsync(signed, stop);
        string hash = Text(Nethereum.Util.Sha3Keccack.Current.CalculateHash(signed));
        lock (_gate)
        {
            if (_receipts.Count == MostRemembered)
            {
                // Senders fetch their receipt immediately, so old ones can be dropped.
                _receipts.Clear();
            }

            _receipts[hash] = made;
        }

        return hash;
    }

    private JsonObject? ReceiptOf(string hash)
    {
        lock (_gate)
        {
            return _receipts.TryGetValue(hash, out var made)
                ? new JsonObject
                {
                    ["transactionHash"] = hash,
                    ["status"] = "0x1",
                    ["contractAddress"] = made?.Address,
                }
                : null;
        }
    }

    private static ChainCall CallIn(JsonArray parameters)
    {
        var call = (JsonObject)parameters[0]!;
        var from = (string?)call["from"] is { } sender ? new Account(sender) : default;
        Account? to = (string?)call["to"] is { } receiver ? new Account(receiver) : null;
        byte[] data = Bytes((string?)call["data"] ?? (string?)call["input"]);
        string value = (string?)call["value"] ?? "0x0";

        // A leading zero keeps the number positive.
        var money = BigInteger.Parse($"0{value[2..]}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return new ChainCall(from, to, data, money);
    }

    private static Account AccountIn(JsonArray parameters, int index) => new((string?)parameters[index] ?? "");

    private static byte[] Bytes(string? text) => Convert.FromHexString((text ?? "0x")[2..]);

    private static string Text(ReadOnlySpan<byte> bytes) => $"0x{Convert.ToHexStringLower(bytes)}";

    private static string Text(BigInteger number) =>
        $"0x{number.ToString("x", CultureInfo.InvariantCulture).TrimStart('0').PadLeft(1, '0')}";
}
