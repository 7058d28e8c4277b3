using System.CommandLine;
using System.Net;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Consent;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Ledgers;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl institution</c>: one member of a federation that has no server.</summary>
internal sealed class InstitutionCommand
{
    private readonly Argument<FileInfo?> _jobPath = SharedOptions.JobFile();
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<FileInfo> _peers = new(Flags.Peers) { Description = "Peers file listing all institutions, the same for each of them (see `demofl keys peers`).", Required = true };
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<string> _name = new(Flags.Name) { Description = "This institution's name in the peers file.", Required = true };
    private readonly Option<DirectoryInfo> _keys = new FolderOption(Flags.Keys, "keys") { Description = "Folder containing this institution's NAME.key." };
    private readonly Option<string> _listen = new(Flags.Listen) { HelpName = "ADDRESS", Description = "Address to listen on.", DefaultValueFactory = _ => "0.0.0.0" };
    private readonly Option<int?> _port = new(Flags.Port) { Description = "Port to listen on; 0 picks a free one. Default: the port in the peers file." };
    private readonly Option<int?> _httpPort = new(Flags.HttpPort) { Description = "Port of the HTTP pages (/, /status.json, /healthz, /readyz, /metrics). Default: disabled." };
    private readonly Option<DirectoryInfo?> _folder = new(Flags.Folder) { Description = "Folder for the consensus log and models. An existing run is resumed. Default: runs/NAME." };
    private readonly Option<int> _minLeaders = new(Flags.MinLeaders) { Description = "Minimum number of leaders this institution accepts.", DefaultValueFactory = _ => 2 };
    private readonly Option<int> _minKMin = new(Flags.MinK) { Description = "Lowest k-min (minimum parties per sum) this institution accepts.", DefaultValueFactory = _ => 3 };
    private readonly Option<bool> _beginWithMajority = SharedOptions.BeginWithMajority();
    private readonly Option<string> _stay = new("--stay") { HelpName = "TIME", Description = "How long to stay online after the run for peers that have not finished.", DefaultValueFactory = _ => "30s" };
    private readonly Option<KeptCheckpoints> _keepCheckpoints = SharedOptions.KeepCheckpoints();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();
    private readonly Option<IPEndPoint?> _metrics = MetricsOption.Create();
    private readonly Option<bool> _allowLedger = new("--allow-ledger")
    {
        Description = "Allow ledger jobs, in which all institutions see each other's gradients, which are exact without an epsilon.",
    };

    private readonly Option<string[]> _allow = AllowedTasks.Option();
    private readonly Option<int> _minRows = new(Flags.MinRows)
    {
        Description = "Minimum number of rows, over all parties, behind any exact statistic.",
        DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private readonly Option<bool> _httpTrusted = HostWarnings.HttpTrusted();
    private readonly ConfigOption _config = new();
    private readonly OwnData _data = new();

    public NodeOwner Owner { get; } = new();

    public static Command Create() => new InstitutionCommand().Build();

    public Command Build()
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
            _jobPath, _set, _peers, _proxy, _name, _keys, _listen, _port, _httpPort, _folder, _minLeaders, _minKMin, _beginWithMajority, _stay, _keepCheckpoints, _metrics, _json, _level, _exitWithInput, _allowLedger,
            _allow, _minRows, _httpTrusted,
        };
        command.Options.Insert(0, _config);
        _data.AddTo(command);
        Owner.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    public DataSettings DataOf(ParseResult parsed) => _data.Read(parsed);

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var peers = PeersFile.Read(parsed.GetValue(_peers)!.FullName);
        string name = parsed.GetValue(_name)!;
        var (address, port) = PlaceOf(parsed, peers, name);
        var stay = DurationText.TryParse(parsed.GetValue(_stay)!, out var time) ? time : throw new CliException($"--stay {parsed.GetValue(_stay)} is not a time, such as 30s or 10m.");
        SharedLogs.Watch();
        if (LedgerAmong(peers, parsed) is { } ledger)
        {
            ServerCommand.RequireNoReaders(ledger);
            return await RunAsync(ledger, peers, name, (address, port), stay, parsed);
        }

