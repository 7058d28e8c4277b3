using System.CommandLine;
using System.Net;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Ledgers;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl institution</c>: one member of a federation that has no server.</summary>
internal static class InstitutionCommand
{
    private static readonly Argument<FileInfo?> JobPath = SharedOptions.JobFile();
    private static readonly Option<string[]> Set = SharedOptions.Set();
    private static readonly Option<FileInfo> Peers = new(Flags.Peers) { Description = "Peers file listing all institutions, the same for each of them (see `demofl keys peers`).", Required = true };
    private static readonly Option<ServerProxy> Proxy = SharedOptions.Proxy();
    private static readonly Option<string> Name = new(Flags.Name) { Description = "This institution's name in the peers file.", Required = true };
    private static readonly Option<DirectoryInfo> Keys = new(Flags.Keys) { Description = "Folder containing this institution's NAME.key.", DefaultValueFactory = _ => new DirectoryInfo("keys") };
    private static readonly Option<string> Listen = new(Flags.Listen) { HelpName = "ADDRESS", Description = "Address to listen on.", DefaultValueFactory = _ => "0.0.0.0" };
    private static readonly Option<int?> Port = new(Flags.Port) { Description = "Port to listen on; 0 picks a free one. Default: the port in the peers file." };
    private static readonly Option<int?> HttpPort = new(Flags.HttpPort) { Description = "Port of the HTTP pages (/, /status.json, /healthz, /readyz, /metrics). Default: disabled." };
    private static readonly Option<DirectoryInfo?> Folder = new(Flags.Folder) { Description = "Folder for the consensus log and models. An existing run is resumed. Default: runs/NAME." };
    private static readonly Option<int> MinLeaders = new(Flags.MinLeaders) { Description = "Minimum number of leaders this institution accepts.", DefaultValueFactory = _ => 2 };
    private static readonly Option<int> MinKMin = new(Flags.MinK) { Description = "Lowest k-min (minimum parties per sum) this institution accepts.", DefaultValueFactory = _ => 3 };
    private static readonly Option<bool> BeginWithMajority = SharedOptions.BeginWithMajority();
    private static readonly Option<string> Stay = new("--stay") { HelpName = "TIME", Description = "How long to stay online after the run for peers that have not finished.", DefaultValueFactory = _ => "30s" };
    private static readonly Option<KeptCheckpoints> KeepCheckpoints = SharedOptions.KeepCheckpoints();
    private static readonly Option<bool> Json = SharedOptions.Json();
    private static readonly Option<LogLevel> Level = SharedOptions.Log();
    private static readonly Option<bool> ExitWithInput = SharedOptions.ExitWithInput();
    private static readonly Option<IPEndPoint?> Metrics = MetricsOption.Create();
    private static readonly Option<bool> AllowLedger = new("--allow-ledger")
    {
        Description = "Allow ledger jobs, in which all institutions see each other's gradients, which are exact without an epsilon.",
    };

