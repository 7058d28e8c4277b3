using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Marketplace.Tests;

public sealed class WebFailuresTests
{
    [Fact]
    public async Task Answer_ToALongPollThatOutlivesItsServer_WritesNothing()
    {
        var polling = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        var gone = new TaskCompletionSource();
        var web = WebHost.Create(IPAddress.Loopback, 0, null, _ => { }, MarketplaceJson.Default).Build();
        web.Use(KeepAsync);
        WebFailures.Answer(web, NullLogger.Instance);
        web.Run(PollAsync);
        using var client = new HttpClient();
        var call = client.GetAsync(await WebHost.StartAsync(web, IPAddress.Loopback, 0));
        var poll = await polling.Task;

        await web.StopAsync(new CancellationToken(canceled: true));
        await web.DisposeAsync();
        gone.SetResult();

        Assert.Null(await Record.ExceptionAsync(() => poll));
        await Assert.ThrowsAsync<HttpRequestException>(() => call);

        Task KeepAsync(HttpContext http, RequestDelegate next)
        {
            var handled = next(http);
            polling.SetResult(handled);
            return handled;
        }

        async Task PollAsync(HttpContext http)
        {
            await gone.Task;

            // No time passes here: like a long poll, this ends when the server has aborted the call.
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        }
    }
}
