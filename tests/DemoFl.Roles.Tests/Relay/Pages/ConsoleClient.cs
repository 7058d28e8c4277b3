using System.Text.Json;

namespace DemoFl.Relay.Tests.Pages;

/// <summary>Watches a server as its console does.</summary>
internal sealed class ConsoleClient(Uri pages) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = pages, Timeout = TestServer.Patience };
    private StreamReader? _events;

    public HttpClient Http => _http;

    /// <summary>Begins to watch, from a cursor on.</summary>
    public async Task WatchAsync(string? cursor = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/console/events");
        if (cursor is not null)
        {
            request.Headers.Add("Last-Event-ID", cursor);
        }

        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.EnsureSuccessStatusCode().Content.Headers.ContentType!.MediaType);
        _events = new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    /// <summary>The next frame, or null at the end of the stream.</summary>
    public async Task<JsonElement?> NextAsync()
    {
        using var patience = new CancellationTokenSource(TestServer.Patience);
        while (await _events!.ReadLineAsync(patience.Token) is { } line)
        {
            if (line.StartsWith("data: ", StringComparison.Ordinal))
            {
                return JsonElement.Parse(line["data: ".Length..]);
            }
        }

        return null;
    }

    /// <summary>The first frame that suits.</summary>
    public async Task<JsonElement> WhenAsync(Func<JsonElement, bool> suits)
    {
        while (await NextAsync() is { } frame)
        {
            if (suits(frame))
            {
                return frame;
            }
        }

        throw new InvalidOperationException("The server stopped sending before that.");
    }

    /// <summary>Has the server do something: the status and the line.</summary>
    public async Task<(int Status, string Line)> OperateAsync(string operation, string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/operate/{operation}");
        request.Headers.Authorization = token is null ? null : new System.Net.Http.Headers.AuthenticationHeaderValue("Bearer", token);
        using var response = await _http.SendAsync(request);
        return ((int)response.StatusCode, (await response.Content.ReadAsStringAsync()).TrimEnd());
    }

    public void Dispose()
    {
        _events?.Dispose();
        _http.Dispose();
    }
}
