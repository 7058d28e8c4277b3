using System.Net;
using DemoFl.Market;
using DemoFl.Marketplace.Pages;
using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;
using Member = DemoFl.Marketplace.Members.Member;

namespace DemoFl.Marketplace.Tests;

/// <summary>
/// Browser tests of a first-time buyer and owner. If DEMOFL_SCREENSHOTS names a folder, each step saves a screenshot there.
/// </summary>
[Collection(ChromiumCollection.Name)]
[Long]
public sealed class PagesTests(Chromium chromium)
{
    private const string Password = "a long password";

    /// <summary>Returns the text of the first order's page as it would be after a refund, and restores the page.</summary>
    private const string DrawAsRefunded = """
        async () => {
          const { drawModel } = await import(new URL('buyer.js', document.querySelector('script[type=module]').src))
          const [order] = (await (await fetch('api/state')).json()).orders
          drawModel({ orders: [{ ...order, stage: 'Ended', back: order.money, status: { ...order.status, isRefunded: true } }] }, order.id)
          const text = document.getElementById('model').innerText
          drawModel({ orders: [order] }, order.id)
          return text
        }
        """;

    private static readonly string? Pictures = Environment.GetEnvironmentVariable("DEMOFL_SCREENSHOTS");

    [BrowserFact]
    public async Task Pages_ErrorPagesOfAProxy_SaySoAndRecover()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await PagesOf(market.Buyer);
        await using var buyer = await SignedUpAsync(chromium, pages, "Ana");
        buyer.Expected = "status of 502";
        var longPoll = new System.Text.RegularExpressions.Regex(@"after=\d");
        var errorPage = new RouteFulfillOptions
        {
            Status = 502,
            ContentType = "text/html",
            Body = "<hr>",
        };
        await buyer.Page.RouteAsync("**/api/session", call => call.FulfillAsync(errorPage), new() { Times = 1 });
        await buyer.Page.RouteAsync(longPoll, call => call.FulfillAsync(errorPage));
        await buyer.Page.ReloadAsync();

