using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using DemoFl.Market;
using DemoFl.Wire;

namespace DemoFl.Marketplace.Members;

/// <summary>HTTP client of the market's server. Thread-safe.</summary>
internal sealed class MarketClient(HttpClient web, Uri market, AccountKey key, TimeProvider clock)
{
    private const int SecondsOfPatience = 25;

    /// <summary>The market's metadata; null until the first connection.</summary>
    public MarketFacts? Facts { get; private set; }

    /// <summary>The contracts' chain, through the member's own node if it names one.</summary>
    /// <exception cref="InvalidDataException">The market is not on Ethereum.</exception>
    public EthereumNode ChainAt(Uri? node, long? id)
    {
        if (node is not null && Known is { ChainId: null, Ethereum: null })
        {
            throw new InvalidDataException($"{market} hosts its own chain. Leave --ethereum out.");
        }

        var address = node ?? Known.Ethereum ?? new Uri(market, "/v1/ethereum");
        return new EthereumNode(web, address) { ExpectedId = id, Confirmations = Math.Max(1, Known.Confirmations ?? 1) };
    }

    private MarketFacts Known => Facts ?? throw new MarketAwayException($"{market} has not answered yet.");

    /// <summary>Fetches the market's metadata and registers the member.</summary>
    /// <param name="contract">The pinned contract address; null on first use.</param>
    /// <param name="member">The member's name and invitation.</param>
    /// <param name="stop">Cancels the request.</param>
    /// <exception cref="InvalidDataException">The market's protocol version differs, or its contract has changed.</exception>
    public async Task MeetAsync(Account? contract, MemberFacts member, CancellationToken stop)
    {
        var facts = await CallAsync(HttpMethod.Get, "/v1/market", MarketplaceJson.Default.MarketFacts, stop);
        if (VersionHeader.Mismatch(facts.ProtocolVersion, "the market", "this member") is { } mismatch)
        {
            throw new InvalidDataException(mismatch);
        }

        if (contract is { } expected && expected != facts.Contract)
        {
            throw new InvalidDataException(
                $"{market} is another market than before: its contract is {facts.Contract}, and was {expected}. Name a new folder for it."
            );
        }

        Facts = facts;
        await AnnounceAsync(member, stop);
    }

    public Task AnnounceAsync(MemberFacts member, CancellationToken stop) =>
        CallAsync(HttpMethod.Put, "/v1/members/me", member, MarketplaceJson.Default.MemberFacts, stop);

    public Task<IReadOnlyList<SharedTable>> TablesAsync(CancellationToken stop) =>
        CallAsync(HttpMethod.Get, "/v1/tables", MarketplaceJson.Default.IReadOnlyListSharedTable, stop);

    public Task ShareAsync(SharedTable table, CancellationToken stop) =>
        CallAsync(HttpMethod.Put, $"/v1/tables/{table.Id}", table, MarketplaceJson.Default.SharedTable, stop);

    public Task WithdrawAsync(string table, CancellationToken stop) => CallAsync(HttpMethod.Delete, $"/v1/tables/{table}", stop);

    public Task<SalesNews> SalesAsync(long after, CancellationToken stop) =>
        CallAsync(
            HttpMethod.Get,
            FormattableString.Invariant($"/v1/sales?after={after}&wait={SecondsOfPatience}"),
            MarketplaceJson.Default.SalesNews,
            stop
        );

    public async Task<SaleFacts> AskAsync(SignedText request, CancellationToken stop) =>
        Read(
            await CallAsync(HttpMethod.Post, "/v1/sales", request, MarketplaceJson.Default.SignedText, stop),
            MarketplaceJson.Default.SaleFacts
        );

    public Task TakeBackAsync(string sale, CancellationToken stop) => CallAsync(HttpMethod.Delete, $"/v1/sales/{sale}", stop);

    public Task AgreeAsync(string sale, SignedText consent, CancellationToken stop) =>
        CallAsync(HttpMethod.Post, $"/v1/sales/{sale}/consents", consent, MarketplaceJson.Default.SignedText, stop);

    public Task RetractAsync(string sale, CancellationToken stop) => CallAsync(HttpMethod.Delete, $"/v1/sales/{sale}/consents", stop);

