using DemoFl.Wire.Connections;

namespace DemoFl.Wire.Tests.Connections;

/// <summary>Proxy selection.</summary>
public sealed class ServerProxyTests
{
    private const string Server = "https://hub.example:7070";

    [Theory]
    [InlineData("HTTPS_PROXY=http://one:3128", "http://one:3128")]
    [InlineData("HTTPS_PROXY=http://one:3128 https_proxy=http://two:3128", "http://two:3128")]
    [InlineData("ALL_PROXY=socks5h://one", "socks5://one:1080")]
    [InlineData("ALL_PROXY=http://one:1 HTTPS_PROXY=two:3128", "http://two:3128")]
    [InlineData("HTTPS_PROXY=", null)]
    [InlineData("HTTP_PROXY=http://one:3128", null)]
    [InlineData("HTTPS_PROXY=http://one:3128 NO_PROXY=elsewhere,.example", null)]
    [InlineData("HTTPS_PROXY=http://one:3128 NO_PROXY=.example no_proxy=elsewhere", "http://one:3128")]
    public void AddressFor_Environment_IsWhatOtherProgramsTakeIt(string variables, string? expected) =>
        Assert.Equal(expected, Of(variables).AddressFor(new Uri(Server)));

    [Theory]
    [InlineData("hub.example", true)]
    [InlineData("HUB.example:7070", true)]
    [InlineData("hub.example:443", false)]
    [InlineData("example", true)]
    [InlineData("*.example", true)]
    [InlineData("b.example", false)]
    [InlineData("a.hub.example", false)]
    [InlineData("other, *", true)]
    [InlineData(". : , 10.0.0.0/8", false)]
    public void AddressFor_ServerByName_GoesStraightWhereNoProxyCoversIt(string exceptions, bool isStraight) =>
        Assert.Equal(isStraight, IsStraight(Server, exceptions));

    [Theory]
    [InlineData("https://10.1.2.3", "10.0.0.0/8", true)]
    [InlineData("https://10.1.2.3", "10.1.2.3:443", true)]
    [InlineData("https://11.1.2.3", "10.0.0.0/8,10.1.2.3", false)]
    [InlineData("https://[fd00::5]:7070", "fd00::/8", true)]
    [InlineData("https://[fd00::5]:7070", "[fd00::5]:7070", true)]
    [InlineData("https://[fd00::5]:7070", "fd00::6", false)]
    public void AddressFor_ServerByAddress_GoesStraightWhereNoProxyCoversIt(string server, string exceptions, bool isStraight) =>
        Assert.Equal(isStraight, IsStraight(server, exceptions));

    [Theory]
    [InlineData("https://localhost:7070")]
    [InlineData("https://127.0.0.1:7070")]
    [InlineData("http://127.0.0.1:7070")]
    [InlineData("https://[::1]:7070")]
    public void AddressFor_ServerOnThisMachine_IsStraight(string server)
    {
        Assert.Null(Of("HTTPS_PROXY=http://one:3128 ALL_PROXY=http://one:3128").AddressFor(new Uri(server)));
        Assert.Null(ServerProxy.Parse("http://one:3128").AddressFor(new Uri(server)));
    }

    /// <summary>Most proxies forward http addresses as HTTP/1.1, which gRPC cannot use.</summary>
    [Fact]
    public void AddressFor_ServerWithoutTls_IsNotWhatTheEnvironmentIsFor()
    {
        var server = new Uri("http://hub.example:7070");

        Assert.Null(Of("HTTPS_PROXY=http://one:3128 ALL_PROXY=http://one:3128").AddressFor(server));
        Assert.Equal("socks5://one:1080", ServerProxy.Parse("socks5://one:1080").AddressFor(server));
        Assert.Contains(
            "http://one:3128 cannot carry",
            Assert.Throws<FormatException>(() => ServerProxy.Parse("one:3128").AddressFor(server)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("https://one:3128")]
    [InlineData("http://ada:sec#ret@one:3128")]
    [InlineData("http://ada:sec/ret@one:3128")]
    [InlineData("http://ada:secret@one:many")]
    [InlineData("")]
    public void AddressFor_NoProxysAddress_IsRefusedWithoutQuotingIt(string text)
    {
        string named = Assert.Throws<FormatException>(() => ServerProxy.Parse(text)).Message;
        Assert.StartsWith("--proxy is not a valid proxy address", named, StringComparison.Ordinal);
        Assert.DoesNotContain("ret", named, StringComparison.Ordinal);
        if (text.Length > 0)
        {
            Assert.StartsWith(
                "https_proxy is",
                Assert.Throws<FormatException>(() => Of($"https_proxy={text}").AddressFor(new Uri(Server))).Message,
                StringComparison.Ordinal
            );
        }
    }

    [Fact]
    public void AddressFor_ProxyWithALogin_LeavesItOut()
    {
        var proxy = ServerProxy.Parse("http://ada:s%40cret@one:3128/");

        Assert.Equal("http://one:3128", proxy.AddressFor(new Uri(Server)));
        Assert.Equal("http://one:3128", $"{proxy}");
        var login = proxy.For(new Uri(Server))!.Credentials!.GetCredential(new Uri("http://one:3128"), "Basic")!;
        Assert.Equal(("ada", "s@cret"), (login.UserName, login.Password));
    }

    private static ServerProxy Of(string variables)
    {
        var environment = variables.Split(' ').Select(v => v.Split('=', 2)).ToDictionary(v => v[0], v => v[1], StringComparer.Ordinal);
        return ServerProxy.Of(name => environment.GetValueOrDefault(name));
    }

    private static bool IsStraight(string server, string exceptions) =>
        ServerProxy
            .Of(name =>
                name switch
                {
                    "HTTPS_PROXY" => "http://one:3128",
                    "NO_PROXY" => exceptions,
                    _ => null,
                }
            )
            .AddressFor(new Uri(server))
            is null;
}
