using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node</c>: one or several parties in this process, one of which may lead.</summary>
internal static class NodeCommand
{
    private static readonly Option<Uri[]> Servers = SharedOptions.Servers(required: true);
    private static readonly Option<ServerProxy> Proxy = SharedOptions.Proxy();
    private static readonly Option<string> Name = new("--name") { Description = "The node's name.", DefaultValueFactory = _ => "node" };
    private static readonly Option<int> Count = new("--count")
    {
        Description = "Number of parties in this process, named NAME-1, NAME-2 and so on. Only the first stands for leader.", DefaultValueFactory = _ => 1,
    };

    private static readonly Option<DirectoryInfo> Keys = new("--keys") { Description = "Folder of NAME.key files, which are created at first start.", DefaultValueFactory = _ => new DirectoryInfo("keys") };
    private static readonly Option<FileInfo?> TlsAuthority = new("--tls-ca") { Description = "CA certificate (PEM) for verifying the server's TLS certificate. Default: the system trust store." };
    private static readonly Option<string> Token = new("--token") { Description = "Join token (see `demofl keys token`).", DefaultValueFactory = _ => "" };
    private static readonly Option<bool> AllowPlain = new("--allow-plain") { Description = "Allow runs without secure aggregation, in which the server sees this node's updates." };
    private static readonly Option<string[]> Allow = AllowedTasks.Option();
    private static readonly Option<int> MinLeaders = new("--min-leaders") { Description = "Minimum number of leaders this node accepts.", DefaultValueFactory = _ => 2 };
    private static readonly Option<int> MinKMin = new("--min-k") { Description = "Lowest k-min (minimum parties per sum) this node accepts.", DefaultValueFactory = _ => 3 };
    private static readonly Option<int> MinRows = new("--min-rows")
    {
        Description = "Minimum number of rows, over all parties, behind any exact statistic.", DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private static readonly Option<bool> NoBook = new("--no-book")
    {
        Description = "Keep no disclosure log of answers and participants next to the dataset. Use only if one person owns all parties' data.",
    };

    private static readonly Option<bool> Stay = new("--stay") { Description = "Keep running after a run ends and join the server's next run, until stopped." };
    private static readonly Option<bool> Insecure = SharedOptions.Insecure();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly Option<LogLevel> Level = SharedOptions.Log();
    private static readonly Option<bool> ExitWithInput = SharedOptions.ExitWithInput();
    private static readonly Option<IPEndPoint?> Metrics = MetricsOption.Create();
    private static readonly TrustOptions Trust = new();
    private static readonly OwnData Data = new();

    /// <summary>Before a node that stays asks whether there is another run.</summary>
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(10);

    public static Command Create()
    {
        var command = new Command("node", """
            Join a federation as a party and train on local data. The node may also be elected as a leader.

            Examples:
              demofl node --server https://fl.example:7070 --name alice --data patients.csv --roster roster.txt --tls-ca ca.crt
              demofl node --server http://127.0.0.1:7070 --name lab --count 10 --data mnist:data/mnist --parts 10
              demofl node --server https://fl.example:7070 --name bob --trainer unix:/run/user/1000/bob.sock
              demofl node --server https://fl.example:7070 --name carol --data patients.csv --policy policy.yaml
              demofl node --server https://a.example:7070,https://b.example:7070,https://c.example:7070 --name dave --data patients.csv
              demofl node log --name carol
            """)
        {
            Servers, Proxy, Name, Count, Keys, TlsAuthority, Token, AllowPlain, Allow, MinLeaders, MinKMin, MinRows, NoBook, Stay, Insecure, Metrics, Json, Level, ExitWithInput,
        };
        Data.AddTo(command);
        Trust.AddTo(command);
        NodeOwner.AddTo(command);
        command.Add(NodePolicyCommand.Create());
        command.Add(NodeLogCommand.Create());
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed)
    {
        int count = OwnData.InRange(parsed, Count, 1, 10_000);
        var authority = parsed.GetValue(TlsAuthority) is { } file ? ServerTrust.Follow(file.FullName, Console.Error.WriteLine) : null;
        var servers = parsed.GetValue(Servers)!;
        string[] names = count == 1 ? [parsed.GetValue(Name)!] : [.. Enumerable.Range(1, count).Select(i => $"{parsed.GetValue(Name)}-{i}")];
        var own = servers.Any(s => s.Scheme == "https") ? CertificateOf(parsed, names[0]) : null;
        var connections = servers.Select(s => new ServerConnection(s, tlsAuthority: null) { Trust = authority, OwnNow = own, Proxy = parsed.GetValue(Proxy)! }).ToArray();
        using var logging = LoggerFactory.Create(builder => ConsoleLog.At(parsed.GetValue(Level))(builder));
        var group = connections.Length > 1 ? new ServerGroup(connections, logging.CreateLogger<ServerGroup>()) : null;
        using var stop = new StopSignal(parsed.GetValue(ExitWithInput));
        var trust = Trust.Read(parsed);
        var incarnation = new Incarnation(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));
        var events = parsed.GetValue(Json) ? new EventLines(Console.Out) : null;
        INodeObserver observer = events is not null ? new NodeEventLines(events) : new NodeLines(Console.Out);
        using var owner = NodeOwner.Read(parsed, external: Data.IsExternal(parsed));
        using var trainers = await Data.OpenAsync(parsed, names, owner.Limits, parsed.GetValue(NoBook) ? null : owner.Budget, logging, stop.Token);
        var keys = new List<IdentityKey>();
        try
        {
            var nodes = names.Select((name, i) =>
            {
                keys.Add(KeyOf(parsed, name));
                var options = Options(parsed, name, keys[^1], group, trust, incarnation, i == 0, trainers[i], owner.AllowsPlain);
                var (rules, record, books) = owner.Open(name, parsed.GetValue(Keys)!.FullName);
                var subjects = AllowedTasks.Of(owner.Subjects, parsed.GetValue(Allow)!, new PartyDataset(
                    column => Data.ReadColumn(parsed, i, column, owner.Limits), () => Data.TableOf(parsed, i, owner.Limits), OwnData.InRange(parsed, MinRows, 1, int.MaxValue), !parsed.GetValue(NoBook)));
                options = options with { Owner = rules, Record = record, Books = books, Subjects = subjects };
                string folder = parsed.GetValue(Keys)!.FullName;
                var latch = parsed.GetValue(Stay) ? EpsilonLatch.In(OwnerFolder.PathOf(folder, name)) : options.EpsilonLatch;
                options = options with { AllowedByName = parsed.GetValue(Allow)!, EpsilonLatch = latch };
                if (!parsed.GetValue(NoBook))
                {
                    owner.TrackBudget(trainers[i], name, folder);
                }

                return new Node.Node(options, connections[0], observer, logging.CreateLogger<Node.Node>());
            }).ToArray();
            using var export = new OtlpExport("demofl-node", parsed.GetValue(Name)!);
            await using var metrics = await MetricsPort.OpenAsync(parsed.GetValue(Metrics), events, () => nodes.Select(n => n.Absence).FirstOrDefault(a => a is not null));
            await ServerContact.RequireCommonGroundAsync(connections, stop.Token);
            TrustWarning.Write(trust);
            Data.WarnIfSynthetic(parsed);
            bool stay = parsed.GetValue(Stay);
            var outcomes = await Task.WhenAll(nodes.Select(n => stay ? StayAsync(n, stop.Token) : n.RunAsync(stop.Token)));
            if (!parsed.GetValue(Json))
            {
                Console.WriteLine($"The run is over: {outcomes[0].Reason}.");
            }

            return outcomes.All(o => o.Succeeded) ? ExitCode.Success : ExitCode.Failed;
        }
        catch (RpcException e)
        {
            throw group is null ? ServerContact.Explained(e, servers[0], connections[0]) : new CliException(e.Status.Detail, ExitCode.Unreachable, e);
        }
        finally
        {
            keys.ForEach(k => k.Dispose());
            Array.ForEach(connections, c => c.Dispose());
        }
    }

