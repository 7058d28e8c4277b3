using System.CommandLine;
using System.Net;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Cli.OwnerPage;
using DemoFl.Hosting.Kits;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node</c>: one or several parties in this process, one of which may lead.</summary>
internal sealed class NodeCommand
{
    private readonly Option<Uri[]> _servers = ServersOption();
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<string> _name = new(Flags.Name) { Description = "The node's name.", DefaultValueFactory = _ => "node" };
    private readonly Option<int> _count = new(Flags.Count)
    {
        Description = "Number of parties in this process, named NAME-1, NAME-2 and so on. Only the first stands for leader.", DefaultValueFactory = _ => 1,
    };

    private readonly Option<DirectoryInfo> _keys = new FolderOption(Flags.Keys, "keys") { Description = "Folder of NAME.key files, which are created at first start." };
    private readonly Option<FileInfo?> _tlsAuthority = new(Flags.TlsCa) { Description = "CA certificate (PEM) for verifying the server's TLS certificate. Default: the system trust store." };
    private readonly Option<string> _token = new("--token") { Description = "Join token (see `demofl keys token`).", DefaultValueFactory = _ => "" };
    private readonly Option<bool> _allowPlain = new(Flags.AllowPlain) { Description = "Allow runs without secure aggregation, in which the server sees this node's updates." };
    private readonly Option<string[]> _allow = AllowedTasks.Option();
    private readonly Option<int> _minLeaders = new(Flags.MinLeaders) { Description = "Minimum number of leaders this node accepts.", DefaultValueFactory = _ => 2 };
    private readonly Option<int> _minKMin = new(Flags.MinK) { Description = "Lowest k-min (minimum parties per sum) this node accepts.", DefaultValueFactory = _ => 3 };
    private readonly Option<int> _minRows = new(Flags.MinRows)
    {
        Description = "Minimum number of rows, over all parties, behind any exact statistic.", DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private readonly Option<bool> _noBook = new(Flags.NoBook)
    {
        Description = "Keep no disclosure log of answers and participants next to the dataset. Use only if one person owns all parties' data.",
    };

    private readonly Option<bool> _stay = new("--stay")
    {
        Description = "Keep running after a run ends and join the server's next run, until stopped. Training then waits for your approval.",
    };

    private readonly Option<bool> _keepTrying = new("--keep-trying")
    {
        Description = "Wait for an unreachable server without a time limit, as --stay does. Otherwise the node exits after 60 s, or 15 min "
            + "after the server has stopped in order.",
    };

    private readonly Option<bool> _insecure = SharedOptions.Insecure();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _withText = SharedOptions.WithText();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();
    private readonly Option<bool> _repeatable = SharedOptions.Repeatable();
    private readonly Option<Learning.DitherSource> _dither = new(Flags.Dither)
    {
        Description = "Source of the dither in exact averaging. For use by a parent process.", Hidden = true,
    };
    private readonly Option<string[]> _beside = new(Flags.Beside)
    {
        Description = "A further party, as NAME=trainer:ADDRESS. For use by a parent process.", Hidden = true,
        DefaultValueFactory = _ => [],
    };
    private readonly Option<bool> _serverFromInput = new(Flags.ServerFromInput)
    {
        Description = "Read the server's URL from standard input. For use by a parent process.", Hidden = true,
    };
    private readonly Option<IPEndPoint?> _metrics = MetricsOption.Create();
    private readonly TrustOptions _trust = new();
    private readonly OwnData _data = new();
    private readonly CodeOptions _code = new();
    private readonly RuntimeOptions _runtimes = new();
    private readonly PageOptions _page = new();

    private readonly Option<string[]> _dataset = new MapOption("--dataset", ValuePaths.NamedData)
    {
        HelpName = "NAME=DATA",
        Description = "Offer a dataset to jobs that set `dataset: NAME` (repeatable). DATA is as for --data, or trainer:ADDRESS. "
            + "With code:PATH, here or in --data, a job's own code may read that path once you have approved the code. "
            + "With service:FILE, it may query the database that this file describes.",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string[]> _listDataset = new("--list-dataset")
    {
        HelpName = "NAME",
        Description = "Show this dataset's name in the server's status and console (repeatable).",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<bool> _requireApproval = new(Flags.RequireApproval)
    {
        Description = "Join a job only after its approval with `demofl approve`.",
    };

    private readonly Option<bool> _trainUnasked = new("--train-unasked")
    {
        Description = "With --stay, train and evaluate for any job of the server without its approval. A job that could expose a person "
            + "or a site still waits for you, and --require-approval overrides this.",
    };

    private readonly Option<bool> _allowContinue = new("--allow-continue")
    {
        Description = "Join training with on-party-lost: continue unasked, with any sites. The sums can then reveal one site's update.",
    };

    private readonly Option<bool> _approveRoster = new(Flags.ApproveRoster)
    {
        Description = "Trust the new members of a signed roster only after `demofl approve`. Removals apply at once.",
    };

    private readonly Option<bool> _keepModel = new("--keep-model")
    {
        Description = "Save each job's final model in the state folder, under models/NAME.",
    };

    private readonly Option<bool> _noData = new(Flags.NoData)
    {
        Description = "Join as a spare: a node without data, which only leads. It needs a place in the roster, or a certificate.",
    };

    public NodeOwner Owner { get; } = new();

    public static Command Create() => new NodeCommand().Build();

    public Command Build()
    {
        var command = new Command("node", """
            Join a federation as a party and train on local data. The node may also be elected as a leader.

            Examples:
              demofl node --config node.yaml
              demofl node --server https://fl.example:7070 --name alice --data patients.csv --roster roster.txt --tls-ca ca.crt
              demofl node --server http://127.0.0.1:7070 --name lab --count 10 --data mnist:data/mnist --parts 10
              demofl node --server https://fl.example:7070 --name bob --roster roster.txt --trainer unix:/run/user/1000/bob.sock
              demofl node --server https://fl.example:7070 --name carol --roster roster.txt --data patients.csv --policy policy.yaml
              demofl node --server https://a.example:7070,https://b.example:7070 --name dave --roster roster.txt --data patients.csv
              demofl node --config node.yaml --stay --dataset trial=trial.csv --require-approval
              demofl node log --name carol
            """)
        {
            _servers, _proxy, _name, _count, _keys, _tlsAuthority, _token, _allowPlain, _allow, _minLeaders, _minKMin, _minRows, _noBook, _stay, _keepTrying,
            _insecure, _metrics, _json, _level, _exitWithInput, _serverFromInput,
            _noData, _dataset, _listDataset, _requireApproval, _approveRoster, _keepModel, _withText, _repeatable, _dither, _beside,
            _trainUnasked, _allowContinue,
        };
        command.Options.Insert(0, new ConfigOption());
        _data.AddTo(command);
        _code.AddTo(command);
        command.Options.Add(_runtimes.Option);
        _trust.AddTo(command);
        Owner.AddTo(command);
        _page.AddTo(command);
        command.Add(NodePolicyCommand.Create());
        command.Add(ApproveCommand.ForJobs());
        command.Add(NodeLogCommand.Create());
        command.Add(NodeCallsCommand.Create());
        command.Add(Projects.NodeProjectCommand.Create());
        command.Add(NodeStewardCommand.Create());
        command.Add(NodeControlCommands.Pause());
        command.Add(NodeControlCommands.Resume());
        command.Add(NodeControlCommands.Leave());
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    public DataSettings DataOf(ParseResult parsed)
    {
        if (!parsed.GetValue(_noData))
        {
            string[] named = parsed.GetValue(_dataset)!;
            var data = _data.Read(parsed, named.Length > 0).WithNamed(named, parsed.GetValue(_listDataset)!);
            bool offersTable = _code.NamesInterpreter(parsed) && data.Specs.Values.Any(Learning.Datasets.IsTable);
            bool runsCode = data.TakesCode || offersTable || parsed.GetValue(_runtimes.Option) is [_, ..];
            var code = _code.Read(parsed, runsCode, "data given as code:PATH, or a table and an interpreter");
            data = _runtimes.AddTo(data with { Code = code }, parsed, _code.FirstGiven(parsed));
            return data with { Code = data.Code with { Hidden = [.. Owner.FilesOf(parsed)] } };
        }

        Option[] ofParties = [.. _data.Options, _dataset, _listDataset, _count, _beside, _allow, _allowPlain, _minRows, _requireApproval, _keepModel];
        Option[] ofCode = [.. _code.Options, _runtimes.Option];
        return Array.Find([.. ofParties, .. ofCode], option => parsed.GetResult(option) is { Implicit: false }) is { } given
            ? throw new CliException($"{given.Name} is for a node with data, and this one has --no-data. Leave one of them out.")
            : DataSettings.Empty;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        LocalParty[] beside = [.. parsed.GetValue(_beside)!.Select(LocalParty.Parse)];
        int count = beside.Length > 0 ? 1 + beside.Length : OwnData.InRange(parsed, _count, 1, 10_000);
        var authority = parsed.GetValue(_tlsAuthority) is { } file
            ? ServerTrust.Follow(file.FullName, FileWarnings.For(file.FullName))
            : null;
        using var logging = LoggerFactory.Create(builder => ConsoleLog.At(parsed.GetValue(_level))(builder));
        Uri[] servers = parsed.GetValue(_serverFromInput) ? [AwaitServer()] : parsed.GetValue(_servers) ?? [];
        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        var named = parsed.GetValue(_dataset)!;
        var events = parsed.GetValue(_json) ? new EventLines(CommandContext.Current.Output) : null;
        INodeObserver observer = events is not null ? new NodeEventLines(events, parsed.GetValue(_withText)) : new NodeLines(CommandContext.Current.Output);
        var data = DataOf(parsed);
        if (named.Length == 0 && !data.IsEmpty)
        {
            _data.RequireGiven(parsed);
        }

        using var owner = Owner.Read(parsed, parsed.GetValue(_keys)!, data, keepsBook: !parsed.GetValue(_noBook));
        var trust = _trust.Read(parsed, () => owner.Rosters, parsed.GetValue(_approveRoster));
        var outcomes = await new NodeHost(servers, parsed.GetValue(_name)!, owner, data, trust, observer)
        {
            Count = count, Beside = beside, Proxy = parsed.GetValue(_proxy)!, TlsAuthority = authority, Insecure = parsed.GetValue(_insecure),
            Token = parsed.GetValue(_token)!, Allowed = OwnerSettings.KnownTasks(parsed.GetValue(_allow)!),
            KeepsBook = !parsed.GetValue(_noBook),
            Floors = new NodePolicy(parsed.GetValue(_minLeaders), parsed.GetValue(_minKMin), parsed.GetValue(_allowPlain))
            {
                AllowsContinue = parsed.GetValue(_allowContinue),
            },
            MinRows = OwnData.InRange(parsed, _minRows, 1, int.MaxValue), Metrics = parsed.GetValue(_metrics), Events = events,
            Stays = parsed.GetValue(_stay), RequiresApproval = parsed.GetValue(_requireApproval), KeepsModels = parsed.GetValue(_keepModel),
            KeepsTrying = parsed.GetValue(_keepTrying), Clock = CommandContext.Current.Clock, Dither = parsed.GetValue(_dither),
            ModelSaved = (name, path) => ShowModel(events, name, path), IsRepeatable = parsed.GetValue(_repeatable),
            TrustsFirstUse = _trust.AllowsFirstUse(parsed),
            OpenPage = _page.Read(parsed), TrainsUnasked = parsed.GetValue(_trainUnasked),
            Started = () =>
            {
                TrustWarning.Write(trust);
                DiagnosticSink.Report(UnusedKit(parsed));
                if (parsed.GetValue(_withText))
                {
                    events?.Write(new NodeLine.Started());
                }
            },
        }.RunAsync(logging, stop.Token);
        if (events is null)
        {
            CommandContext.Current.Output.WriteLine($"The run is over: {outcomes[0].Reason}.");
        }
        else if (parsed.GetValue(_withText))
        {
            events.Write(new NodeLine.Finished(outcomes[0].Reason) { Text = $"The run is over: {outcomes[0].Reason}." });
        }

        return outcomes.All(o => o.Succeeded) ? ExitCode.Success : ExitCode.Failed;
    }

    /// <summary>A configuration file states the owner's choice, and the nodes of a local run have no kit.</summary>
    private Diagnostic? UnusedKit(ParseResult parsed)
    {
        if (parsed.GetValue<string?>(Flags.Config) is not null || parsed.GetValue(_noBook))
        {
            return null;
        }

        var floors = new NodePolicy(parsed.GetValue(_minLeaders), parsed.GetValue(_minKMin));
        var unused = new UnusedKitSettings(parsed.GetValue(_name)!, floors, parsed.GetValue(_minRows))
        {
            HasPolicy = parsed.GetValue<FileInfo?>(Flags.Policy) is not null,
            RequiresApproval = parsed.GetValue(_requireApproval),
            ApprovesRoster = parsed.GetValue(_approveRoster),
        };
        return unused.WarningFor(parsed.GetValue<FileInfo?>(Flags.Roster)?.FullName);
    }

    /// <exception cref="OperationCanceledException">The parent has closed the input, because its server did not start.</exception>
    private static Uri AwaitServer()
    {
        NodeWarmUp.Run();
        return new Uri(CommandContext.Current.Input.ReadLine() ?? throw new OperationCanceledException());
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
            CommandContext.Current.Output.WriteLine($"{name}: saved the model as {path}");
        }
    }
}
