using System.Net;
using System.Text.Json.Nodes;

namespace DemoFl.Market;

/// <summary>Classifies errors by text, because Ethereum clients use the code -32000 for reverts and transient errors alike.</summary>
internal static class EthereumErrors
{
    /// <summary>JSON-RPC's codes for a malformed call or an unknown method, and Ethereum's for an unsupported one.</summary>
    private static readonly string[] PermanentCodes = ["-32700", "-32600", "-32601", "-32602", "-32004", "-32006"];

    /// <summary>Permanent errors that clients report under a general code.</summary>
    private static readonly string[] PermanentTexts =
    [
        "not supported",
        "invalid sender",
        "invalid chain id",
        "intrinsic gas too low",
        "exceeds block gas limit",
        "exceeds the configured cap",
        "oversized data",
        "unauthorized",
        "invalid api key",
    ];

    private static readonly string[] BusyTexts = ["busy", "overloaded", "rate limit", "limit exceeded", "too many requests"];

    /// <summary>The exception for a JSON-RPC error. The node's address must be redacted.</summary>
    public static Exception ExceptionOf(string node, string method, JsonNode error)
    {
        string message = $"{(error as JsonObject)?["message"] ?? error}";
        string data = $"{(error as JsonObject)?["data"]}";
        if (Says("nonce"))
        {
            return Failure(HttpStatusCode.Conflict, $"The nonce was rejected: {message}");
        }

        string hex = data.Split("0x")[^1];
        bool isHex = hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit);
        string? reason = isHex ? ContractRefusalException.ReasonIn(Convert.FromHexString(hex)) : null;
        if (reason is not null || Says("revert"))
        {
            return new ContractRefusalException(reason ?? message);
        }

        if (Says("insufficient funds") || Says("OutOfFunds") || Says("exceeds allowance"))
        {
            return new ContractRefusalException("The account has too little Ether for the transaction and its fee.");
        }

        if (BusyTexts.Any(Says))
        {
            return Failure(HttpStatusCode.ServiceUnavailable, $"{node} is busy: {message}");
        }

        if (PermanentCodes.Contains($"{(error as JsonObject)?["code"]}") || PermanentTexts.Any(Says))
        {
            return Failure(
                HttpStatusCode.BadRequest,
                $"{node} rejects {method}: {message}. Check the node's settings, or use another node."
            );
        }

        return Failure(HttpStatusCode.ServiceUnavailable, $"{node} failed at {method}: {message}");

        bool Says(string words) => $"{message} {data}".Contains(words, StringComparison.OrdinalIgnoreCase);
    }

    private static HttpRequestException Failure(HttpStatusCode status, string text) => new(text, inner: null, status);
}
