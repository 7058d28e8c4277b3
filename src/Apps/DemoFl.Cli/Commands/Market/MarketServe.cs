using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Numerics;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Market;
using DemoFl.Marketplace;
using DemoFl.Marketplace.Desk;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market serve</c>: runs the server that connects buyers and data owners.</summary>
internal sealed class MarketServe
{
    private readonly Option<string> _name = new("--name")
    {
        Description = "The market's display name.",
        DefaultValueFactory = _ => "market",
    };
    private readonly Option<string> _listen = new("--listen")
    {
        HelpName = "ADDRESS",
        Description = "Address to listen on.",
        DefaultValueFactory = _ => "127.0.0.1",
    };
    private readonly Option<int> _port = new("--port")
    {
        Description = "Port to listen on; 0 picks a free one.",
        DefaultValueFactory = _ => 7080,
    };
    private readonly Option<DirectoryInfo> _folder = new FolderOption("--folder", "market")
    {
        Description = "Folder for the market's sales and balances.",
    };
    private readonly Option<decimal> _welcome = new("--welcome")
    {
        Description = "Starting balance of each new member, if the market runs its own chain.",
        DefaultValueFactory = _ => 100,
    };
    private readonly Option<string?> _ethereum = new("--ethereum")
    {
        Description = "URL of an Ethereum node for the contracts. It stays secret. Default: the market's own chain.",
        HelpName = "URL",
    };
    private readonly Option<string?> _publicEthereum = new("--public-ethereum")
    {
        Description = "With --ethereum: a node's URL to publish to members. Default: the server relays their calls.",
        HelpName = "URL",
    };
    private readonly Option<int?> _confirmations = new("--confirmations")
    {
        Description = "With --ethereum: blocks after which a transaction is final. Default: 3, or 1 on a development chain.",
    };
    private readonly Option<int> _patience = new("--patience")
    {
        Description = "Time offline after which a member's listings expire, and its sales go on without it or are refunded.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 120,
    };
    private readonly Option<FileInfo?> _roster = new("--roster")
    {
        Description = "File of the accounts that may join, one per line (see `demofl market invite`). Default: anybody may.",
    };
    private readonly Option<bool> _open = new("--open") { Description = "Let anybody on the network join, without a --roster." };
    private readonly Option<int> _rateLimit = new("--rate-limit")
    {
        Description = "Sustained calls per second from one IP address.",
        DefaultValueFactory = _ => 200,
    };
    private readonly Option<string?> _contract = new("--contract")
    {
        Description = "Address of the contract that identifies the market on that chain. Default: deploy one at first start.",
        HelpName = "ADDRESS",
    };
    private readonly Option<FileInfo?> _peers = new("--peers")
    {
        Description = "Peers file of the institutions that replicate the contract (see `demofl keys peers`). --name selects this one.",
    };
    private readonly Option<DirectoryInfo> _keys = new FolderOption("--keys", "keys")
    {
        Description = "With --peers: folder containing this institution's NAME.key.",
    };
    private readonly Option<bool> _beginWithMajority = SharedOptions.BeginWithMajority();
    private readonly TlsOptions _tls = new("TLS certificate (PEM), including any intermediate CA certificates.");
    private readonly Option<bool> _insecure = SharedOptions.Insecure();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();

    public static Command Create() => new MarketServe().Build();

