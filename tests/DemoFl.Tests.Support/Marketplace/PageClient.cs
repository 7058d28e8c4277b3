using System.Net;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

/// <summary>A session with a member's REST API.</summary>
internal sealed class PageClient(MemberPages pages, CookieContainer? cookies = null) : IDisposable
{
    public const string Password = "a long password";

    public HttpClient Web { get; } = new(new HttpClientHandler { CookieContainer = cookies ?? new() }) { BaseAddress = pages.Address };

    public Task SignUpAsync(string name) =>
        CallAsync(
            "POST",
            "people",
            new
            {
                name,
                password = Password,
                code = pages.Code,
            }
        );

    /// <summary>Sends a string as it is, and anything else as JSON.</summary>
    /// <exception cref="HttpRequestException">The call was refused; the message is the response.</exception>
    public async Task<JsonNode> CallAsync(string method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"api/{path}");
        request.Content = body switch
        {
            null => null,
            string file => new StringContent(file),
            _ => JsonContent.Create(body),
        };
        using var response = await Web.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode
            ? JsonNode.Parse(text is "" ? "{}" : text)!
            : throw new HttpRequestException(text, null, response.StatusCode);
    }

    public void Dispose() => Web.Dispose();
}
