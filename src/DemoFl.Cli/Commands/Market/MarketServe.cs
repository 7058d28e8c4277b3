using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Numerics;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Market;
using DemoFl.Marketplace;
using DemoFl.Marketplace.Desk;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market serve</c>: runs the server that connects buyers and data owners.</summary>
internal static class MarketServe
{
    private static readonly Option<string> Name = new("--name")
    {
        Description = "The market's display name.",
        DefaultValueFactory = _ => "market",
    };
    private static readonly Option<string> Listen = new("--listen")
    {
        HelpName = "ADDRESS",
        Description = "Address to listen on.",
        DefaultValueFactory = _ => "127.0.0.1",
    };
    private static readonly Option<int> Port = new("--port")
    {
        Description = "Port to listen on; 0 picks a free one.",
        DefaultValueFactory = _ => 7080,
    };
    private static readonly Option<DirectoryInfo> Folder = new("--folder")
    {
        Description = "Folder for the market's sales and balances.",
        DefaultValueFactory = _ => new DirectoryInfo("market"),
    };
    private static readonly Option<decimal> Welcome = new("--welcome")
    {
        Description = "Starting balance of each new member, if the market runs its own chain.",
        DefaultValueFactory = _ => 100,
    };
    private static readonly Option<string?> Ethereum = new("--ethereum")
    {
        Description = "URL of an Ethereum node for the contracts. It stays secret. Default: the market's own chain.",
        HelpName = "URL",
    };
    private static readonly Option<string?> PublicEthereum = new("--public-ethereum")
    {
        Description = "With --ethereum: a node's URL to publish to members. Default: the server relays their calls.",
        HelpName = "URL",
    };
    private static readonly Option<int?> Confirmations = new("--confirmations")
    {
        Description = "With --ethereum: blocks after which a transaction is final. Default: 3, or 1 on a development chain.",
    };
    private static readonly Option<int> Patience = new("--patience")
    {
        Description = "Time offline after which a member's listings expire, and its sales go on without it or are refunded.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 120,
    };
    private static readonly Option<FileInfo?> Roster = new("--roster")
    {
        Description = "File of the accounts that may join, one per line (see `demofl market invite`). Default: anybody may.",
    };
    private static readonly Option<bool> Open = new("--open") { Description = "Anybody may join: do not warn that there is no --roster." };
    private static readonly Option<int> RateLimit = new("--rate-limit")
    {
        Description = "Sustained calls per second from one IP address.",
        DefaultValueFactory = _ => 200,
    };
    private static readonly Option<string?> Contract = new("--contract")
    {
        Description = "Address of the market's first contract on that chain. Default: deploy one at first start.",
        HelpName = "ADDRESS",
    };
    private static readonly Option<FileInfo?> Peers = new("--peers")
    {
        Description = "Peers file of the institutions that replicate the contract (see `demofl keys peers`). --name selects this one.",
    };
    private static readonly Option<DirectoryInfo> Keys = new("--keys")
    {
        Description = "With --peers: folder containing this institution's NAME.key.",
        DefaultValueFactory = _ => new DirectoryInfo("keys"),
    };
    private static readonly Option<bool> BeginWithMajority = SharedOptions.BeginWithMajority();
    private static readonly TlsOptions Tls = new("TLS certificate (PEM), including any intermediate CA certificates.");
    private static readonly Option<bool> Insecure = SharedOptions.Insecure();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly Option<LogLevel> Level = SharedOptions.Log();
    private static readonly Option<bool> ExitWithInput = SharedOptions.ExitWithInput();

    public static Command Create()
    {
        var command = new Command(
            "serve",
            """
            Run a market server, which connects buyers with data owners, aggregates the owners' responses and hosts the payment contract.
            The responses are encrypted, and the server cannot decrypt them.

            Examples:
              demofl market serve
              demofl market serve --listen 0.0.0.0 --tls-cert market.crt --tls-key market.key --roster members.txt
              demofl market serve --ethereum http://127.0.0.1:8545
              demofl market serve --peers peers.yaml --name clinic-a
            """
        )
        {
            Name,
            Listen,
            Port,
            Folder,
            Welcome,
            Ethereum,
            PublicEthereum,
            Confirmations,
            Contract,
            Patience,
            Roster,
            Open,
            RateLimit,
            Peers,
            Keys,
            BeginWithMajority,
            Insecure,
            Json,
            Level,
            ExitWithInput,
        };
        Tls.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed)
    {
        using var stop = new StopSignal(parsed.GetValue(ExitWithInput));
        var settings = Settings(parsed);
        PortCheck.Require(settings.Address, ("--port", settings.Port));
        using var export = new OtlpExport("demofl-market", parsed.GetValue(Name)!);
        await using var others = await JoinAsync(parsed, settings);
        DiagnosticSink.Report(MarketNotices.OfAccess(settings.Address, settings.Roster, parsed.GetValue(Open)));
        MarketNotices.AskForBackup(settings.Folder, MarketChain.KeyFile, "the market's fees and sales");
        await using var server = await MarketServer.StartAsync(
            others is null ? settings : settings with { Chain = others.Chain },
            ConsoleLog.At(parsed.GetValue(Level)),
            TimeProvider.System,
            stop.Token
        );
        if (parsed.GetValue(Json))
        {
            new EventLines(Console.Out).Write(
                new ToolLine.MarketListening(server.Address.ToString(), server.Facts.Contract.Address, server.Facts.Escrow?.Address)
            );
        }
        else
        {
            Console.WriteLine($"The market is open at {server.Address}, its escrow contract at {server.Facts.Escrow}.");
            Console.WriteLine($"Members join it by: demofl market join --market {server.Address}");
        }

        if (settings.Ethereum is not null)
        {
            Console.Error.WriteLine(
                $"Fees stay in the contract until the account {server.Facts.Aggregator} ({MarketChain.KeyFile}) calls its fetch()."
            );
        }

        var stopped = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        await Task.WhenAny(stopped, others?.Journal.Broken ?? stopped);
        await (others?.Journal.Broken is { IsFaulted: true } broken ? broken : Task.CompletedTask);
        return ExitCode.Success;
    }

