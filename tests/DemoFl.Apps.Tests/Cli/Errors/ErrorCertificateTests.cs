using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Client-side messages for invalid server certificates.</summary>
[Slow]
public sealed class ErrorCertificateTests : IDisposable
{
    private const string Subject = "No trusted TLS connection to {server}: The certificate of the server '{host}' ";

    private readonly TemporaryFolder _folder = new();
    private readonly IssuedChain _chain = new();

    [Theory]
    [InlineData("expired", Subject + "expired at {time}. Its operator must have a new one issued.")]
    [InlineData("early", Subject + "is not valid before {time}. Check the clocks.")]
    [InlineData(
        "elsewhere",
        Subject
            + "is for another host: {hosts}. Name the server by --server as its certificate does, or its operator must have one issued for '{host}'."
    )]
    [InlineData(
        "foreign",
        Subject
            + "was issued by the CA '{name}', which is not '{name}' of --tls-ca. If you trust that CA, pass its certificate with --tls-ca; the server's operator has it."
    )]
    [InlineData(
        "alone",
        Subject
            + "came without that of its issuer '{name}', which is not '{name}' of --tls-ca. The server's operator must append the issuer's certificate to the file of --tls-cert; or name it by --tls-ca if you trust it."
    )]
    public async Task Call_ServersCertificateIsNoGood_SaysWhatAndWhoMustDoWhat(string mistake, string row)
    {
        using var others = new IssuedChain();
        var (certificate, shown) = mistake switch
        {
            "expired" => (_chain.Server(fromDays: -5, days: 2), _chain.Middle),
            "early" => (_chain.Server(fromDays: 3, days: 2), _chain.Middle),
            "elsewhere" => (_chain.Server(hosts: "fl.example"), _chain.Middle),
            "foreign" => (others.Server(), others.Middle),
            _ => (_chain.Server(), (X509Certificate2?)null),
        };
        await using var server = new TlsStub(certificate, shown is null ? [] : [shown]);
        string authority = _folder.Write("ca.crt", IssuedChain.Pem(_chain.Root));
        string[] keys = ["--keys", _folder["keys"]];
        foreach (
            string[] line in (string[][])
                [
                    ["status"],
                    ["health"],
                    ["node", "--data", Bad.Grey, .. keys],
                ]
        )
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync([.. line, "--server", server.Address, "--tls-ca", authority]);
            ErrorTable.AssertSays(row, line[0] == "health" ? ErrorTable.Rows.Single(r => r.Message == row).ExitCode : exitCode, error);
        }

        Assert.False(_chain.WasAsked || others.WasAsked);
        certificate.Dispose();
    }

    [Fact]
    public async Task Status_NoTlsAtTheOtherEnd_SaysWhatTlsSaid()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var answering = AnswerAsync(listener);
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("status", "--server", $"https://{listener.LocalEndpoint}");
        ErrorTable.AssertSays(
            "The TLS handshake with {server} failed ({reason}). A gateway may be answering with an error page. "
                + "If the server has no certificate, use http://.",
            exitCode,
            error
        );
        listener.Stop();
        await answering;
    }

    public void Dispose()
    {
        _chain.Dispose();
        _folder.Dispose();
    }

    private static async Task AnswerAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync();
                await client.GetStream().ReadExactlyAsync(new byte[1]);
                await client.GetStream().WriteAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());
            }
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Stopped, or the client disconnected.
        }
    }
}
