using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Market;
using DemoFl.Marketplace.Pages;
using Account = DemoFl.Market.Account;

namespace DemoFl.Marketplace.Tests;

/// <summary>Authentication and authorisation of both HTTP APIs.</summary>
[Slow]
public sealed class InterfaceTests
{
    private const string Password = "a long password";

    [Fact]
    public async Task Pages_BeforeAndAfterSigningUp_AdmitOnlyKnownUsers()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using HttpClient ana = Browser(pages.Address),
            ben = Browser(pages.Address);
        Assert.Equal(HttpStatusCode.Unauthorized, (await ana.GetAsync("api/state")).StatusCode);
        Assert.Equal(
            "The code is wrong. The program shows it where it was started.",
            await RefusalAsync(
                ana.PostAsJsonAsync(
                    "api/people",
                    new
                    {
                        name = "Ana",
                        password = Password,
                        code = "guess",
                    }
                )
            )
        );
        Assert.Contains(
            "10 characters",
            await RefusalAsync(
                ana.PostAsJsonAsync(
                    "api/people",
                    new
                    {
                        name = "Ana",
                        password = "short",
                        code = pages.Code,
                    }
                )
            ),
            StringComparison.Ordinal
        );
        (
            await ana.PostAsJsonAsync(
                "api/people",
                new
                {
                    name = "Ana",
                    password = Password,
                    code = pages.Code,
                }
            )
        ).EnsureSuccessStatusCode();
        Assert.Equal(100, (double)(await ana.GetFromJsonAsync<JsonObject>("api/state"))!["me"]!["money"]!);

        // The code is single-use; a signed-in user adds further users.
        Assert.Equal(
            "Somebody has signed up already. Ask them to add you.",
            await RefusalAsync(
                ben.PostAsJsonAsync(
                    "api/people",
                    new
                    {
                        name = "Ben",
                        password = Password,
                        code = pages.Code,
                    }
                )
            )
        );
        (await ana.PostAsJsonAsync("api/people", new { name = "Ben", password = Password })).EnsureSuccessStatusCode();
        for (int i = 0; i < 5; i++)
        {
            await RefusalAsync(ben.PostAsJsonAsync("api/session", new { name = "Ben", password = "another one" }));
        }

        Assert.Contains(
            "too many wrong passwords",
            await RefusalAsync(ben.PostAsJsonAsync("api/session", new { name = "Ben", password = Password })),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            Password,
            await File.ReadAllTextAsync(Path.Combine(market.Folder, "buyer", "users.json")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Pages_CalledFromAnotherSite_AreClosed()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = Browser(pages.Address);
        (
            await ana.PostAsJsonAsync(
                "api/people",
                new
                {
                    name = "Ana",
                    password = Password,
                    code = pages.Code,
                }
            )
        ).EnsureSuccessStatusCode();
        using var forged = new HttpRequestMessage(HttpMethod.Delete, "api/session") { Headers = { { "Origin", "http://elsewhere.test" } } };
        Assert.Contains("cross-origin request", await RefusalAsync(ana.SendAsync(forged)), StringComparison.Ordinal);
        using var renamed = new HttpRequestMessage(HttpMethod.Get, "api/session") { Headers = { Host = "elsewhere.test" } };
        Assert.Contains("unknown host name", await RefusalAsync(ana.SendAsync(renamed)), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await ana.GetAsync("api/state")).StatusCode);
    }