    private Command Build()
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
            _name,
            _listen,
            _port,
            _folder,
            _welcome,
            _ethereum,
            _publicEthereum,
            _confirmations,
            _contract,
            _patience,
            _roster,
            _open,
            _rateLimit,
            _peers,
            _keys,
            _beginWithMajority,
            _insecure,
            _json,
            _level,
            _exitWithInput,
        };
        _tls.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        var settings = Settings(parsed);
        PortCheck.Require(settings.Address, ("--port", settings.Port));
        using var export = new OtlpExport("demofl-market", parsed.GetValue(_name)!);
        await using var others = await JoinAsync(parsed, settings);
        MarketNotices.AskForBackup(settings.Folder, MarketChain.KeyFile, "the market's fees and sales");
        await using var server = await MarketServer.StartAsync(
            others is null ? settings : settings with { Chain = others.Chain },
            ConsoleLog.At(parsed.GetValue(_level)),
            TimeProvider.System,
            stop.Token
        );
        if (parsed.GetValue(_json))
        {
            new EventLines(CommandContext.Current.Output).Write(
                new ToolLine.MarketListening(server.Address.ToString(), server.Facts.Contract.Address, server.Facts.Escrow.Address)
            );
        }
        else
        {
            CommandContext.Current.Output.WriteLine(
                $"The market is open at {server.Address}, its escrow contract at {server.Facts.Escrow}."
            );
            CommandContext.Current.Output.WriteLine($"Members join it by: demofl market join --market {server.Address}");
        }

        if (settings.Ethereum is not null)
        {
            CommandContext.Current.Error.WriteLine(
                $"Fees stay in the contract until the account {server.Facts.Aggregator} ({MarketChain.KeyFile}) calls its fetch()."
            );
        }

        var stopped = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        await Task.WhenAny(stopped, others?.Journal.Broken ?? stopped);
        await (others?.Journal.Broken is { IsFaulted: true } broken ? broken : Task.CompletedTask);
        return ExitCode.Success;
    }

    /// <summary>Joins the replicated contract; null if this server alone or an Ethereum node hosts the contract.</summary>
    private async Task<ReplicatedMarket?> JoinAsync(ParseResult parsed, MarketSettings settings)
    {
        if (parsed.GetValue(_peers) is not { } file)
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
        CommandContext.Current.Error.WriteLine(
            "The market's first start needs all of its institutions online; later starts need a majority."
        );
        return await ReplicatedMarket.StartAsync(
            peers,
            self,
            parsed.GetValue(_keys)!.FullName,
            settings,
            parsed.GetValue(_beginWithMajority),
            ConsoleLog.At(parsed.GetValue(_level))
        );
    }

    private static int Within(Option option, int value, int least, int most) =>
        value >= least && value <= most ? value : throw new CliException($"{option.Name} is {value}; a market accepts {least} to {most}.");

    private MarketSettings Settings(ParseResult parsed)
    {
        var address = IPAddress.TryParse(parsed.GetValue(_listen), out var listen)
            ? listen
            : throw new CliException($"--listen {parsed.GetValue(_listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
        var certificate = _tls.Files(parsed)?.LoadChain();
        if (certificate is null && !IPAddress.IsLoopback(address) && !parsed.GetValue(_insecure))
        {
            throw new CliException(
                $"Members elsewhere would talk to {address} in plain text. Give the market a certificate by --tls-cert and --tls-key, or accept it by --insecure."
            );
        }

        if (parsed.GetValue(_ethereum) is null && (parsed.GetValue(_publicEthereum), parsed.GetValue(_confirmations)) is not (null, null))
        {
            throw new CliException("--public-ethereum and --confirmations apply only to an Ethereum node. Add --ethereum.");
        }

        if (parsed.GetValue(_open) && parsed.GetValue(_roster) is not null)
        {
            throw new CliException("--open admits anybody, and --roster only its accounts. Give one of the two.");
        }

        if (!IPAddress.IsLoopback(address) && !parsed.GetValue(_open) && parsed.GetValue(_roster) is null)
        {
            throw new CliException(
                $"Anybody who reaches {address} could join this market and read its listings and sales. "
                    + "Give --roster, or accept that with --open."
            );
        }

        decimal welcome = parsed.GetValue(_welcome);
        string? contract = parsed.GetValue(_contract);
        return new MarketSettings
        {
            Name = parsed.GetValue(_name)!,
            Folder = parsed.GetValue(_folder)!.FullName,
            Address = address,
            Port = parsed.GetValue(_port),
            Certificate = certificate,
            Ethereum = parsed.GetValue(_ethereum) is { } node ? MarketJoin.NodeOf(node) : null,
            PublicEthereum = parsed.GetValue(_publicEthereum) is { } open ? MarketJoin.AddressOf(_publicEthereum.Name, open) : null,
            Confirmations = parsed.GetValue(_confirmations) is { } blocks ? Within(_confirmations, blocks, 1, 64) : null,
            Patience = TimeSpan.FromSeconds(Within(_patience, parsed.GetValue(_patience), 10, 86_400)),
            Roster = parsed.GetValue(_roster)?.FullName,
            RateLimit = Within(_rateLimit, parsed.GetValue(_rateLimit), 1, 1_000_000),
            Welcome = welcome is >= 0 and <= 1_000_000_000
                ? (BigInteger)(welcome * 1_000_000_000) * BigInteger.Pow(10, 9)
                : throw new CliException(
                    string.Create(CultureInfo.InvariantCulture, $"--welcome is {welcome}; it must be 0 to 1000000000.")
                ),
            Contract = contract is null ? null : ContractAt(contract),
        };
    }

    private static Account ContractAt(string contract) =>
        Account.Is(contract)
            ? new Account(contract)
            : throw new CliException($"--contract {contract} is no account: 0x and 40 hexadecimal digits.");
}
