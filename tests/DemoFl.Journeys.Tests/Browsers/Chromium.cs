using Microsoft.Playwright;

namespace DemoFl.Tests;

/// <summary>One browser for all tests; each has a page of its own.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>The headless shell comes first, because a full browser also renders its own interface for each page.</summary>
    private static readonly string[] Names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>The program, or null where there is none.</summary>
    public static string? Path { get; } = (
        from name in Names
        from folder in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(System.IO.Path.PathSeparator)
        let file = System.IO.Path.Combine(folder, name)
        where File.Exists(file)
        select file).FirstOrDefault();

    public async ValueTask InitializeAsync()
    {
        if (Path is not null)
        {
            _playwright = await Playwright.CreateAsync();

            // Its sandbox does not work for root.
            _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = Path, ChromiumSandbox = Environment.UserName != "root" });
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        _playwright?.Dispose();
    }

    /// <summary>Opens a page, as on a wide screen in daylight where nothing else is said.</summary>
    /// <param name="address">Where it is.</param>
    /// <param name="options">The screen, and who looks at it.</param>
    /// <param name="prepare">Answers in the server's place, if the test wants that.</param>
    public async Task<WatchedPage> OpenAsync(Uri address, BrowserNewContextOptions? options = null, Func<IBrowserContext, Task>? prepare = null)
    {
        var context = await _browser!.NewContextAsync(options ?? new() { ViewportSize = new() { Width = 1400, Height = 1000 } });
        await (prepare?.Invoke(context) ?? Task.CompletedTask);
        return await WatchedPage.OpenAsync(context, address);
    }
}

/// <summary>All tests with a browser, one after the other: each runs a federation, too.</summary>
[CollectionDefinition(Name)]
public sealed class ChromiumCollection : ICollectionFixture<Chromium>
{
    public const string Name = "Chromium";
}