        await SaysAsync(buyer.Page.Locator("#problem:visible"), "out of date");
        await buyer.Page.UnrouteAsync(longPoll);
        await CountsAsync(buyer.Page.Locator("#problem:visible"), 0);
    }

    [BrowserFact]
    public async Task Pages_FromSigningUpToTheModel_LeadTheWay()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 2);
        var newcomer = market.Join("clinic 3");
        await using var buyerPages = await PagesOf(market.Buyer);
        await using var ownerPages = await PagesOf(newcomer);
        await using var buyer = await SignedUpAsync(chromium, buyerPages, "Ana");
        await using var owner = await SignedUpAsync(chromium, ownerPages, "Ben");
        int pictures = 0;
        await ShootAsync(buyer, "home");

        // The third clinic shares a table.
        await owner.Page.GetByRole(AriaRole.Link, new() { Name = "Be paid for your data" }).ClickAsync();
        string table = Path.Combine(market.Folder, "Visits.csv");
        DiabetesTable.Write(table, row => row % 3 == 2);
        await owner.Page.Locator("#file").SetInputFilesAsync(table);
        await SaysAsync(owner.Page.Locator("#share-title"), "Visits.csv: 147 rows");
        await SaysAsync(owner.Page.Locator("#share-published"), "about 150 rows");
        await ShootAsync(owner, "share");
        await owner.Page.GetByRole(AriaRole.Button, new() { Name = "Share it" }).ClickAsync();
        await SaysAsync(owner.Page.Locator("#table-list"), "147 rows");
        await owner.Page.Locator("#table-list").GetByText("Your rules").ClickAsync();
        await owner.Page.Locator("#table-list").GetByLabel("Purposes").FillAsync("research, teaching");
        var leastPay = owner.Page.Locator("#table-list").GetByLabel("Least pay");
        foreach (string mistyped in new[] { "1,5", "2-" })
        {
            await leastPay.ClearAsync();
            await leastPay.PressSequentiallyAsync(mistyped);
            await owner.Page.GetByRole(AriaRole.Button, new() { Name = "Save the rules" }).ClickAsync();
            await SaysAsync(owner.Page.Locator("#table-list .wrong"), $"The least pay is “{mistyped}”, which is not a number");
        }

        await leastPay.FillAsync("0.25");
        await owner.Page.GetByRole(AriaRole.Button, new() { Name = "Save the rules" }).ClickAsync();
        await market.Until(newcomer, m => m.Tables.Single().Rules.Purposes.Contains("teaching"));
        Assert.Equal(MarketSettings.Unit / 4, newcomer.Tables.Single().Rules.LeastPay);
        await ShootAsync(owner, "tables");

        // The buyer orders a model.
        await buyer.Page.GetByRole(AriaRole.Link, new() { Name = "Buy a model" }).ClickAsync();
        await buyer.Page.GetByLabel("Target: the column to predict").SelectOptionAsync("progression");
        await buyer.Page.Locator("#feature-count").ClickAsync();
        await buyer.Page.Locator("#no-features").ClickAsync();
        await buyer.Page.Locator("#buy-columns").GetByLabel("bmi").CheckAsync();
        await SaysAsync(buyer.Page.Locator("#buy-count"), "3 owners can take part");
        await buyer.Page.GetByLabel("A name for the model").FillAsync("How it goes on <b>quickly</b>");
        await buyer.Page.GetByLabel("What is it for?").FillAsync("Research on early treatment");
        await buyer.Page.Locator("#buy-form").GetByText("More", new() { Exact = true }).ClickAsync();
        await buyer.Page.GetByLabel("Steps to train").FillAsync("3");
        await SaysAsync(buyer.Page.Locator("#buy-warning"), "Too few steps: this order has 3");
        await buyer.Page.GetByLabel("Minimum reward").FillAsync("30");
        await buyer.Page.GetByLabel("Only a trial").CheckAsync();
        await buyer.Page.GetByLabel("Maximum price").FillAsync("5,0");
        await buyer.Page.GetByRole(AriaRole.Button, new() { Name = "Order the model" }).ClickAsync();
        await SaysAsync(buyer.Page.Locator("#buy-form .wrong"), "The price is “5,0”, which is not a number");
        await buyer.Page.GetByLabel("Maximum price").FillAsync("5");
        await ShootAsync(buyer, "buy");
        await buyer.Page.GetByRole(AriaRole.Button, new() { Name = "Order the model" }).ClickAsync();
        await SaysAsync(buyer.Heading, "How it goes on <b>quickly</b>");
        await SaysAsync(buyer.Page.Locator("#model-detail"), "0 of 3 owners agreed");
        await ShootAsync(buyer, "asked");
        Assert.Matches(@"(?s)Refunded\..*5 units refunded", await buyer.Page.EvaluateAsync<string>(DrawAsRefunded));

        // The owner reviews the request and agrees.
        await owner.Page.GetByRole(AriaRole.Link, new() { Name = "Requests" }).ClickAsync();
        await SaysAsync(owner.Page.Locator("#request-list"), "Research on early treatment");
        await SaysAsync(owner.Page.Locator("#request-list"), "At least 0.5 units, plus a bonus");
        await ShootAsync(owner, "request");
        await owner.Page.GetByRole(AriaRole.Button, new() { Name = "Take part" }).ClickAsync();
        await SaysAsync(owner.Page.Locator("#request-list"), "You agreed");
        string sale = newcomer.Requests.Keys.Single();
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        market.MaySettle = seen.Task;
        foreach (var other in market.Owners.Where(o => o != newcomer))
        {
            await market.Until(other, m => m.Requests.ContainsKey(sale));
            await other.AgreeAsync(sale, default);
        }

        await SaysAsync(buyer.Page.Locator("#model-detail"), "In training");
        await SaysAsync(buyer.Page.Locator("#paid"), "units paid so far");
        await ShootAsync(buyer, "training");
        seen.SetResult();
        await market.Until(market.Buyer, m => m.ModelOf(sale) is not null);
        await SaysAsync(buyer.Page.Locator("#model-detail"), "Yours");
        await buyer.Page.Locator("#questions").GetByLabel("bmi").FillAsync("30,5");
        await SaysAsync(buyer.Page.Locator("#answer"), "bmi is “30,5”, which is not a number");
        await buyer.Page.Locator("#questions").GetByLabel("bmi").FillAsync("30");
        await SaysAsync(buyer.Page.Locator("#answer"), "progression: ");
        await SaysAsync(buyer.Page.Locator("#improvement"), "than predicting the mean");
        await buyer.Page.Locator("#score-file").SetInputFilesAsync(table);
        await SaysAsync(buyer.Page.Locator("#scored"), "147 rows scored. The RMSE");
        await ShootAsync(buyer, "model");
        await SaysAsync(owner.Page.Locator("#request-list"), "You earned");
        await ShootAsync(owner, "earned");
        await buyer.Page.GetByRole(AriaRole.Link, new() { Name = "Profile" }).ClickAsync();
        await SaysAsync(buyer.Page.Locator("#facts"), market.Buyer.Account.Address);
        await ShootAsync(buyer, "profile");

        // Phone viewport in dark mode, and desktop viewport in light mode.
        async Task ShootAsync(WatchedPage page, string name)
        {
            pictures++;
            foreach (
                var (width, height, colours) in ((int, int, ColorScheme)[])[(390, 844, ColorScheme.Dark), (1280, 900, ColorScheme.Light)]
            )
            {
                await page.Page.EmulateMediaAsync(new() { ColorScheme = colours, ReducedMotion = ReducedMotion.Reduce });
                await page.Page.SetViewportSizeAsync(width, height);
                Assert.True(
                    await page.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"),
                    $"'{name}' is cut off at a width of {width}."
                );
                if (Pictures is not null)
                {
                    await page.Page.ScreenshotAsync(
                        new() { Path = Path.Combine(Pictures, $"{width}-{pictures:00}-{name}.png"), FullPage = true }
                    );
                }
            }
        }
    }

    [BrowserFact]
    public async Task SignIn_ByPasskey_NeedsNoPassword()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await PagesOf(market.Buyer);
        await using var page = await SignedUpAsync(chromium, pages, "Ana");
        var browser = await page.Page.Context.NewCDPSessionAsync(page.Page);
        await browser.SendAsync("WebAuthn.enable");
        await browser.SendAsync(
            "WebAuthn.addVirtualAuthenticator",
            new Dictionary<string, object>
            {
                ["options"] = new Dictionary<string, object>
                {
                    ["protocol"] = "ctap2",
                    ["transport"] = "internal",
                    ["hasResidentKey"] = true,
                    ["hasUserVerification"] = true,
                    ["isUserVerified"] = true,
                    ["automaticPresenceSimulation"] = true,
                },
            }
        );
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "Profile" }).ClickAsync();
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in by passkey from now on" }).ClickAsync();
        await SaysAsync(page.Page.Locator("#profile-said"), "Use a passkey");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await SaysAsync(page.Heading, "Sign in");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Use a passkey" }).ClickAsync();
        await SaysAsync(page.Heading, "Profile");
    }

    internal static Task<MemberPages> PagesOf(Member member) => MemberPages.StartAsync(member, IPAddress.Loopback, 0, null, _ => { });

    internal static async Task<WatchedPage> SignedUpAsync(Chromium chromium, MemberPages pages, string name)
    {
        var page = await chromium.OpenAsync(new Uri($"{pages.Address}#code={pages.Code}"));
        await page.Page.Locator("#new-name").FillAsync(name);
        await page.Page.Locator("#new-password").FillAsync(Password);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Sign up" }).ClickAsync();
        await SaysAsync(page.Heading, "What would you like to do?");
        return page;
    }
}
