using Microsoft.Playwright;
using static DemoFl.Marketplace.Tests.OwnerFormTests;
using static DemoFl.Marketplace.Tests.PagesTests;
using static DemoFl.Tests.WatchedPage;
using Member = DemoFl.Marketplace.Members.Member;

namespace DemoFl.Marketplace.Tests;

/// <summary>An owner shares a file in a browser. Its weights are in grams and its sexes are codes, unlike those of a listing.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class ShareFormTests(Chromium chromium)
{
    [BrowserFact]
    public Task Problems_OfAListingsSchema_NameTheFormsControls() =>
        TryAsync(
            async (market, _, owner) =>
            {
                var form = await UploadAsync(market, owner);
                var weight = await MapAsync(form);

                await SaysAsync(form.Locator("#share-notes"), "choose its “Column in my file”");
                await weight.GetByLabel("Column in my file").SelectOptionAsync("grams");

                await SaysAsync(form.Locator("#share-problems"), "set “Multiply by”");
                await SaysAsync(form.Locator("#share-problems"), "fill in its “Codes”");
                Assert.DoesNotContain("MAPPING", await form.InnerTextAsync(), StringComparison.Ordinal);
            }
        );

    [BrowserFact]
    public Task Mapping_WithCommasBetweenValues_AsksForSemicolons() =>
        TryAsync(
            async (market, _, owner) =>
            {
                var form = await UploadAsync(market, owner);
                var weight = await MapAsync(form);

                await EnterAsync(form.GetByLabel("Codes for"), "x = female, y = male");
                await SaysAsync(form.Locator(".wrong"), "The codes of sex have “x = female, y = male”. Separate them by semicolons");
                await EnterAsync(weight.GetByLabel("Values that mean missing"), "98,99");
                await SaysAsync(form.Locator(".wrong"), "The missing values of weight have “98,99”. Separate them by semicolons");
            }
        );

    [BrowserFact]
    public Task Preview_ThatAnswersAfterFurtherChanges_LosesNoneOfThem() =>
        TryAsync(
            async (market, _, owner) =>
            {
                var form = await UploadAsync(market, owner);
                var weight = await MapAsync(form);
                var held = new TaskCompletionSource<IRoute>();
                await owner.Page.RouteAsync("**/preview", route => held.TrySetResult(route) ? Task.CompletedTask : route.ContinueAsync());

                await weight.GetByLabel("Column in my file").SelectOptionAsync("grams");
                var slowPreview = await held.Task.WaitAsync(Timeouts.Hang);
                await form.Locator("#share-columns").GetByLabel("score").UncheckAsync();
                await slowPreview.ContinueAsync();

                await SaysAsync(form.Locator("#share-preview"), "weightsex");
                await CountsAsync(form.Locator("#share-preview th"), 2);
            }
        );

    [BrowserFact]
    public Task Share_WhileTheMarketIsDown_IsListedWhenItReturns() =>
        TryAsync(
            async (market, _, owner) =>
            {
                owner.Expected = "status of 50";
                await market.StopServerAsync();

                var form = await UploadAsync(market, owner);
                await SaysAsync(form.Locator("#share-schema"), "unavailable while the market is unreachable");
                await PressAsync(owner, "Share it");
                await SaysAsync(owner.Page.Locator("#table-list"), "40 rows");

                await market.StartServerAsync();
                await market.Until(market.Buyer, buyer => ListingsOf(buyer).Contains("own"));
            }
        );

    [BrowserFact]
    public Task Share_ThatFails_KeepsTheFormAndIsListedOnceAfterARetry() =>
        TryAsync(
            async (market, member, owner) =>
            {
                owner.Expected = "status of 400";
                var form = await UploadAsync(market, owner);
                market.RejectsListings = true;

                await PressAsync(owner, "Share it");
                await SaysAsync(form.Locator(".wrong"), TriedMarket.Rejection);
                Assert.Empty(member.Tables);

                market.RejectsListings = false;
                await PressAsync(owner, "Share it");
                await CountsAsync(owner.Page.Locator("#share-form:visible"), 0);
                Assert.Equal(["Visits", "own"], ListingsOf(market.Buyer).Order(StringComparer.Ordinal));
            }
        );

    [BrowserFact]
    public Task Preview_OfAMappingThatIsRefused_IsEmpty() =>
        TryAsync(
            async (market, _, owner) =>
            {
                var form = await UploadAsync(market, owner);
                var weight = await MapAsync(form);
                await SaysAsync(form.Locator("#share-problems"), "fill in its “Codes”");

                await EnterAsync(weight.GetByLabel("Multiply by"), "0,001");

                await SaysAsync(form.Locator(".wrong"), "The factor of weight is “0,001”");
                await CountsAsync(form.Locator("#share-problems li, #share-preview table"), 0);
            }
        );

    [BrowserFact]
    public Task Upload_ThatIsUnderWay_AllowsNoSecondOne() =>
        TryAsync(
            async (market, _, owner) =>
            {
                var held = new TaskCompletionSource<IRoute>();
                await owner.Page.RouteAsync("**/offers", route => held.SetResult(route));

                var uploaded = UploadAsync(market, owner);
                var slowCall = await held.Task.WaitAsync(Timeouts.Hang);

                await CountsAsync(owner.Page.Locator("#file:disabled, #decimal:disabled"), 2);
                await slowCall.ContinueAsync();
                await uploaded;
            }
        );

    [BrowserFact]
    public Task Reload_WithADraft_AsksFirstAndLeavesNoUpload() =>
        TryAsync(
            async (market, member, owner) =>
            {
                await UploadAsync(market, owner);
                var asked = new TaskCompletionSource<IDialog>();
                owner.Page.Dialog += (_, dialog) => asked.SetResult(dialog);

                var reloaded = owner.Page.ReloadAsync();
                var question = await asked.Task.WaitAsync(Timeouts.Hang);
                await question.AcceptAsync();
                await reloaded;

                await market.Until(member, _ => DraftsOf(member) is []);
            }
        );

    [BrowserFact]
    public Task SignOut_WithADraft_LeavesNoUpload() =>
        TryAsync(
            async (market, member, owner) =>
            {
                owner.Expected = "status of 401";
                await UploadAsync(market, owner);

                await OpenAsync(owner, "Profile", "#profile");
                await PressAsync(owner, "Sign out");

                await SaysAsync(owner.Heading, "Sign in");
                Assert.Empty(DraftsOf(member));
            }
        );

    [BrowserFact]
    public Task SignOut_ThatFails_SaysSo() =>
        TryAsync(
            async (_, _, owner) =>
            {
                owner.Expected = "ERR_FAILED";
                await owner.Page.RouteAsync("**/api/session", route => route.AbortAsync());

                var profile = await OpenAsync(owner, "Profile", "#profile");
                await PressAsync(owner, "Sign out");

                await SaysAsync(profile, "You are still signed in.");
            }
        );

    private static string[] DraftsOf(Member member) => Directory.GetFiles(member.Folder.FileFor("drafts"));

    private static IEnumerable<string> ListingsOf(Member member) =>
        member.Links.Client.TablesAsync(default).Result.Select(listing => listing.Name);

    private async Task TryAsync(Func<TriedMarket, Member, WatchedPage, Task> test)
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await market.ListAsync("first", "weight,sex,score", row => $"{60 + (row % 23)},{(row % 2 == 0 ? "female" : "male")},{row % 17}");
        var member = market.Join("second");
        await market.Until(member, joined => joined.Problem is null);
        await using var pages = await PagesOf(member);
        await using var owner = await SignedUpAsync(chromium, pages, "Ben");
        await test(market, member, owner);
    }

    private static async Task<ILocator> UploadAsync(TriedMarket market, WatchedPage owner)
    {
        string table = Path.Combine(market.Folder, "own.csv");
        var rows = Enumerable.Range(0, 40).Select(row => $"{61000 + (1000 * (row % 20))},{(row % 2 == 0 ? "x" : "y")},{row % 15}");
        await File.WriteAllLinesAsync(table, ["grams,sex,score", .. rows]);
        var form = await OpenAsync(owner, "Datasets", "#share-form");
        await owner.Page.Locator("#file").SetInputFilesAsync(table);
        await SaysAsync(owner.Page.Locator("#share-title:visible"), "own.csv: 40 rows");
        return form;
    }

    /// <summary>Takes the listing's schema, and returns the controls of its column weight.</summary>
    private static async Task<ILocator> MapAsync(ILocator form)
    {
        await form.Locator("#share-schema").SelectOptionAsync(new SelectOptionValue { Index = 1 });
        await form.Locator("summary", new() { HasText = "Map your columns" }).ClickAsync();
        var weight = form.GetByRole(AriaRole.Group, new() { Name = "weight", Exact = true });
        await CountsAsync(weight, 1);
        return weight;
    }

    private static async Task EnterAsync(ILocator input, string text)
    {
        await input.FillAsync(text);
        await input.BlurAsync();
    }
}
