using System.Collections.Concurrent;
using System.Globalization;
using System.Text;

namespace DemoFl.Tests;

/// <summary>
/// A CONNECT-only forward proxy. Only it resolves the server's name, <see cref="Host"/>; other names get 503, as from Squid.
/// </summary>
/// <param name="port">The server's loopback port.</param>
/// <param name="refusal">The answer to every request, or 200.</param>
/// <param name="login"><c>name:password</c> without which the answer is 407, or null.</param>
internal sealed class ConnectProxy(int port, int refusal = 200, string? login = null) : LocalWire(new Uri($"http://127.0.0.1:{port}"))
{
    public const string Host = "hub.example";

    /// <summary>The address in HTTPS_PROXY form, without credentials.</summary>
    public string Place => Address.GetLeftPart(UriPartial.Authority);

    /// <summary>The requested targets, as HOST:PORT.</summary>
    public ConcurrentQueue<string> Targets { get; } = [];

    protected override async Task<(Stream Near, Stream Far)> OpenAsync(Stream near, Func<Task<Stream>> connect)
    {
        while (AnswerTo(await HeadAsync(near)) is not 200 and var answer)
        {
            string challenge = answer == 407 ? "Proxy-Authenticate: Basic realm=\"way out\"\r\n" : "";
            await SayAsync(near, answer, $"{challenge}Content-Length: 0\r\n");
        }

        var far = await connect();
        await SayAsync(near, 200, "");
        return (near, far);
    }

    private async Task SayAsync(Stream stream, int answer, string headers) =>
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"HTTP/1.1 {answer} As it is\r\n{headers}\r\n")),
            Stopping
        );

    private int AnswerTo(string head)
    {
        string[] request = head.Split(' ', 3);
        Targets.Enqueue(request[1]);
        bool isKnown =
            login is null
            || head.Contains(
                $"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}\r\n",
                StringComparison.OrdinalIgnoreCase
            );
        if (request[0] != "CONNECT")
        {
            return 405;
        }

        if (!isKnown)
        {
            return 407;
        }

        if (refusal != 200)
        {
            return refusal;
        }

        return request[1].StartsWith($"{Host}:", StringComparison.Ordinal) ? 200 : 503;
    }

    /// <summary>Reads exactly up to the empty line; later bytes belong to the tunnel.</summary>
    private async Task<string> HeadAsync(Stream stream)
    {
        var head = new StringBuilder();
        byte[] one = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one, Stopping);
            head.Append((char)one[0]);
        }

        return head.ToString();
    }
}
