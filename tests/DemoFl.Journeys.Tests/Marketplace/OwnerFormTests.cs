using System.Net;
using Microsoft.Playwright;
using static DemoFl.Marketplace.Tests.PagesTests;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Marketplace.Tests;

/// <summary>An owner's forms in a browser say what is stored, and lose nobody's input.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class OwnerFormTests(Chromium chromium)
{
    [BrowserFact]
    public async Task Rules_ThatAColleagueHasChanged_AreNotOverwrittenUnseen()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var member = market.Owners.Single();
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        owner.Expected = "status of 400";
        var list = await OpenAsync(owner, "Datasets", "#table-list");
        await list.GetByText("Your rules").ClickAsync();
        await list.GetByLabel("Least pay").FillAsync("0.5");

        await member.ChangeAsync(member.Tables.Single().Id, new OwnerRules { Purposes = ["teaching"] }, default);
        await SaysAsync(list, "purposes: teaching");
        await PressAsync(owner, "Save the rules");

        await SaysAsync(list.Locator(".wrong"), "Somebody has changed these rules");
        await RepeatClickAsync(owner, "Save the rules");
        Assert.Equal(["teaching"], member.Tables.Single().Rules.Purposes);

        // The second dataset's card shows that the page has drawn the rules again.
        await market.ListAsync(member.Name, "weight,score", row => $"{60 + (row % 23)},{row % 17}");
        await CountsAsync(list.Locator(".card"), 2);
        await CountsAsync(list.Locator(".warning:visible", new() { HasText = "purposes: teaching" }), 1);
        await PressAsync(owner, "Save the rules");
        await market.Until(member, m => m.Tables.First().Rules.LeastPay == MarketSettings.Unit / 2);
    }

    [BrowserFact]
    public async Task Purposes_WithSemicolons_AreSeveralKeywords()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var member = market.Owners.Single();
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        var list = await OpenAsync(owner, "Datasets", "#table-list");
        await list.GetByText("Your rules").ClickAsync();

        await list.GetByLabel("Purposes").FillAsync("research; public health, teaching");
        await PressAsync(owner, "Save the rules");

        await market.Until(member, m => m.Tables.Single().Rules.Purposes.Count > 0);
        Assert.Equal(["research", "public health", "teaching"], member.Tables.Single().Rules.Purposes);
    }

    [BrowserFact]
    public async Task Withdraw_WithoutAConfirmation_KeepsTheDataset()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 1);
        var member = market.Owners.Single();
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        var list = await OpenAsync(owner, "Datasets", "#table-list");
        int questions = 0;
        owner.Page.Dialog += (_, dialog) => _ = ++questions == 1 ? dialog.DismissAsync() : dialog.AcceptAsync();

        await PressAsync(owner, "Withdraw");
        await PressAsync(owner, "Withdraw");

        await CountsAsync(list.Locator(".card"), 0);
        Assert.Equal(2, questions);
    }

    [BrowserFact]
    public async Task Request_BeforeItsSaleBegins_CanBeAnsweredAgain()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        await using var pages = await PagesOf(market.Owners.First());
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        var list = await OpenAsync(owner, "Requests", "#request-list");

        await PressAsync(owner, "Decline");
        await SaysAsync(list, "You declined.");
        await PressAsync(owner, "Take part");
        await market.Until(market.Buyer, m => m.Sales.Any(known => known.Facts.Consents.Count == 1));
        await PressAsync(owner, "Take back my consent");

        await SaysAsync(list, "You declined.");
        await market.Until(market.Buyer, m => m.Known(sale).Facts.Consents.Count == 0);
    }

    [BrowserFact]
    public async Task Request_AnsweredByADoubleClick_KeepsThatAnswer()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        await using var pages = await PagesOf(market.Owners.First());
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        await market.OrderAsync(steps: 1, owners: 3);
        var list = await OpenAsync(owner, "Requests", "#request-list");
        await PressAsync(owner, "Decline");
        await SaysAsync(list, "You declined.");

        await RepeatClickAsync(owner, "Take part");

        Assert.Empty(market.Owners.First().Folder.Agreed);
    }

    [BrowserFact]
    public async Task Request_WhosePurposeHasAKeywordWithinAWord_IsDeclined()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3, new OwnerRules { Purposes = ["search"] });
        await using var pages = await PagesOf(market.Owners.First());
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");

        await market.OrderAsync(steps: 1, owners: 3, request => request with { Purpose = "research" });

        await SaysAsync(await OpenAsync(owner, "Requests", "#request-list"), "Your rules exclude this purpose.");
    }

    [BrowserFact]
    public async Task Order_ForWhichTooFewOwnersAreLeft_SaysSoToTheBuyer()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        await using var pages = await PagesOf(market.Buyer);
        await using var buyer = await SignedUpAsync(chromium, pages, "Ana");
        await market.OrderAsync(steps: 1, owners: 3);
        var leaving = market.Owners.Last();

        await leaving.WithdrawAsync(leaving.Tables.Single().Id, default);
        await buyer.Page.ReloadAsync();

        await SaysAsync(await OpenAsync(buyer, "Models", "#model-list"), "at most 2 can take part. It cannot start");
    }

    [BrowserFact]
    public async Task Rules_ThatExcludeAnAgreedRequest_SayThatTheConsentIsTakenBack()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        var member = market.Owners.First();
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await market.Until(member, m => m.Requests.ContainsKey(sale));
        await member.AgreeAsync(sale, default);
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        var list = await OpenAsync(owner, "Datasets", "#table-list");
        await list.GetByText("Your rules").ClickAsync();

        await list.GetByLabel("Purposes").FillAsync("teaching");
        await PressAsync(owner, "Save the rules");

        await CountsAsync(list.Locator(".warning:visible", new() { HasText = "is taken back" }), 1);
    }

    [BrowserFact]
    public async Task Order_AfterThePageOfAnUnknownOne_HasItsButtons()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        await using var pages = await PagesOf(market.Buyer);
        await using var buyer = await SignedUpAsync(chromium, pages, "Ana");
        string sale = await market.OrderAsync(steps: 1, owners: 3);
        await ShowAsync(sale, "Cancel the order");

        await ShowAsync("0123", "You have no order with this address.");
        await ShowAsync(sale, "Cancel the order");

        async Task ShowAsync(string id, string words)
        {
            await buyer.Page.EvaluateAsync("id => { location.hash = `#/models/${id}` }", id);
            await SaysAsync(buyer.Page.Locator("#model"), words);
        }
    }

    [BrowserFact]
    public async Task Draft_MappedByHand_IsSharedInTheListingsSchemaAndLeavesNoUpload()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await market.ListAsync("first", "weight,sex,score", row => $"{60 + (row % 23)},{(row % 2 == 0 ? "female" : "male")},{row % 17}");
        var member = market.Join("second");
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        string table = Path.Combine(market.Folder, "own.csv");
        var rows = Enumerable.Range(0, 40).Select(row => $"{61000 + (1000 * (row % 20))},{(row % 2 == 0 ? "x" : "y")},{row % 15}");
        await File.WriteAllLinesAsync(table, ["grams,sex,score", .. rows]);
        string drafts = member.Folder.FileFor("drafts");
        var form = await OpenAsync(owner, "Datasets", "#share-form");

        await UploadAsync();
        await PressAsync(owner, "Not now");
        await market.Until(member, _ => Directory.GetFiles(drafts) is []);
        await UploadAsync();
        await form.Locator("#share-schema").SelectOptionAsync(new SelectOptionValue { Index = 1 });
        await form.GetByText("Map your columns, units").ClickAsync();
        var weight = form.GetByRole(AriaRole.Group, new() { Name = "weight", Exact = true });
        await weight.GetByLabel("Column in my file").SelectOptionAsync("grams");
        await weight.GetByLabel("Multiply by").FillAsync("0.001");
        await form.GetByLabel("Codes for").FillAsync("x = female; y = male");
        await owner.Page.Keyboard.PressAsync("Tab");

        await SaysAsync(form.Locator("#share-preview"), "61female0");
        await PressAsync(owner, "Share it");
        await SaysAsync(owner.Page.Locator("#table-list"), "40 rows · weight, sex, score");
        Assert.Contains("62,male,1", await File.ReadAllLinesAsync(member.Folder.RowsOf(member.Tables.Single().Id)));
        await market.Until(member, _ => Directory.GetFiles(drafts) is []);

        async Task UploadAsync()
        {
            await owner.Page.Locator("#file").SetInputFilesAsync(table);
            await SaysAsync(owner.Page.Locator("#share-title:visible"), "own.csv: 40 rows");
        }
    }

    [BrowserFact]
    public async Task SignOut_ThenACopyOfTheCookie_IsRefused()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await PagesOf(market.Buyer);
        await using var page = await SignedUpAsync(chromium, pages, "Ana");
        page.Expected = "status of 401";
        var cookie = Assert.Single(await page.Page.Context.CookiesAsync());
        var copies = new CookieContainer();
        copies.Add(pages.Address, new System.Net.Cookie(cookie.Name, cookie.Value));
        using var copy = new PageClient(pages, copies);
        await copy.CallAsync("GET", "people");

        await OpenAsync(page, "Profile", "#profile");
        await PressAsync(page, "Sign out");
        await SaysAsync(page.Heading, "Sign in");

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => copy.CallAsync("GET", "people"));
        Assert.Equal(HttpStatusCode.Unauthorized, refusal.StatusCode);
    }

    /// <summary>Gives a button the second click of a double click, and waits for any call that this starts.</summary>
    private static async Task RepeatClickAsync(WatchedPage watched, string button)
    {
        var clicked = watched.Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true });
        await CountsAsync(watched.Page.Locator("main .cards button:disabled"), 0);
        await clicked.EvaluateAsync("button => button.dispatchEvent(new MouseEvent('click', { detail: 2 }))");
        await CountsAsync(watched.Page.Locator("main .cards button:disabled"), 0);
    }

    internal static async Task<ILocator> OpenAsync(WatchedPage watched, string link, string part)
    {
        await watched.Page.Locator("nav").GetByText(link).ClickAsync();
        return watched.Page.Locator(part);
    }

    internal static Task PressAsync(WatchedPage watched, string button) =>
        watched.Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
}