    private static readonly Option<string[]> Allow = AllowedTasks.Option();
    private static readonly Option<int> MinRows = new(Flags.MinRows)
    {
        Description = "Minimum number of rows, over all parties, behind any exact statistic.",
        DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private static readonly Option<bool> HttpTrusted = HostWarnings.HttpTrusted();
    private static readonly ConfigOption Config = new();
    private static readonly OwnData Data = new();

    public static Command Create()
    {
        var command = new Command("institution", """
            Run a job with peers without a server. They elect a coordinator and leaders, and commit each round by consensus.
            The job continues while a majority is reachable. Every institution needs the same peers file and the same job.

            Examples:
              demofl institution job.yaml --peers peers.yaml --name clinic-a --data patients.csv
              demofl institution statistics.yaml --peers peers.yaml --name clinic-a --data patients.csv --allow statistics
              demofl institution --peers peers.yaml --name clinic-b --trainer unix:/run/user/1000/b.sock
            """)
        {
            JobPath, Set, Peers, Proxy, Name, Keys, Listen, Port, HttpPort, Folder, MinLeaders, MinKMin, BeginWithMajority, Stay, KeepCheckpoints, Metrics, Json, Level, ExitWithInput, AllowLedger,
            Allow, MinRows, HttpTrusted,
        };
        command.Options.Insert(0, Config);
        Data.AddTo(command);
        NodeOwner.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    public static DataSettings DataOf(ParseResult parsed) => Data.Read(parsed);

    private static async Task<int> RunAsync(ParseResult parsed)
    {
        var peers = PeersFile.Read(parsed.GetValue(Peers)!.FullName);
        string name = parsed.GetValue(Name)!;
        var (address, port) = PlaceOf(parsed, peers, name);
        var stay = DurationText.TryParse(parsed.GetValue(Stay)!, out var time) ? time : throw new CliException($"--stay {parsed.GetValue(Stay)} is not a time, such as 30s or 10m.");
        if (!parsed.GetValue(HttpTrusted))
        {
            DiagnosticSink.Report(HostWarnings.OfInstitutionConsole(address, parsed.GetValue(HttpPort)));
        }

        SharedLogs.Watch();
        if (LedgerAmong(peers, parsed) is { } ledger)
        {
            ServerCommand.RequireNoReaders(ledger);
            return await RunAsync(ledger, peers, name, (address, port), stay, parsed);
        }

        string folder = parsed.GetValue(Folder)?.FullName ?? Config.Resolve(parsed, Path.Combine("runs", name));
        var values = JobAmong(peers, parsed);
        if (CodeKey.IsSetIn(values.Texts))
        {
            throw new CliException("code is set, but institutions run no job's code. Leave it out, and start the code as a --trainer.");
        }

        ServerCommand.RequireNoReaders(values);
        using var owner = NodeOwner.Read(parsed, parsed.GetValue(Keys)!, Data.Read(parsed));
        var handlers = HandlersFor(values, owner, parsed);
        var job = StoredJob.Make(folder, values, JobFactory.Make);
        Hosting.Processes.ManagedHeap.Compact();
        string keys = parsed.GetValue(Keys)!.FullName;
        using var key = IdentityKey.Load(Path.Combine(keys, $"{name}.key"));
        using var logging = LoggerFactory.Create(builder => ConsoleLog.At(parsed.GetValue(Level))(builder));
        using var stop = new StopSignal(parsed.GetValue(ExitWithInput));
        using var datasets = new DatasetCatalog(Data.Read(parsed), owner, [name]);
        await datasets.OpenAsync(isForOneJob: true, logging, stop.Token);
        var (rules, record, books) = owner.Open(name);
        var settings = new InstitutionSettings
        {
            Peers = peers, Proxy = parsed.GetValue(Proxy)!, Key = key, Address = address, Port = port, HttpPort = parsed.GetValue(HttpPort), Trainer = datasets.OnlyTrainer(parsed.GetValue(MinRows)), Owner = rules, Record = record,
            Folder = folder, OlderCheckpoints = parsed.GetValue(KeepCheckpoints).Older,
            Subjects = handlers, AllowedByName = parsed.GetValue(Allow)!, Books = books,
            Stays = parsed.GetValue(Json) ? null : Console.WriteLine,
            SealedModels = (owner.ModelsOf(name), path => Console.Error.WriteLine($"Saved the model as {path}")),
            Policy = owner.Applied(new NodePolicy(parsed.GetValue(MinLeaders), parsed.GetValue(MinKMin))),
            Farewell = stay, BeginsWithMajority = parsed.GetValue(BeginWithMajority),
        };
        if (settings.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }

        RunPlace.MakePrivate(settings.Folder);
        JobPaths.Warn(parsed.GetValue(JobPath)?.FullName, parsed.GetValue(Set)!);
        DiagnosticSink.Report(ServerExposure.OfFolder(folder));
        DiagnosticSink.Report(settings.BeginsWithMajority ? InstitutionNotes.OfMajorityStart(folder) : null);
        new ConsentNotices(owner, name, parsed.GetValue(Allow)!).AtOwnJob(values, job.Table is not null);
        if (!StoredJob.HasRun(folder))
        {
            JobRecord.Write(folder, values);
        }

        var events = parsed.GetValue(Json) ? new EventLines(Console.Out) : null;
        IInstitutionObserver observer = events is not null
            ? new InstitutionEventLines(events)
            : new InstitutionLines(Console.Out, peers.Members.Length - 1, NodeNames.Of(peers.Roster), trains: job.Definition.HasWeights);
        using var export = new OtlpExport("demofl-institution", name);
        await using var metrics = await MetricsPort.OpenAsync(parsed.GetValue(Metrics), events);
        await using var institution = await Institution.Institution.StartAsync(settings, job, observer, ConsoleLog.At(parsed.GetValue(Level)));
        Data.WarnIfSynthetic(parsed);
        Announce(institution, events);
        foreach (string note in events is null ? InstitutionNotes.Of(values, job) : [])
        {
            Console.WriteLine(note);
        }

        var interrupted = new TaskCompletionSource();
        await using var registration = stop.Token.Register(() => interrupted.TrySetResult());
        if (await Task.WhenAny(institution.Completion, interrupted.Task) == interrupted.Task)
        {
            return ExitCode.Interrupted;
        }

        var (succeeded, reason) = await institution.Completion;
        var end = new RunEnd(values.Task, succeeded, reason, institution.NewestCheckpoint) { IsReplicated = true };
        return (end with { Best = institution.Best, LastCommit = institution.LastCommit }).Conclude(events);
    }

    /// <summary>The party's handlers, which must include the job's task.</summary>
    private static IReadOnlyDictionary<string, IPartySubject> HandlersFor(JobValues job, DataOwner owner, ParseResult parsed)
    {
        var view = Data.Read(parsed).ViewFor(owner, OwnData.InRange(parsed, MinRows, 1, int.MaxValue));
        view = view with { Owner = view.Owner with { Consents = owner.Policy?.BySite } };
        if (view.HasTrainer)
        {
            string book = owner.TrainerBookOf(parsed.GetValue(Name)!, DataSettings.Unnamed);
            var ofTrainer = view.Owner with { Book = () => book, Tell = line => owner.Notifier?.Say(line) };
            view = view with { Owner = ofTrainer, IsAudited = owner.LevelOf(dataset: null) == DemoFl.Privacy.ProtectionLevel.Audited };
        }

        var handlers = AllowedTasks.Of(owner.Subjects, parsed.GetValue(Allow)!, view.ForOwnJob(job, parsed.GetValue(Name)!));
        return job.Task.ConsentFor(job) is { } task && !owner.Subjects.Concat(parsed.GetValue(Allow)!).Contains(task)
            ? throw new CliException($"The job's task needs this institution's consent. Give --allow {task}, or allow it in the policy.")
            : handlers;
    }

    /// <summary>The job, where it is a ledger; else null, whatever is wrong with it.</summary>
    private static JobValues? LedgerAmong(PeerList peers, ParseResult parsed)
    {
        try
        {
            var values = JobFile.Read(parsed.GetValue(JobPath)?.FullName, parsed.GetValue(Set)!, new Dictionary<string, string> { ["parties"] = $"{peers.Members.Length}" });
            return values.Task.HasServer ? null : values;
        }
        catch (SettingsException)
        {
            return null;
        }
    }

    private static async Task<int> RunAsync(JobValues job, PeerList peers, string name, (IPAddress Address, int Port) place, TimeSpan stay, ParseResult parsed)
    {
        using var owner = NodeOwner.Read(parsed, parsed.GetValue(Keys)!, Data.Read(parsed));
        bool hasData = !new LedgerKeys(job).ComputingNodes.Contains(name);
        string? objection = job.Parties != peers.Members.Length ? $"parties is {job.Parties}, and the peers file has {peers.Members.Length} institutions. Leave it out."
            : job.Garbage + job.Liars > 0 ? "garbage and liars simulate Byzantine parties and work only with demofl run. Remove them."
            : !hasData && Data.IsGiven(parsed) ? $"{name} is in computing-nodes, which have no data. Leave --data and --trainer out."
            : hasData && !parsed.GetValue(AllowLedger) && !owner.AllowsPlain
                ? "layout is ledger, where all institutions see this one's gradients, which are exact without an epsilon; "
                    + "give --allow-ledger to accept that."
            : null;
        if (objection is not null)
        {
            throw new CliException(objection);
        }

        string folder = parsed.GetValue(Folder)?.FullName ?? Config.Resolve(parsed, Path.Combine("runs", name));
        job = StoredJob.ForLedger(folder, job);
        var source = Data.Read(parsed).SourceFor(owner)
            ?? throw new CliException("A ledger learns from --data alone, and --trainer holds the data. Leave --trainer out.");
        var data = hasData ? source.LoadForLedger(job) : LedgerJob.WithoutExamples(job);
        var holders = Institution.Ledgers.LedgerMemberSettings.HoldersOf(peers);
        var terms = LedgerJob.TermsOf(Release4Step.Resolve(job, folder), data.Train, holders);
        var criterion = LedgerJob.StopOf(job, () => job.IsGiven(CommonKeys.Data.Key) ? LedgerJob.Load(job).Test : null);
        using var key = IdentityKey.Load(Path.Combine(parsed.GetValue(Keys)!.FullName, $"{name}.key"));
        RunPlace.MakePrivate(folder);
        using var stop = new StopSignal(parsed.GetValue(ExitWithInput));
        DiagnosticSink.Report(job.Task.Diagnostics(job));
        DisclosureGate? gate = null;
        if (hasData)
        {
            Data.WarnIfSynthetic(parsed);
            var (rules, record, _) = owner.Open(name);

            // Without noise nothing is charged, so the disclosure log is not opened.
            var spending = new LedgerKeys(job).Cost is null ? null : source.SpendingOf(0, owner.Budget);
            gate = new DisclosureGate(rules, record, spending);
        }

        return await new LedgerInstitution
        {
            Job = job, Peers = peers, Name = name, Key = key, Data = data, Gate = gate, Place = (place.Address, place.Port, parsed.GetValue(HttpPort)),
            Proxy = parsed.GetValue(Proxy)!, Folder = folder, Farewell = stay, Terms = terms, Stop = criterion,
        }.RunAsync(Console.Out, parsed.GetValue(Json), parsed.GetValue(Level), stop.Token);
    }

    /// <summary>The job with what a federation without a server has by itself.</summary>
    private static JobValues JobAmong(PeerList peers, ParseResult parsed)
    {
        int members = peers.Members.Length;
        var values = JobFile.Read(parsed.GetValue(JobPath)?.FullName, parsed.GetValue(Set)!, new Dictionary<string, string>
        {
            ["layout"] = "rotating", ["parties"] = $"{members}", ["processes"] = $"{members}",
        });
        string? objection = !values.Delivery.ToLeaders ? $"layout is {values.Texts[AggregationKeys.Mode.Key]}, and without a server it is rotating. Leave it out."
            : values.TextOf(QueueKeys.Sites) is not null ? "sites is set, and without a server the peers file names the parties. Leave it out."
            : values.Parties != members ? $"parties is {values.Parties}, and the peers file has {members} institutions. Leave it out."
            : values is { Election: ElectionMode.Appointed, Sofl: false } ? "election is appointed, and without a server leaders are elected by votes. Leave it out."
            : null;
        if (objection is not null)
        {
            throw new CliException(objection);
        }

        if (values.Candidates.Except(peers.Members.SelectMany(m => new[] { m.Name, $"{m.Id.Value}" })).FirstOrDefault() is { } unknown)
        {
            throw new CliException($"The candidate '{unknown}' is not in the peers file. Correct candidates, or leave it out.");
        }

        RequireElectionTimeout(values);
        return values;
    }

    /// <summary>The job's heartbeats also time the coordinator's election, and <see cref="ConsensusRules"/> has narrower bounds.</summary>
    private static void RequireElectionTimeout(JobValues values)
    {
        if (values.MissedBeats < 2)
        {
            throw new CliException("missed-beats is 1, and without a server it must be at least 2. Raise it.");
        }

        if (values.Heartbeat * values.MissedBeats > TimeSpan.FromMinutes(1))
        {
            throw new CliException("heartbeat times missed-beats is above 60 s, the limit without a server. Lower either.");
        }
    }

    /// <summary>Where to listen.</summary>
    private static (IPAddress Address, int Port) PlaceOf(ParseResult parsed, PeerList peers, string name)
    {
        var self = peers.Members.FirstOrDefault(m => m.Name == name)
            ?? throw new CliException($"There is no {name} in {parsed.GetValue(Peers)}. Name this institution by --name as it is there.");
        return IPAddress.TryParse(parsed.GetValue(Listen), out var address)
            ? (address, parsed.GetValue(Port) ?? self.Address.Port)
            : throw new CliException($"--listen {parsed.GetValue(Listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
    }

    private static void Announce(Institution.Institution institution, EventLines? events)
    {
        if (events is not null)
        {
            events.Write(new RunLine.Listening(institution.Address.ToString(), institution.Pages?.ToString())
            {
                Run = institution.Run.ToString(),
            });
            return;
        }

        Console.WriteLine($"Listening on {institution.Address}{(institution.Pages is { } pages ? $", pages on {pages}" : "")}, run {institution.Run}.");
    }
}
