using System.Collections.Concurrent;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace DemoFl.Tests;

/// <summary>The console in a browser. Closing it fails the test when a script failed, the page's policy forbade something, or it asked any other server.</summary>
public sealed class WatchedPage : IAsyncDisposable
{
    private static readonly float Patience = (float)Timeouts.Hang.TotalMilliseconds;

    private readonly ConcurrentQueue<string> _wrong = new();
    private readonly IBrowserContext _context;

    private WatchedPage(IBrowserContext context, IPage page, Uri address)
    {
        (_context, Page) = (context, page);
        page.PageError += (_, error) => _wrong.Enqueue(error);
        page.Console += (_, message) =>
        {
            if (message.Type == "error" && !(Expected is { } expected && message.Text.Contains(expected, StringComparison.Ordinal)))
            {
                _wrong.Enqueue(message.Text);
            }
        };
        page.Request += (_, request) =>
        {
            if (new Uri(request.Url).Authority != address.Authority)
            {
                _wrong.Enqueue($"asked {request.Url}");
            }
        };
    }

    public IPage Page { get; }

    /// <summary>What the browser may complain of: to it, each request that fails is an error.</summary>
    public string? Expected { get; set; }

    public ILocator Heading => Page.GetByRole(AriaRole.Heading, new() { Level = 1 });

    public ILocator Detail => Page.Locator("#detail");

    public static async Task<WatchedPage> OpenAsync(IBrowserContext context, Uri address)
    {
        var page = await context.NewPageAsync();
        page.SetDefaultTimeout(Patience);
        var watched = new WatchedPage(context, page, address);
        await page.GotoAsync(address.ToString());
        return watched;
    }

    /// <summary>Waits until an element says this.</summary>
    public static Task SaysAsync(ILocator element, string text) => Expect(element).ToContainTextAsync(text, new() { Timeout = Patience });

    /// <summary>Waits until there are so many.</summary>
    public static Task CountsAsync(ILocator elements, int count) => Expect(elements).ToHaveCountAsync(count, new() { Timeout = Patience });

    public async ValueTask DisposeAsync()
    {
        await _context.DisposeAsync();
        Assert.Empty(_wrong);
    }
}