    public Task ReportRefusalAsync(string sale, Refusal refusal, CancellationToken stop) =>
        CallAsync(HttpMethod.Put, $"/v1/sales/{sale}/refusal", refusal, MarketplaceJson.Default.Refusal, stop);

    public Task OrderAsync(string sale, OrderedSale ordered, CancellationToken stop) =>
        CallAsync(HttpMethod.Post, $"/v1/sales/{sale}/order", ordered, MarketplaceJson.Default.OrderedSale, stop);

    public Task<SealedModel> ModelAsync(string sale, CancellationToken stop) =>
        CallAsync(HttpMethod.Get, $"/v1/sales/{sale}/model", MarketplaceJson.Default.SealedModel, stop);

    public Task<SealedModel> MeansAsync(string sale, CancellationToken stop) =>
        CallAsync(HttpMethod.Get, $"/v1/sales/{sale}/means", MarketplaceJson.Default.SealedModel, stop);

    public Task BeginAsync(string sale, CancellationToken stop) => CallAsync(HttpMethod.Post, $"/v1/sales/{sale}/begin", stop);

    public Task<IReadOnlyList<AskedQuestion>> QuestionsAsync(bool waits, CancellationToken stop) =>
        CallAsync(
            HttpMethod.Get,
            FormattableString.Invariant($"/v1/questions?wait={(waits ? SecondsOfPatience : 0)}"),
            MarketplaceJson.Default.IReadOnlyListAskedQuestion,
            stop
        );

    public Task AnswerAsync(string question, SaleAnswer answer, CancellationToken stop) =>
        CallAsync(HttpMethod.Post, $"/v1/questions/{question}", answer, MarketplaceJson.Default.SaleAnswer, stop);

    /// <exception cref="MarketAwayException">The answer is not a market's.</exception>
    private T Read<T>(byte[] answer, JsonTypeInfo<T> form)
    {
        try
        {
            return JsonSerializer.Deserialize(answer, form) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            // For example, a proxy's sign-in page.
            throw new MarketAwayException(
                $"The service at {market} is not a market's server. Does your network want you to sign in first?",
                e
            );
        }
    }

    private async Task<T> CallAsync<T>(HttpMethod method, string path, JsonTypeInfo<T> form, CancellationToken stop) =>
        Read(await CallAsync(method, path, stop), form);

    private Task<byte[]> CallAsync<T>(HttpMethod method, string path, T content, JsonTypeInfo<T> form, CancellationToken stop) =>
        CallAsync(method, path, stop, JsonSerializer.SerializeToUtf8Bytes(content, form));

    /// <exception cref="MarketAwayException">The server does not answer.</exception>
    /// <exception cref="InvalidDataException">The server rejects the request; the message is its reason.</exception>
    private async Task<byte[]> CallAsync(HttpMethod method, string path, CancellationToken stop, byte[]? body = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(market, path));
        request.Headers.Add(VersionHeader.Name, VersionHeader.Value);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        }

        if (Facts is { } facts)
        {
            request.Headers.TryAddWithoutValidation(
                "Authorization",
                SignedCall.HeaderFor(key, facts.Contract, method.Method, path, body, clock.GetUtcNow())
            );
        }

        try
        {
            using var answer = await web.SendAsync(request, stop);
            byte[] said = await answer.Content.ReadAsByteArrayAsync(stop);
            if (answer.IsSuccessStatusCode)
            {
                return said;
            }

            if ((int)answer.StatusCode is 429 or >= 500)
            {
                throw new MarketAwayException($"{market} answers {(int)answer.StatusCode}.");
            }

            throw new InvalidDataException(ReasonIn(said) ?? $"{market} answers {(int)answer.StatusCode}. Is it a market's server?");
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or SocketException
                || (e is OperationCanceledException && !stop.IsCancellationRequested)
            )
        {
            throw new MarketAwayException($"{market} does not answer: {e.GetBaseException().Message}", e);
        }
    }

    private static string? ReasonIn(byte[] answer)
    {
        try
        {
            return JsonSerializer.Deserialize(answer, MarketplaceJson.Default.Complaint)?.Error;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