    /// <summary>Joins the replicated contract; null if this server alone or an Ethereum node hosts the contract.</summary>
    private static async Task<ReplicatedMarket?> JoinAsync(ParseResult parsed, MarketSettings settings)
    {
        if (parsed.GetValue(Peers) is not { } file)
        {
            return null;
        }

        if (settings.Ethereum is not null)
        {
            throw new CliException("--peers and --ethereum both choose the contract's host. Give one of the two.");
        }

        var peers = PeersFile.Read(file.FullName);
        var self = peers.Members.FirstOrDefault(m => m.Name == settings.Name)
            ?? throw new CliException($"There is no {settings.Name} in the peers file. Name this institution by --name as it is there.");
        Console.Error.WriteLine("The market's first start needs all of its institutions online; later starts need a majority.");
        return await ReplicatedMarket.StartAsync(
            peers,
            self,
            parsed.GetValue(Keys)!.FullName,
            settings,
            parsed.GetValue(BeginWithMajority),
            ConsoleLog.At(parsed.GetValue(Level))
        );
    }

    private static int Within(Option option, int value, int least, int most) =>
        value >= least && value <= most ? value : throw new CliException($"{option.Name} is {value}; a market accepts {least} to {most}.");

    private static MarketSettings Settings(ParseResult parsed)
    {
        var address = IPAddress.TryParse(parsed.GetValue(Listen), out var listen)
            ? listen
            : throw new CliException($"--listen {parsed.GetValue(Listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
        var certificate = Tls.Files(parsed)?.LoadChain();
        if (certificate is null && !IPAddress.IsLoopback(address) && !parsed.GetValue(Insecure))
        {
            throw new CliException(
                $"Members elsewhere would talk to {address} in plain text. Give the market a certificate by --tls-cert and --tls-key, or accept it by --insecure."
            );
        }

        if (parsed.GetValue(Ethereum) is null && (parsed.GetValue(PublicEthereum), parsed.GetValue(Confirmations)) is not (null, null))
        {
            throw new CliException("--public-ethereum and --confirmations apply only to an Ethereum node. Add --ethereum.");
        }

        if (parsed.GetValue(Open) && parsed.GetValue(Roster) is not null)
        {
            throw new CliException("--open admits anybody, and --roster only its accounts. Give one of the two.");
        }

        decimal welcome = parsed.GetValue(Welcome);
        string? contract = parsed.GetValue(Contract);
        return new MarketSettings
        {
            Name = parsed.GetValue(Name)!,
            Folder = parsed.GetValue(Folder)!.FullName,
            Address = address,
            Port = parsed.GetValue(Port),
            Certificate = certificate,
            Ethereum = parsed.GetValue(Ethereum) is { } node ? MarketJoin.NodeOf(node) : null,
            PublicEthereum = parsed.GetValue(PublicEthereum) is { } open ? MarketJoin.AddressOf(PublicEthereum.Name, open) : null,
            Confirmations = parsed.GetValue(Confirmations) is { } blocks ? Within(Confirmations, blocks, 1, 64) : null,
            Patience = TimeSpan.FromSeconds(Within(Patience, parsed.GetValue(Patience), 10, 86_400)),
            Roster = parsed.GetValue(Roster)?.FullName,
            RateLimit = Within(RateLimit, parsed.GetValue(RateLimit), 1, 1_000_000),
            Welcome = welcome is >= 0 and <= 1_000_000_000
                ? (BigInteger)(welcome * 1_000_000_000) * BigInteger.Pow(10, 9)
                : throw new CliException(
                    string.Create(CultureInfo.InvariantCulture, $"--welcome is {welcome}; it must be 0 to 1000000000.")
                ),
            Contract =
                contract is null ? null
                : Account.Is(contract) ? new Account(contract)
                : throw new CliException($"--contract {contract} is no account: 0x and 40 hexadecimal digits."),
        };
    }
}