    /// <summary>Takes part in one run after another, and sits out those that it is not to take part in.</summary>
    /// <exception cref="OperationCanceledException">Always, when it is stopped.</exception>
    private static async Task<(bool Succeeded, string Reason)> StayAsync(Node.Node node, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var (_, reason) = await node.RunAsync(stop);
                await Console.Error.WriteLineAsync($"The run is over: {reason}. Waiting for the next.");
            }
            catch (NodeRefusedException e)
            {
                await Console.Error.WriteLineAsync(e.Message);
                await Task.Delay(AfterRefusal, stop);
            }
        }
    }

    private static NodeOptions Options(
        ParseResult parsed, string name, IdentityKey key, ServerGroup? group, ITrustPolicy trust, Incarnation incarnation, bool canLead, ITrainer trainer, bool allowsPlain)
    {
        var certificate = new NodeCertificate(Path.Combine(parsed.GetValue(Keys)!.FullName, $"{name}.crt"), key, Console.Error.WriteLine);
        var options = new NodeOptions
        {
            Server = parsed.GetValue(Servers)![0], Servers = group, Name = name, Key = key, Trust = trust, Trainer = trainer,
            Certificate = certificate.Current, CertificateNow = () => certificate.Current,
            Insecure = parsed.GetValue(Insecure), Token = parsed.GetValue(Token)!, CanLead = canLead, Incarnation = incarnation,
            Patience = parsed.GetValue(Stay) ? TimeSpan.MaxValue : NodeOptions.DefaultPatience,
            Policy = new NodePolicy(parsed.GetValue(MinLeaders), parsed.GetValue(MinKMin), parsed.GetValue(AllowPlain) || allowsPlain),
        };
        return options.Errors() is { Count: > 0 } errors ? throw new CliException(string.Join(Environment.NewLine, errors)) : options;
    }

    /// <summary>What a server that asks for a TLS certificate is shown: one for the process, since its nodes share their connections.</summary>
    private static Func<OwnCertificate?> CertificateOf(ParseResult parsed, string name)
    {
        string path = Path.Combine(parsed.GetValue(Keys)!.FullName, name);
        var file = new FollowedFile<OwnCertificate?>(
            $"{path}.crt", Read, Console.Error.WriteLine, certificate => File.Exists(certificate) && File.Exists($"{path}.key") ? Read(certificate) : null);
        return () => file.Current;

        OwnCertificate Read(string certificate) => PemFiles.LoadOwnCertificate(certificate, $"{path}.key");
    }

    private static IdentityKey KeyOf(ParseResult parsed, string name)
    {
        if (!NodeName.IsValid(name))
        {
            throw new CliException($"--name '{name}' is not valid; use {NodeName.Rule}.");
        }

        string folder = parsed.GetValue(Keys)!.FullName;
        RunPlace.Make(folder, "--keys");
        return IdentityKey.LoadOrCreate(Path.Combine(folder, $"{name}.key"));
    }
}
