using System.CommandLine;
using System.Net;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Cli.OwnerPage;
using DemoFl.Hosting.Kits;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Processes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Privacy;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node</c>: one or several parties in this process, one of which may lead.</summary>
internal static class NodeCommand
{
    private static readonly Option<Uri[]> Servers = ServersOption();
    private static readonly Option<ServerProxy> Proxy = SharedOptions.Proxy();
    private static readonly Option<string> Name = new(Flags.Name) { Description = "The node's name.", DefaultValueFactory = _ => "node" };
    private static readonly Option<int> Count = new(Flags.Count)
    {
        Description = "Number of parties in this process, named NAME-1, NAME-2 and so on. Only the first stands for leader.", DefaultValueFactory = _ => 1,
    };

    private static readonly Option<DirectoryInfo> Keys = new(Flags.Keys) { Description = "Folder of NAME.key files, which are created at first start.", DefaultValueFactory = _ => new DirectoryInfo("keys") };
    private static readonly Option<FileInfo?> TlsAuthority = new(Flags.TlsCa) { Description = "CA certificate (PEM) for verifying the server's TLS certificate. Default: the system trust store." };
    private static readonly Option<string> Token = new("--token") { Description = "Join token (see `demofl keys token`).", DefaultValueFactory = _ => "" };
    private static readonly Option<bool> AllowPlain = new(Flags.AllowPlain) { Description = "Allow runs without secure aggregation, in which the server sees this node's updates." };
    private static readonly Option<string[]> Allow = AllowedTasks.Option();
    private static readonly Option<int> MinLeaders = new(Flags.MinLeaders) { Description = "Minimum number of leaders this node accepts.", DefaultValueFactory = _ => 2 };
    private static readonly Option<int> MinKMin = new(Flags.MinK) { Description = "Lowest k-min (minimum parties per sum) this node accepts.", DefaultValueFactory = _ => 3 };
    private static readonly Option<int> MinRows = new(Flags.MinRows)
    {
        Description = "Minimum number of rows, over all parties, behind any exact statistic.", DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private static readonly Option<bool> NoBook = new(Flags.NoBook)
    {
        Description = "Keep no disclosure log of answers and participants next to the dataset. Use only if one person owns all parties' data.",
    };

    private static readonly Option<bool> Stay = new("--stay") { Description = "Keep running after a run ends and join the server's next run, until stopped." };
    private static readonly Option<bool> KeepTrying = new("--keep-trying")
    {
        Description = "Wait for an unreachable server without a time limit, as --stay does. Otherwise the node exits after 60 s, or 15 min "
            + "after the server has stopped in order.",
    };

    private static readonly Option<bool> Insecure = SharedOptions.Insecure();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly Option<LogLevel> Level = SharedOptions.Log();
    private static readonly Option<bool> WithText = SharedOptions.WithText();
    private static readonly Option<bool> ExitWithInput = SharedOptions.ExitWithInput();
    private static readonly Option<bool> Repeatable = SharedOptions.Repeatable();
    private static readonly Option<Learning.DitherSource> Dither = new(Flags.Dither)
    {
        Description = "Source of the dither in exact averaging. For use by a parent process.", Hidden = true,
    };
    private static readonly Option<string[]> Beside = new(Flags.Beside)
    {
        Description = "A further party, as NAME=trainer:ADDRESS. For use by a parent process.", Hidden = true,
        DefaultValueFactory = _ => [],
    };
    private static readonly Option<bool> ServerFromInput = new(Flags.ServerFromInput)
    {
        Description = "Read the server's URL from standard input. For use by a parent process.", Hidden = true,
    };
    private static readonly Option<IPEndPoint?> Metrics = MetricsOption.Create();
    private static readonly TrustOptions Trust = new();
    private static readonly OwnData Data = new();
    private static readonly CodeOptions Code = new();

    private static readonly Option<string[]> Dataset = new PathOption<string[]>("--dataset", ValuePaths.NamedData)
    {
        HelpName = "NAME=DATA",
        Description = "Offer a dataset to jobs that set `dataset: NAME` (repeatable). DATA is as for --data, or trainer:ADDRESS. "
            + "With code:PATH, here or in --data, a job's own code may read that path once you have approved the code.",
        DefaultValueFactory = _ => [],
    };

    private static readonly Option<string[]> ListDataset = new("--list-dataset")
    {
        HelpName = "NAME",
        Description = "Show this dataset's name in the server's status and console (repeatable).",
        DefaultValueFactory = _ => [],
    };

    private static readonly Option<bool> RequireApproval = new(Flags.RequireApproval)
    {
        Description = "Join a job only after its approval with `demofl approve`.",
    };

    private static readonly Option<bool> ApproveRoster = new(Flags.ApproveRoster)
    {
        Description = "Trust the new members of a signed roster only after `demofl approve`. Removals apply at once.",
    };

    private static readonly Option<bool> KeepModel = new("--keep-model")
    {
        Description = "Save each job's final model in the state folder, under models/NAME.",
    };

    private static readonly Option<bool> NoData = new(Flags.NoData)
    {
        Description = "Join as a spare: a node without data, which only leads. It needs a place in the roster, or a certificate.",
    };

    public static Command Create(TimeProvider? clock = null)
    {
        var command = new Command("node", """
            Join a federation as a party and train on local data. The node may also be elected as a leader.

            Examples:
              demofl node --config node.yaml
              demofl node --server https://fl.example:7070 --name alice --data patients.csv --roster roster.txt --tls-ca ca.crt
              demofl node --server http://127.0.0.1:7070 --name lab --count 10 --data mnist:data/mnist --parts 10
              demofl node --server https://fl.example:7070 --name bob --trainer unix:/run/user/1000/bob.sock
              demofl node --server https://fl.example:7070 --name carol --data patients.csv --policy policy.yaml
              demofl node --server https://a.example:7070,https://b.example:7070,https://c.example:7070 --name dave --data patients.csv
              demofl node --server https://fl.example:7070 --name erin --stay --dataset trial=trial.csv --require-approval
              demofl node log --name carol
            """)
        {
            Servers, Proxy, Name, Count, Keys, TlsAuthority, Token, AllowPlain, Allow, MinLeaders, MinKMin, MinRows, NoBook, Stay, KeepTrying,
            Insecure, Metrics, Json, Level, ExitWithInput, ServerFromInput,
            NoData, Dataset, ListDataset, RequireApproval, ApproveRoster, KeepModel, WithText, Repeatable, Dither, Beside,
        };
        command.Options.Insert(0, new ConfigOption());
        Data.AddTo(command);
        Code.AddTo(command);
        Trust.AddTo(command);
        NodeOwner.AddTo(command);
        PageOptions.AddTo(command);
        command.Add(NodePolicyCommand.Create());
        command.Add(NodeApproveCommand.Create());
        command.Add(NodeLogCommand.Create());
        command.Add(NodeStewardCommand.Create());
        command.SetAction((parsed, _) => RunAsync(parsed, clock));
        return command;
    }

    public static DataSettings DataOf(ParseResult parsed)
    {
        if (!parsed.GetValue(NoData))
        {
            string[] named = parsed.GetValue(Dataset)!;
            var data = Data.Read(parsed, named.Length > 0).WithNamed(named, parsed.GetValue(ListDataset)!);
            var code = Code.Read(parsed, data.TakesCode, "data given as code:PATH");
            return data with { Code = code with { Hidden = [.. NodeOwner.FilesOf(parsed)] } };
        }

        Option[] ofParties = [.. Data.Options, Dataset, ListDataset, Count, Beside, Allow, AllowPlain, MinRows, RequireApproval, KeepModel];
        return Array.Find([.. ofParties, .. Code.Options], option => parsed.GetResult(option) is { Implicit: false }) is { } given
            ? throw new CliException($"{given.Name} is for a node with data, and this one has --no-data. Leave one of them out.")
            : DataSettings.Empty;
    }

    private static async Task<int> RunAsync(ParseResult parsed, TimeProvider? clock)
    {
        LocalParty[] beside = [.. parsed.GetValue(Beside)!.Select(LocalParty.Parse)];
        int count = beside.Length > 0 ? 1 + beside.Length : OwnData.InRange(parsed, Count, 1, 10_000);
        var authority = parsed.GetValue(TlsAuthority) is { } file
            ? ServerTrust.Follow(file.FullName, FileWarnings.For(file.FullName))
            : null;
        using var logging = LoggerFactory.Create(builder => ConsoleLog.At(parsed.GetValue(Level))(builder));
        Uri[] servers = parsed.GetValue(ServerFromInput) ? [AwaitServer()] : parsed.GetValue(Servers) ?? [];
        using var stop = new StopSignal(parsed.GetValue(ExitWithInput));
        var named = parsed.GetValue(Dataset)!;
        var events = parsed.GetValue(Json) ? new EventLines(StandardStreams.Output) : null;
        INodeObserver observer = events is not null ? new NodeEventLines(events, parsed.GetValue(WithText)) : new NodeLines(Console.Out);
        var data = DataOf(parsed);
        using var owner = NodeOwner.Read(parsed, parsed.GetValue(Keys)!, data, keepsBook: !parsed.GetValue(NoBook));
        var trust = Trust.Read(parsed, () => owner.Rosters, parsed.GetValue(ApproveRoster));
        var outcomes = await new NodeHost(servers, parsed.GetValue(Name)!, owner, data, trust, observer)
        {
            Count = count, Beside = beside, Proxy = parsed.GetValue(Proxy)!, TlsAuthority = authority, Insecure = parsed.GetValue(Insecure),
            Token = parsed.GetValue(Token)!, Allowed = OwnerSettings.KnownTasks(parsed.GetValue(Allow)!),
            KeepsBook = !parsed.GetValue(NoBook),
            Floors = new NodePolicy(parsed.GetValue(MinLeaders), parsed.GetValue(MinKMin), parsed.GetValue(AllowPlain)),
            MinRows = OwnData.InRange(parsed, MinRows, 1, int.MaxValue), Metrics = parsed.GetValue(Metrics), Events = events,
            Stays = parsed.GetValue(Stay), RequiresApproval = parsed.GetValue(RequireApproval), KeepsModels = parsed.GetValue(KeepModel),
            KeepsTrying = parsed.GetValue(KeepTrying), Clock = clock, Dither = parsed.GetValue(Dither),
            ModelSaved = (name, path) => ShowModel(events, name, path), IsRepeatable = parsed.GetValue(Repeatable),
            OpenPage = PageOptions.Read(parsed),
            Started = () =>
            {
                TrustWarning.Write(trust);
                DiagnosticSink.Report(UnusedKit(parsed));
                if (parsed.GetValue(WithText))
                {
                    events?.Write(new NodeLine.Started());
                }

                if (named.Length == 0 && !data.IsEmpty)
                {
                    Data.WarnIfSynthetic(parsed);
                }
            },
        }.RunAsync(logging, stop.Token);
        if (events is null)
        {
            Console.WriteLine($"The run is over: {outcomes[0].Reason}.");
        }
        else if (parsed.GetValue(WithText))
        {
            events.Write(new NodeLine.Finished(outcomes[0].Reason) { Text = $"The run is over: {outcomes[0].Reason}." });
        }

        return outcomes.All(o => o.Succeeded) ? ExitCode.Success : ExitCode.Failed;
    }

    /// <summary>A configuration file states the owner's choice, and the nodes of a local run have no kit.</summary>
    private static Diagnostic? UnusedKit(ParseResult parsed)
    {
        if (parsed.GetValue<string?>(Flags.Config) is not null || parsed.GetValue(NoBook))
        {
            return null;
        }

        var floors = new NodePolicy(parsed.GetValue(MinLeaders), parsed.GetValue(MinKMin));
        var unused = new UnusedKitSettings(parsed.GetValue(Name)!, floors, parsed.GetValue(MinRows))
        {
            HasPolicy = parsed.GetValue<FileInfo?>(Flags.Policy) is not null,
            RequiresApproval = parsed.GetValue(RequireApproval),
            ApprovesRoster = parsed.GetValue(ApproveRoster),
        };
        return unused.WarningFor(parsed.GetValue<FileInfo?>(Flags.Roster)?.FullName);
    }

    /// <exception cref="OperationCanceledException">The parent has closed the input, because its server did not start.</exception>
    private static Uri AwaitServer()
    {
        NodeWarmUp.Run();
        return new Uri(StandardStreams.Input.ReadLine() ?? throw new OperationCanceledException());
    }

    private static Option<Uri[]> ServersOption()
    {
        var option = SharedOptions.Servers(required: true);
        (option.Required, option.Description) = (false, $"{option.Description} A signed roster's addresses are used too.");
        return option;
    }

    private static void ShowModel(EventLines? events, string name, string path)
    {
        events?.Write(new NodeLine.Model(name, path));
        if (events is null)
        {
            Console.WriteLine($"{name}: saved the model as {path}");
        }
    }
}
