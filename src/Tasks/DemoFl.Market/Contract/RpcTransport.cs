using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Nethereum.JsonRpc.Client;
using Nethereum.JsonRpc.Client.RpcMessages;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace DemoFl.Market;

/// <summary>
/// HTTP transport for Nethereum's RPC requests, which adds cancellation and retries. Only a revert or a lack of funds is a
/// <see cref="ContractRefusalException"/>; every other error is an <see cref="HttpRequestException"/> and says nothing about the contract.
/// An error that repeating cannot cure (<see cref="IsPermanent"/>) is never retried here.
/// </summary>
internal sealed class RpcTransport(HttpClient web, Uri address, CancellationToken stop) : ClientBase
{
    private const int Attempts = 3;
    private const int MaxReasonLength = 200;

    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(100);
    private static readonly JsonSerializerSettings Settings = new() { NullValueHandling = NullValueHandling.Ignore };

    /// <summary>The URL without user, path and query, any of which may hold an API key.</summary>
    public static string Redacted(Uri address) => $"{address.Scheme}://{address.Authority}/";

    /// <summary>Whether the node rejects this request, or this client, however often it is asked.</summary>
    public static bool IsPermanent(HttpRequestException e) =>
        e.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

    public override async Task<RpcResponseMessage> SendAsync(RpcRequestMessage request, string? route = null)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                var response = await PostAsync(JsonConvert.SerializeObject(request, Settings));
                if (response["error"] is { } error)
                {
                    throw EthereumErrors.ExceptionOf(Redacted(address), request.Method, error);
                }

                string result = response["result"]?.ToJsonString() ?? "null";
                return new RpcResponseMessage(request.Id, JToken.Parse(result));
            }
            catch (HttpRequestException e) when (attempt < Attempts && IsPassing(e))
            {
                await Task.Delay(Backoff * attempt * attempt, stop);
            }
        }
    }

    /// <summary>Sends one request and returns the response, which may be a JSON-RPC error.</summary>
    public async Task<JsonObject> PostAsync(string request)
    {
        try
        {
            using var content = new StringContent(request, Encoding.UTF8, "application/json");
            using var answer = await web.PostAsync(address, content, stop);
            if (!answer.IsSuccessStatusCode)
            {
                string reason = ReasonIn(Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync(stop)));
                string advice =
                    answer.StatusCode == HttpStatusCode.Forbidden
                        ? "Check that it admits this client and host name; geth lists the names in --http.vhosts."
                        : "Check that it is an Ethereum JSON-RPC endpoint.";
                throw new HttpRequestException(
                    $"{Redacted(address)} returned HTTP {(int)answer.StatusCode}{reason}. {advice}",
                    inner: null,
                    answer.StatusCode
                );
            }

            var response = JsonNode.Parse(await answer.Content.ReadAsStringAsync(stop)) as JsonObject;
            return response is not null && (response.ContainsKey("result") || response.ContainsKey("error")) ? response : throw NoNode();
        }
        catch (System.Text.Json.JsonException)
        {
            throw NoNode();
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new HttpRequestException($"{Redacted(address)} did not answer in time.");
        }
    }

    protected override Task<RpcResponseMessage[]> SendAsync(RpcRequestMessage[] requests) =>
        Task.WhenAll(requests.Select(r => SendAsync(r)));

    /// <summary>A busy node or a dropped connection. Every request is safe to repeat, since a transaction's nonce is used once.</summary>
    private static bool IsPassing(HttpRequestException e) =>
        e.StatusCode >= HttpStatusCode.TooManyRequests || e.InnerException is IOException;

    /// <summary>The start of an error's body, in parentheses; empty for a web page. It may repeat the URL with its API key.</summary>
    private string ReasonIn(string body)
    {
        string secret = $"{address.UserInfo}/{address.PathAndQuery}";
        string bothForms = $"{secret}/{Uri.UnescapeDataString(secret)}";
        string[] parts = bothForms.Split(['/', ':', '?', '&', '='], StringSplitOptions.RemoveEmptyEntries);
        foreach (string part in parts.OrderByDescending(part => part.Length))
        {
            body = body.Replace(part, "*", StringComparison.OrdinalIgnoreCase);
        }

        string reason = string.Concat(body.Trim().Take(MaxReasonLength).Select(letter => letter is >= ' ' and <= '~' ? letter : ' '));
        return reason is "" or ['<', ..] ? "" : $" ({reason})";
    }

    private HttpRequestException NoNode() => new($"The service at {Redacted(address)} is not an Ethereum node.");
}
