using DemoFl.Identity;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Messages for connections that a corporate proxy rejects.</summary>
[Slow]
public sealed class ErrorProxyTests : FolderTests
{
    private const string Server = $"https://{ConnectProxy.Host}:7070";

    [Theory]
    [InlineData(
        403,
        "The proxy {proxy} does not let this machine connect to {server} (HTTP {n}). Have its operator allow CONNECT to it; many allow port 443 alone. Without a proxy: --proxy none, or NO_PROXY."
    )]
    [InlineData(
        407,
        "The proxy {proxy} asks for a user name and password, or rejects the ones given. Write them into HTTPS_PROXY or --proxy, as in http://NAME:PASSWORD@HOST:PORT."
    )]
    public async Task Command_ProxyThatDoesNotLetItThrough_SaysWhoAndWhatToDo(int answer, string row)
    {
        await using var proxy = new ConnectProxy(port: 0, refusal: answer);
        string[] way = ["--server", Server, "--proxy", proxy.Place.Replace("//", "//ada:secret@", StringComparison.Ordinal)];
        string[] node = ["node", .. way, "--trust-on-first-use", "--keys", Folder["keys"], "--data", Bad.Grey];
        foreach (string[] line in new string[][] { ["status", .. way], node })
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            string[] lines = error.Split('\n', 2);
            Assert.StartsWith("Warning: Other users of this machine can see the login in --proxy.", lines[0], StringComparison.Ordinal);
            Assert.DoesNotContain("secret", error, StringComparison.Ordinal);
            ErrorTable.AssertSays(row, exitCode, lines[1]);
            Assert.Contains($"The proxy {proxy.Place} ", error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Status_ProxyThatCannot_SaysWhatIsInTheWay()
    {
        await using var proxy = new ConnectProxy(port: 0);
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(
            "status",
            "--server",
            "https://nowhere.example:7070",
            "--proxy",
            proxy.Place
        );
        ErrorTable.AssertSays(
            "The proxy {proxy} does not reach {server} (HTTP {n}). Is the server running, and does the proxy know its name?",
            exitCode,
            error
        );

        (exitCode, _, error) = await ConsoleRun.InvokeAsync("status", "--server", Server, "--proxy", "http://127.0.0.1:1");
        ErrorTable.AssertSays(
            "The proxy {proxy} does not answer: {reason}. Correct HTTPS_PROXY or --proxy. Without a proxy: --proxy none, or NO_PROXY.",
            exitCode,
            error
        );
    }

    [Theory]
    [InlineData(413, "A reverse proxy for {server} limits the request size (HTTP 413). Lift its limit: in nginx, client_max_body_size 0.")]
    [InlineData(
        502,
        "A reverse proxy for {server} cannot reach it (HTTP {n}). Is the server running? The proxy must speak HTTP/2 with it, in nginx by grpc_pass, not proxy_pass; or have it pass TLS through."
    )]
    [InlineData(
        504,
        "A reverse proxy for {server} timed out waiting for it (HTTP 504). Raise its time-outs: in nginx, grpc_read_timeout and grpc_send_timeout."
    )]
    [InlineData(
        404,
        "Something other than DemoFl answers at {server} (HTTP {n}, {type}). If it is a proxy, have it pass TLS through, or speak gRPC with the server: in nginx by grpc_pass."
    )]
    [InlineData(
        200,
        "Something other than DemoFl answers at {server} (HTTP {n}, {type}). If it is a proxy, have it pass TLS through, or speak gRPC with the server: in nginx by grpc_pass."
    )]
    public async Task Status_AnswerOfAProxyBeforeTheServer_SaysWhatToChangeThere(int status, string row)
    {
        await using var proxy = await ForeignServer.StartAsync(status);
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("status", "--server", proxy.Urls.Single());
        ErrorTable.AssertSays(row, exitCode, error);
    }

    [Fact]
    public async Task Command_ProxyThatEndsTlsForHttp1Alone_IsToldToPassItThrough()
    {
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(10), DateTimeOffset.UtcNow);
        PemFiles.SaveCertificate(Folder["ca.crt"], authority);
        await using var proxy = await ForeignServer.StartAsync(200, certificate);
        string[] way = ["--server", proxy.Urls.Single(), "--tls-ca", Folder["ca.crt"]];
        string[] node = ["node", .. way, "--trust-on-first-use", "--keys", Folder["keys"], "--data", Bad.Grey];
        foreach (string[] line in new string[][] { ["status", .. way], node })
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            ErrorTable.AssertSays(
                "The endpoint at {server} does not support HTTP/2 over TLS ({reason}). If it is a proxy, have it pass TLS through. If the server has no certificate, use http://.",
                exitCode,
                error
            );
        }
    }

    [Fact]
    public async Task Command_ProxyThatLooksIntoTls_IsNamed()
    {
        using var company = FederationAuthority.CreateAuthority("company", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(90), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(company, [ConnectProxy.Host], TimeSpan.FromDays(10), DateTimeOffset.UtcNow);
        PemFiles.SaveCertificate(Folder["ca.crt"], authority);
        await using var inside = new TlsStub(certificate);
        await using var proxy = new ConnectProxy(new Uri(inside.Address).Port);
        string[] way = ["--server", Server, "--tls-ca", Folder["ca.crt"], "--proxy", proxy.Place];
        string[] node = ["node", .. way, "--trust-on-first-use", "--keys", Folder["keys"], "--data", Bad.Grey];
        foreach (string[] line in new string[][] { ["status", .. way], node })
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            ErrorTable.AssertSays(
                "No trusted TLS connection to {server}: {complaint} If the proxy {proxy} intercepts TLS, have its operator exempt this server.",
                exitCode,
                error
            );
        }
    }

    [Fact]
    public async Task Status_EnvironmentNamesNoProxy_SaysWhichVariable()
    {
        using var status = Demofl.StartProcess(
            new Dictionary<string, string> { ["HTTPS_PROXY"] = "ftp://one", ["https_proxy"] = "" },
            $"status --server {Server}"
        );
        var (exitCode, _, error) = await status.EndAsync();
        ErrorTable.AssertSays(
            "{setting} is not a valid proxy address. Write it as http://HOST:PORT or socks5://HOST:PORT, and a password's special characters as %40 for @.",
            exitCode,
            error
        );
        Assert.StartsWith("HTTPS_PROXY is", error, StringComparison.Ordinal);
    }
}