        string folder = parsed.GetValue(_folder)?.FullName ?? _config.Resolve(parsed, Path.Combine("runs", name));
        var values = JobAmong(peers, parsed);
        if (CodeKey.IsSetIn(values.Texts))
        {
            throw new CliException("code is set, but institutions run no job's code. Leave it out, and start the code as a --trainer.");
        }

        ServerCommand.RequireNoReaders(values);
        using var owner = Owner.Read(parsed, parsed.GetValue(_keys)!, _data.Read(parsed));
        var handlers = HandlersFor(values, owner, parsed);
        var job = StoredJob.Make(folder, values, JobFactory.MakeForSites);
        ManagedHeap.Compact();
        string keys = parsed.GetValue(_keys)!.FullName;
        using var key = IdentityKey.Load(Path.Combine(keys, $"{name}.key"));
        using var logging = LoggerFactory.Create(builder => ConsoleLog.At(parsed.GetValue(_level))(builder));
        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        using var datasets = new DatasetCatalog(_data.Read(parsed), owner, [name]);
        await datasets.OpenAsync(isForOneJob: true, logging, stop.Token);
        if (job.Rules.Noise is { Unit: not PrivacyUnit.Owner })
        {
            RequireRowGuarantee(_data.Read(parsed).SourceFor(owner), stop.Token);
        }

        var (rules, record, books) = owner.Open(name);
        var settings = new InstitutionSettings
        {
            Peers = peers, Proxy = parsed.GetValue(_proxy)!, Key = key, Address = address, Port = port, HttpPort = parsed.GetValue(_httpPort), Trainer = datasets.OnlyTrainer(parsed.GetValue(_minRows)), Owner = rules, Record = record,
            Folder = folder, OlderCheckpoints = parsed.GetValue(_keepCheckpoints).Older,
            Subjects = handlers, AllowedByName = parsed.GetValue(_allow)!, Books = books,
            Stays = parsed.GetValue(_json) ? null : CommandContext.Current.Output.WriteLine,
            SealedModels = (owner.ModelsOf(name), path => CommandContext.Current.Error.WriteLine($"Saved the model as {path}")),
            Policy = owner.Applied(new NodePolicy(parsed.GetValue(_minLeaders), parsed.GetValue(_minKMin))),
            IsHttpTrusted = parsed.GetValue(_httpTrusted),
            Farewell = stay, BeginsWithMajority = parsed.GetValue(_beginWithMajority),
        };
        if (settings.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }

        RunPlace.MakePrivate(settings.Folder);
        _data.RequireGiven(parsed);
        JobPaths.Warn(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!);
        DiagnosticSink.Report(ServerExposure.OfFolder(folder));
        DiagnosticSink.Report(settings.BeginsWithMajority ? InstitutionNotes.OfMajorityStart(folder) : null);
        new ConsentNotices(owner, name, parsed.GetValue(_allow)!).AtOwnJob(values, job.Table is not null);
        if (!StoredJob.HasRun(folder))
        {
            JobRecord.Write(folder, values);
        }

