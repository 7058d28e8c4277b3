using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Marketplace;

/// <summary>Token bucket per IP address. Excess calls wait for up to a second's worth of tokens, and beyond that get HTTP 429.</summary>
internal static class CallRateLimit
{
    private const int BurstSeconds = 10;

    public static void Use(WebApplication web, int perSecond, Func<HttpContext, bool> applies)
    {
        var bucket = new TokenBucketRateLimiterOptions
        {
            TokenLimit = BurstSeconds * perSecond,
            TokensPerPeriod = perSecond,
            ReplenishmentPeriod = TimeSpan.FromSeconds(1),
            QueueLimit = perSecond,
        };
        var limiter = PartitionedRateLimiter.Create<HttpContext, string>(http =>
            RateLimitPartition.GetTokenBucketLimiter($"{http.Connection.RemoteIpAddress}", _ => bucket)
        );
        web.Lifetime.ApplicationStopped.Register(limiter.Dispose);
        web.Use(
            async (HttpContext http, RequestDelegate next) =>
            {
                using var lease = applies(http) ? await limiter.AcquireAsync(http, 1, http.RequestAborted) : null;
                await (lease is { IsAcquired: false } ? RejectAsync(http.Response) : next(http));
            }
        );
    }

    private static Task RejectAsync(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status429TooManyRequests;
        response.Headers.RetryAfter = "1";
        var complaint = new Complaint("Too many calls from this address. Try again in a moment.");
        return response.WriteAsJsonAsync(complaint, MarketplaceJson.Default.Complaint);
    }
}
