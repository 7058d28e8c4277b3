using DemoFl.Market;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Desk;

/// <summary>The market's server. Members connect to it; its only outbound connection is to an optional Ethereum node.</summary>
internal sealed class MarketServer : IAsyncDisposable
{
    private readonly WebApplication _web;
    private readonly MarketService _service;
    private readonly HttpClient _ethereum;

    private MarketServer(WebApplication web, MarketService service, HttpClient ethereum, Uri address)
    {
        _web = web;
        _service = service;
        _ethereum = ethereum;
        Address = address;
    }

    /// <summary>The listening address.</summary>
    public Uri Address { get; }

    /// <summary>The market's public metadata.</summary>
    public MarketFacts Facts => _service.Facts;

    internal MemberPresence Presence => _service.Members.Presence;

    /// <summary>Starts the server, resuming from the folder's state.</summary>
    /// <exception cref="IOException">The port, the folder or the Ethereum node cannot be used.</exception>
    /// <exception cref="InvalidDataException">A file in the folder is damaged.</exception>
    public static async Task<MarketServer> StartAsync(
        MarketSettings settings,
        Action<ILoggingBuilder> logging,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var builder = WebHost.Create(settings.Address, settings.Port, settings.Certificate, logging, MarketplaceJson.Default);
        var web = builder.Build();
        var ethereum = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };
        MarketService? service = null;
        try
        {
            var log = web.Services.GetRequiredService<ILogger<MarketService>>();
            service = await MarketService.OpenAsync(settings, ethereum, clock, log, stop);
            WebFailures.Answer(web, log);
            CallRateLimit.Use(web, settings.RateLimit, _ => true);
            web.Use((HttpContext http, RequestDelegate next) => SignedAsync(http, next, service.Facts.Contract, clock));
            web.UseRouting();
            MarketRoutes.Map(web, service);
            return new MarketServer(web, service, ethereum, await WebHost.StartAsync(web, settings.Address, settings.Port));
        }
        catch
        {
            if (service is not null)
            {
                await service.DisposeAsync();
            }

            ethereum.Dispose();
            await web.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        using (var soon = new CancellationTokenSource(TimeSpan.FromSeconds(2)))
        {
            await _web.StopAsync(soon.Token);
        }

        await _service.DisposeAsync();
        await _web.DisposeAsync();
        _ethereum.Dispose();
    }

    /// <summary>Authenticates a request by its signature. The body is small, so it is buffered and hashed whole.</summary>
    private static async Task SignedAsync(HttpContext http, RequestDelegate next, Account market, TimeProvider clock)
    {
        if (http.Request.Headers.Authorization.ToString() is { Length: > 0 } header)
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
            var (caller, reason) = SignedCall.Read(
                header,
                market,
                http.Request.Method,
                $"{http.Request.Path}{http.Request.QueryString}",
                body.GetBuffer().AsSpan(0, (int)body.Length),
                clock.GetUtcNow()
            );
            if (caller is { } account)
            {
                Caller.Remember(http, account);
            }
            else
            {
                Caller.Remember(http, reason);
            }

            http.Request.Body = new MemoryStream(body.GetBuffer(), 0, (int)body.Length);
            await next(http);
            return;
        }

        await next(http);
    }
}
