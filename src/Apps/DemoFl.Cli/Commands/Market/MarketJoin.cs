using System.CommandLine;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Marketplace;
using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market join</c>: runs a market member, which may be a buyer, a data owner or both.</summary>
internal sealed class MarketJoin
{
    private readonly Option<string> _server = new("--market")
    {
        Description = "URL of the market server.",
        HelpName = "URL",
        DefaultValueFactory = _ => "http://127.0.0.1:7080",
    };
    private readonly Option<string> _name = new("--name")
    {
        Description = "Your display name in the market. Default: this machine's name.",
        DefaultValueFactory = _ => Environment.MachineName,
    };
    private readonly Option<DirectoryInfo> _folder = new FolderOption("--folder", "member")
    {
        Description = "Folder for your datasets, keys and models. Back it up: losing it loses your funds and models.",
    };
    private readonly Option<string> _listen = new("--listen")
    {
        HelpName = "ADDRESS",
        Description = "Address for your web pages. Use a non-loopback address to allow access from other machines.",
        DefaultValueFactory = _ => "127.0.0.1",
    };
    private readonly Option<int> _port = new("--port")
    {
        Description = "Port for your web pages; 0 picks a free one.",
        DefaultValueFactory = _ => 7090,
    };
    private readonly Option<FileInfo?> _authority = new("--tls-ca")
    {
        Description = "CA certificate (PEM) for verifying the market's TLS certificate. Default: the system trust store.",
    };
    private readonly Option<string?> _ethereum = new("--ethereum")
    {
        Description = "URL of your own Ethereum node, so that you need not trust the market's view of the chain.",
        HelpName = "URL",
    };
    private readonly Option<string?> _invitation = new("--invitation")
    {
        Description = "Single-use code from the market's operator, for your first start in a market with a roster.",
        HelpName = "CODE",
    };
    private readonly TlsOptions _tls = new("TLS certificate of your web pages (PEM).");
    private readonly Option<bool> _insecure = SharedOptions.Insecure();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();

    public static Command Create() => new MarketJoin().Build();

    private Command Build()
    {
        var command = new Command(
            "join",
            """
            Join a market to buy models or get paid for training on your data. Serves web pages on this machine, where
            you offer datasets, answer requests and order models. Rows and private keys never leave this machine.

            Examples:
              demofl market join --name "Clinic 1"
              demofl market join --market https://market.example:7080 --name "Clinic 1" --folder /var/lib/market
            """
        )
        {
            _server,
            _name,
            _folder,
            _listen,
            _port,
            _invitation,
            _ethereum,
            _authority,
            _insecure,
            _json,
            _level,
            _exitWithInput,
        };
        _tls.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    /// <summary>Creates an HTTP client for a market server, using the system's proxy settings.</summary>
    /// <param name="authority">CA of the server's certificate; null for the system trust store.</param>
    private static HttpClient Connect(X509Certificate2Collection? authority)
    {
        var policy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        if (authority is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authority);
        }

        return new HttpClient(
            new SocketsHttpHandler
            {
                ConnectTimeout = TimeSpan.FromSeconds(10),
                SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = policy },
            }
        )
        {
            Timeout = TimeSpan.FromMinutes(2),
        };
    }

    /// <summary>Parses an absolute HTTP or HTTPS URL.</summary>
    /// <exception cref="CliException">The text is not such a URL.</exception>
    public static Uri AddressOf(string option, string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is ("http" or "https")
            ? address
            : throw new CliException($"{option} {text} is not an address such as http://127.0.0.1:7080 or https://market.example:7080.");

    /// <summary>Parses the URL of an Ethereum node. An error does not quote it, since it may hold an API key.</summary>
    public static Uri NodeOf(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is ("http" or "https")
            ? address
            : throw new CliException("--ethereum needs an HTTP or HTTPS URL, such as http://127.0.0.1:8545.");

    private async Task<int> RunAsync(ParseResult parsed)
    {
        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        var market = AddressOf("--market", parsed.GetValue(_server)!);

        bool insecure = parsed.GetValue(_insecure);
        if (market.Scheme == Uri.UriSchemeHttp && !market.IsLoopback && !insecure)
        {
            throw new CliException($"{market} would receive all traffic in plain text. Use https://, or accept it by --insecure.");
        }

        var address = IPAddress.TryParse(parsed.GetValue(_listen), out var listen)
            ? listen
            : throw new CliException($"--listen {parsed.GetValue(_listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
        using var certificate = _tls.Files(parsed)?.LoadChain();
        if (certificate is null && !IPAddress.IsLoopback(address) && !insecure)
        {
            throw new CliException(
                $"Colleagues would send their passwords to {address} in plain text. Give the pages a certificate by --tls-cert and --tls-key, or accept it by --insecure."
            );
        }

        PortCheck.Require(address, ("--port", parsed.GetValue(_port)));

        using var web = Connect(parsed.GetValue(_authority) is { } authority ? PemFiles.LoadCertificates(authority.FullName) : null);
        var logging = ConsoleLog.At(parsed.GetValue(_level));
        using var export = new OtlpExport("demofl-market-member", parsed.GetValue(_name)!);
        using var logs = LoggerFactory.Create(logging);
        MarketNotices.AskForBackup(parsed.GetValue(_folder)!.FullName, MemberFolder.KeyFile, "your money and models");
        await using var member = new Member(
            new MemberSettings(parsed.GetValue(_name)!, parsed.GetValue(_folder)!.FullName, market)
            {
                Ethereum = parsed.GetValue(_ethereum) is { } node ? NodeOf(node) : null,
                Invitation = parsed.GetValue(_invitation),
            },
            web,
            TimeProvider.System,
            logs.CreateLogger<Member>()
        );
        await using var pages = await MemberPages.StartAsync(member, address, parsed.GetValue(_port), certificate, logging);
        member.Start();
        Show(parsed.GetValue(_json), member, pages);
        await Task.Delay(Timeout.InfiniteTimeSpan, stop.Token).ContinueWith(_ => { }, TaskScheduler.Default);
        return ExitCode.Success;
    }

    private static void Show(bool asJson, Member member, MemberPages pages)
    {
        if (asJson)
        {
            new EventLines(CommandContext.Current.Output).Write(
                new ToolLine.MemberListening(pages.Address.ToString(), pages.Code, member.Account.Address)
            );
            return;
        }

        CommandContext.Current.Output.WriteLine(
            $"{member.Name} joins {member.Market} as {member.Account}. Keep it running during your sales; Ctrl-C stops it."
        );
        CommandContext.Current.Output.WriteLine(
            pages.Code is null
                ? $"Open {pages.Address} in a browser."
                : $"Open {pages.Address}#code={pages.Code} in a browser, and sign up there. The code works only for the first user."
        );
    }
}