    /// <summary>A program can use the pages' API: it signs in, shares a file and gets errors for invalid files.</summary>
    [Fact]
    public async Task Pages_UsedByAProgram_ShareAFile()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = Browser(pages.Address);
        (
            await ana.PostAsJsonAsync(
                "api/people",
                new
                {
                    name = "Ana",
                    password = Password,
                    code = pages.Code,
                }
            )
        ).EnsureSuccessStatusCode();
        Assert.Contains(
            "Save it as CSV",
            await RefusalAsync(ana.PostAsync("api/tables/drafts?file=visits.doc", new StringContent("x"))),
            StringComparison.Ordinal
        );
        string broken = await RefusalAsync(ana.PostAsync("api/tables/drafts?file=visits.csv", new StringContent("")));
        Assert.Equal("visits.csv: the file is empty; name a table with one example a line.", broken);
        var answer = await ana.PostAsync(
            "api/tables/drafts?file=visits.csv",
            new StringContent("age,weight,note\n30,70,=1+1\n40,80,b\n50,75,c\n")
        );
        var draft = (await answer.Content.ReadFromJsonAsync<JsonObject>())!;
        Assert.Equal(3, (int)draft["rows"]!);
        var rules = new
        {
            leastPay = 1.5,
            purposes = new[] { "research" },
            buyers = Array.Empty<string>(),
            asksAlways = true,
        };
        (
            await ana.PostAsJsonAsync(
                "api/tables",
                new
                {
                    draft = (string)draft["draft"]!,
                    name = "Visits",
                    columns = new[] { "age", "weight" },
                    rules,
                }
            )
        ).EnsureSuccessStatusCode();
        var table = Assert.Single(market.Buyer.Tables);
        Assert.Equal(("Visits", 3, 3 * MarketSettings.Unit / 2), (table.Name, table.Rows, table.Rules.LeastPay));
        var shown = Assert.Single(await market.Buyer.OthersAsync(default));
        Assert.DoesNotContain("note", shown.Schema, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Market_CalledByAnother_TakesNobodysPlace()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        string sale = await market.OrderAsync(steps: 4, owners: 3);
        var clinic = market.Owners.First();
        await market.Until(clinic, m => m.Requests.ContainsKey(sale));
        await clinic.AgreeAsync(sale, default);
        await market.Until(clinic, m => m.Known(sale).Facts.Consents.Count == 1);
        var consent = clinic.Known(sale).Facts.Consents[0];
        using var web = new HttpClient { BaseAddress = market.Server.Address };
        var stranger = AccountKey.Create();
        Account contract = market.Server.Facts.Contract,
            elsewhere = AccountKey.Create().Account;

        // Unsigned, signed for another market, and expired.
        Assert.Equal("The call must be signed.", await RefusalAsync(web.GetAsync("v1/questions")));
        Assert.Contains(
            "signature is not the account's",
            await RefusalAsync(Get("/v1/questions", elsewhere, DateTimeOffset.UtcNow)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "Set the clock",
            await RefusalAsync(Get("/v1/questions", contract, DateTimeOffset.UtcNow.AddHours(-1))),
            StringComparison.Ordinal
        );

        // An authenticated stranger cannot use another member's consent, order or model.
        Assert.Contains(
            "another owner's",
            await RefusalAsync(Send(HttpMethod.Post, $"/v1/sales/{sale}/consents", consent)),
            StringComparison.Ordinal
        );
        Assert.Contains("Only its buyer", await RefusalAsync(Send(HttpMethod.Delete, $"/v1/sales/{sale}", null)), StringComparison.Ordinal);
        Assert.Contains(
            "its buyer's",
            await RefusalAsync(Get($"/v1/sales/{sale}/model", contract, DateTimeOffset.UtcNow)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "did not sign",
            await RefusalAsync(
                Send(HttpMethod.Post, "/v1/sales", clinic.Known(sale).Facts.Request with { Signature = stranger.Sign("x") })
            ),
            StringComparison.Ordinal
        );
        Assert.Equal("Not found.", await RefusalAsync(Get("/v1/sales/none/model", contract, DateTimeOffset.UtcNow)));

        Task<HttpResponseMessage> Get(string path, Account of, DateTimeOffset at)
        {
            var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Add(Wire.VersionHeader.Name, Wire.VersionHeader.Value);
            request.Headers.TryAddWithoutValidation("Authorization", SignedCall.HeaderFor(stranger, of, "GET", path, [], at));
            return web.SendAsync(request);
        }

        Task<HttpResponseMessage> Send(HttpMethod method, string path, SignedText? content)
        {
            byte[] body = content is null
                ? []
                : System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(content, MarketplaceJson.Default.SignedText);
            var request = new HttpRequestMessage(method, path)
            {
                Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } },
                Headers = { { Wire.VersionHeader.Name, Wire.VersionHeader.Value } },
            };
            request.Headers.TryAddWithoutValidation(
                "Authorization",
                SignedCall.HeaderFor(stranger, contract, method.Method, path, body, DateTimeOffset.UtcNow)
            );
            return web.SendAsync(request);
        }
    }

    private static HttpClient Browser(Uri address) =>
        new(new HttpClientHandler { CookieContainer = new CookieContainer() }) { BaseAddress = address };

    private static async Task<string> RefusalAsync(Task<HttpResponseMessage> call)
    {
        using var answer = await call;
        Assert.InRange((int)answer.StatusCode, 400, 499);
        return (string)(await answer.Content.ReadFromJsonAsync<JsonObject>())!["error"]!;
    }
}