        var events = parsed.GetValue(_json) ? new EventLines(CommandContext.Current.Output) : null;
        IInstitutionObserver observer = events is not null
            ? new InstitutionEventLines(events)
            : new InstitutionLines(CommandContext.Current.Output, peers.Members.Length - 1, NodeNames.Of(peers.Roster), trains: job.Definition.HasWeights);
        using var export = new OtlpExport("demofl-institution", name);
        await using var metrics = await MetricsPort.OpenAsync(parsed.GetValue(_metrics), events);
        await using var institution = await Institution.Institution.StartAsync(
            settings, job, observer, ConsoleLog.At(parsed.GetValue(_level)), CommandContext.Current.Clock);
        Announce(institution, events);
        foreach (string note in events is null ? InstitutionNotes.Of(values, job) : [])
        {
            CommandContext.Current.Output.WriteLine(note);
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
    private IReadOnlyDictionary<string, IPartySubject> HandlersFor(JobValues job, DataOwner owner, ParseResult parsed)
    {
        var view = _data.Read(parsed).ViewFor(owner, OwnData.InRange(parsed, _minRows, 1, int.MaxValue));
        view = view with { Owner = view.Owner with { Consents = owner.Policy?.BySite } };
        if (view.HasTrainer)
        {
            string book = owner.TrainerBookOf(parsed.GetValue(_name)!, DataSettings.Unnamed);
            var ofTrainer = view.Owner with { Book = () => book, Tell = line => owner.Notifier?.Say(line) };
            view = view with { Owner = ofTrainer, IsAudited = owner.LevelOf(dataset: null) == DemoFl.Privacy.ProtectionLevel.Audited };
        }

        var handlers = AllowedTasks.Of(owner.Subjects, parsed.GetValue(_allow)!, view.ForOwnJob(job, parsed.GetValue(_name)!));
        return job.Task.ConsentFor(job) is { } task && !owner.Subjects.Concat(parsed.GetValue(_allow)!).Contains(task)
            ? throw new CliException($"The job's task needs this institution's consent. Give --allow {task}, or allow it in the policy.")
            : handlers;
    }

    /// <summary>The job, where it is a ledger; else null, whatever is wrong with it.</summary>
    private JobValues? LedgerAmong(PeerList peers, ParseResult parsed)
    {
        try
        {
            var values = JobFile.Read(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!, new Dictionary<string, string> { ["parties"] = $"{peers.Members.Length}" });
            return values.Task.HasServer ? null : values;
        }
        catch (SettingsException)
        {
            return null;
        }
    }

    private async Task<int> RunAsync(JobValues job, PeerList peers, string name, (IPAddress Address, int Port) place, TimeSpan stay, ParseResult parsed)
    {
        using var owner = Owner.Read(parsed, parsed.GetValue(_keys)!, _data.Read(parsed));
        bool hasData = !new LedgerKeys(job).ComputingNodes.Contains(name);
        string? objection = job.Parties != peers.Members.Length ? $"parties is {job.Parties}, and the peers file has {peers.Members.Length} institutions. Leave it out."
            : job.Garbage + job.Liars > 0 ? "garbage and liars simulate Byzantine parties and work only with demofl run. Remove them."
            : !hasData && _data.IsGiven(parsed) ? $"{name} is in computing-nodes, which have no data. Leave --data and --trainer out."
            : hasData && !parsed.GetValue(_allowLedger) && !owner.AllowsPlain
                ? "layout is ledger, where all institutions see this one's gradients, which are exact without an epsilon; "
                    + "give --allow-ledger to accept that."
            : null;
        if (objection is not null)
        {
            throw new CliException(objection);
        }

        string folder = parsed.GetValue(_folder)?.FullName ?? _config.Resolve(parsed, Path.Combine("runs", name));
        job = StoredJob.ForLedger(folder, job);
        var source = _data.Read(parsed).SourceFor(owner)
            ?? throw new CliException("A ledger learns from --data alone, and --trainer holds the data. Leave --trainer out.");
        var data = hasData ? source.LoadForLedger(job) : LedgerJob.WithoutExamples(job);
        var holders = Institution.Ledgers.LedgerMemberSettings.HoldersOf(peers);
        var wanted = LedgerJob.TermsOf(LedgerRun.WithStep(job, folder), data.Train, holders);
        var terms = EarlierRuns.TermsFor(LedgerRun.LedgerIn(folder), job, wanted);
        var criterion = LedgerJob.StopOf(job, () => job.IsGiven(CommonKeys.Data.Key) ? LedgerJob.Load(job).Test : null);
        if (hasData && !LedgerRun.LedgerIn(folder).Exists)
        {
            RequireStatedPrivacy(job, peers);
        }

        using var key = IdentityKey.Load(Path.Combine(parsed.GetValue(_keys)!.FullName, $"{name}.key"));
        RunPlace.MakePrivate(folder);
        using var stop = new StopSignal(parsed.GetValue(_exitWithInput));
        DiagnosticSink.Report(job.Task.Diagnostics(job));
        AnswerGate? gate = null;
        if (hasData)
        {
            _data.RequireGiven(parsed);
            var (rules, record, _) = owner.Open(name);

            // Without noise nothing is charged, so the disclosure log is not opened.
            var spending = new LedgerKeys(job).Cost is null ? null : source.SpendingOf(0, owner.Budget);
            gate = new AnswerGate(rules, record, spending);
            if (new LedgerKeys(job).Cost is not null)
            {
                RequireRowGuarantee(source, stop.Token);
            }
        }

        return await new LedgerInstitution
        {
            Job = job, Peers = peers, Name = name, Key = key, Data = data, Gate = gate, Place = (place.Address, place.Port, parsed.GetValue(_httpPort)),
            Proxy = parsed.GetValue(_proxy)!, Folder = folder, Farewell = stay, Terms = terms, Stop = criterion,
        }.RunAsync(CommandContext.Current.Output, parsed.GetValue(_json), parsed.GetValue(_level), stop.Token);
    }

    /// <summary>Refuses a new ledger whose gradients would be less private than its job suggests.</summary>
    private static void RequireStatedPrivacy(JobValues job, PeerList peers)
    {
        if (LedgerWarnings.OfExactGradients(job).Any() && peers.Members.Any(peer => !peer.Address.IsLoopback))
        {
            throw new CliException(
                "This ledger has no noise, so institutions on other machines would see exact gradients, which can reveal rows. "
                    + "Set epsilon to add noise, or set it to 0 to accept that."
            );
        }

        if (job.HasSchema && new LedgerKeys(job).Cost is not null)
        {
            JobFactory.RequirePublicBounds(Tables.OpenQuestions.WarningsForModel(job.ReadSchema(job.Schema), hasEpsilon: true));
        }
    }

    /// <summary>Refuses an epsilon per row for persons with several rows, until the owner has approved that.</summary>
    private static void RequireRowGuarantee(DataSource? data, CancellationToken cancellation)
    {
        if (data is not { IsTable: true, Place: { } table } || RowGuarantee.AskFor(data.Spec, data.BookOf(0), cancellation) is not { } ask)
        {
            return;
        }

        // The owner's commands find a table's requests by its log.
        OwnerBook.Open(data.BookOf(0));
        var section = new Section(ConsentPlace.OfDataset(Path.GetFullPath(table), data.BookOf(0)), ask);
        if (Gate.Silent.Decide([section]).Blocking is not null)
        {
            throw new CliException(
                $"An epsilon protects a row, and some persons have several rows in {table}. "
                    + $"Offer one row for each person, or accept that with `demofl approve {ask.Id} --table {table} --state {data.State}`."
            );
        }
    }

    /// <summary>The job with what a federation without a server has by itself.</summary>
    private JobValues JobAmong(PeerList peers, ParseResult parsed)
    {
        int members = peers.Members.Length;
        var values = JobFile.Read(parsed.GetValue(_jobPath)?.FullName, parsed.GetValue(_set)!, new Dictionary<string, string>
        {
            ["layout"] = "rotating", ["parties"] = $"{members}", ["processes"] = $"{members}",
        });
        string? objection = !values.Delivery.ToLeaders ? $"layout is {values.Texts[AggregationKeys.Mode.Key]}, and without a server it is rotating. Leave it out."
            : values.TextOf(QueueKeys.Sites) is not null ? "sites is set, and without a server the peers file names the parties. Leave it out."
            : values.SettleAfter() is not null ? "settle-after is set, and needs a server. Leave it out."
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
    private (IPAddress Address, int Port) PlaceOf(ParseResult parsed, PeerList peers, string name)
    {
        var self = peers.Members.FirstOrDefault(m => m.Name == name)
            ?? throw new CliException($"There is no {name} in {parsed.GetValue(_peers)}. Name this institution by --name as it is there.");
        return IPAddress.TryParse(parsed.GetValue(_listen), out var address)
            ? (address, parsed.GetValue(_port) ?? self.Address.Port)
            : throw new CliException($"--listen {parsed.GetValue(_listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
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

        CommandContext.Current.Output.WriteLine($"Listening on {institution.Address}{(institution.Pages is { } pages ? $", pages on {pages}" : "")}, run {institution.Run}.");
    }
}
