using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Trainers;
using DemoFl.Tables;
using DemoFl.Wire.Connections;
using Microsoft.Extensions.Logging;

namespace DemoFl.Sites;

/// <summary>The open datasets of a process, by name. They share the cores for training.</summary>
internal sealed class DatasetCatalog(DataSettings settings, DataOwner owner, IReadOnlyList<string> parties) : IDisposable
{
    /// <summary>Allows for a trainer that starts at the same moment.</summary>
    private static readonly TimeSpan TrainerPatience = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _turns = new(settings.Threads);
    private readonly List<ExternalTrainer> _trainers = [];
    private DisclosureLogWatch? _logWatch;
    private volatile SortedDictionary<string, NodeDataset> _datasets = new(StringComparer.Ordinal);

    /// <summary>The trainers of the parties after the first, as <c>trainer:ADDRESS</c>.</summary>
    public IReadOnlyList<string> OtherTrainers { get; init; } = [];

    /// <summary>The trainers that are objects of this process, by party. They take the place of the addresses.</summary>
    public IReadOnlyDictionary<string, IInProcessTrainer>? OwnTrainers { get; init; }

    /// <summary>Whether a trainer may take any time to load its model and data.</summary>
    public bool AwaitsTrainers { get; init; }

    /// <inheritdoc cref="SiteSettings.Clock"/>
    public TimeProvider? Clock { get; init; }

    /// <summary>The unnamed dataset, or else the first by name.</summary>
    public NodeDataset First => _datasets.Values.First();

    public NodeDataset? Find(string? name) => _datasets.GetValueOrDefault(name ?? DataSettings.Unnamed);

    /// <summary>Validates every dataset and connects to every trainer.</summary>
    /// <exception cref="CliException">A trainer is not ready, or cannot serve these parties.</exception>
    public async Task OpenAsync(bool isForOneJob, ILoggerFactory logging, CancellationToken cancellation)
    {
        foreach (var (name, spec) in settings.Specs)
        {
            if (DataSettings.CodePathOf(spec) is { } path)
            {
                _datasets[name] = OpenForCode(name, path);
                continue;
            }

            if (spec == DataSettings.OwnFunctions)
            {
                _datasets[name] = WithoutTrainer(name, findLog: null);
                continue;
            }

            _datasets[name] = DataSettings.IsTrainer(spec)
                ? await OpenTrainersAsync(name, [spec, .. OtherTrainers], logging, cancellation)
                : new LocalDataset(settings.SourceFor(owner, name)!, parties, _turns, isForOneJob);
        }

        _logWatch = new DisclosureLogWatch(settings, owner, parties);
    }

    /// <summary>Puts a policy in force for the jobs that are opened from now on. Nothing changes if it does not fit the datasets.</summary>
    public void Apply(OwnerPolicy policy)
    {
        DataOwner.RequireFit(policy, settings);
        var datasets = new SortedDictionary<string, NodeDataset>(_datasets, StringComparer.Ordinal);
        foreach (string name in settings.Specs.Keys)
        {
            if (settings.SourceFor(owner, policy, name) is { } source && source != settings.SourceFor(owner, name))
            {
                datasets[name] = new LocalDataset(source, parties, _turns, isForOneJob: false);
            }
        }

        lock (owner.Gate)
        {
            owner.Policy = policy;
            _datasets = datasets;
        }
    }

    /// <summary>The trainer of a process with one party, dataset and job. It carries the privacy budget.</summary>
    public ITrainer OnlyTrainer(int minRows)
    {
        var spending = First.SpendingOf(0, owner.Budget);
        if (First is LocalDataset local)
        {
            var log = spending is null ? null : new PreparationLog(() => spending.Book, minRows);
            return local.TrainerFor(0, default, minRows, log, spending);
        }

        _trainers[0].Spending = spending;
        return _trainers[0];
    }

    public void Dispose()
    {
        _logWatch?.Dispose();
        _trainers.ForEach(trainer => trainer.Dispose());
        _turns.Dispose();
    }

    private TrainerDataset OpenForCode(string name, string path)
    {
        if (!settings.HasInterpreter || parties.Count > 1 || settings.Partition.Parts > 1)
        {
            throw new CliException(
                "Data for a job's code needs `demofl node` with --code-python or --code-rscript, and without --count or --parts."
            );
        }

        if (settings.ServiceAt(path) is not null)
        {
            return settings.InEachRuntime().Any(runtime => ServiceForwarder.Supports(runtime.Code))
                ? WithoutTrainer(name, findLog: null)
                : throw new CliException(
                    $"No runtime can confine a job's code to the service of {path}. Add one that runs on this machine."
                );
        }

        DataSettings.RequireCodeData(path);
        return WithoutTrainer(name, File.Exists(path) ? () => LogBeside(path) : null);
    }

    private TrainerDataset WithoutTrainer(string name, Func<TableLog>? findLog)
    {
        string book = owner.TrainerBookOf(parties[0], name);
        return new TrainerDataset([SpareJobs.Trainer], [book], line => owner.Notifier?.Say(line)) { FindTableLog = findLog };
    }

    /// <summary>The log that studies on the same file use. The node does not read a file that it offers to code.</summary>
    private TableLog LogBeside(string table)
    {
        var use = DatasetUse.Of(table);
        string beside = use.Target + OwnerTableSource.BookSuffix(parts: 1, part: 0);
        string book = new DisclosureLogPlace(beside, owner.State).Prepare();
        new DatasetIndex(owner.State).Add(use.Path, beside);
        return new TableLog(table, book);
    }

    private async Task<TrainerDataset> OpenTrainersAsync(
        string name,
        string[] specs,
        ILoggerFactory logging,
        CancellationToken cancellation
    )
    {
        if (parties.Count != specs.Length)
        {
            throw new CliException($"--trainer trains one party, and --count is {parties.Count}. Start a node for each trainer.");
        }

        // Parties at one address share a connection: a thousand would exceed the usual limit on open files.
        var connected = new Dictionary<string, ExternalTrainer>();
        var trainers = new List<ExternalTrainer>();
        foreach (var (party, spec) in parties.Zip(specs))
        {
            trainers.Add(
                OwnTrainers is null && connected.TryGetValue(spec, out var first)
                    ? first.For(party)
                    : connected[spec] = await ConnectAsync(party, spec, logging, cancellation)
            );
            trainers[^1].Trained = new TrainedRuns(owner.TrainedRunsOf(party));
        }

        return new TrainerDataset(trainers, [.. parties.Select(party => owner.TrainerBookOf(party, name))], line =>
            owner.Notifier?.Say(line)
        );
    }

    private async Task<ExternalTrainer> ConnectAsync(string party, string spec, ILoggerFactory logging, CancellationToken cancellation)
    {
        var address = OwnTrainers is { } own ? TrainerAddress.Of(own[party]) : AddressOf(spec[DataSettings.TrainerPrefix.Length..]);
        _trainers.Add(new ExternalTrainer(party, address, logging.CreateLogger<ExternalTrainer>(), Clock));
        try
        {
            await _trainers[^1].RequireReadyAsync(TrainerPatience, cancellation);
            return _trainers[^1];
        }
        catch (TrainerException) when (AwaitsTrainers)
        {
            string text = $"Waiting for the trainer at {address}. If it is already running, correct --trainer.";
            var waiting = NodeCodes.TrainerAwaited.Of(spec, text);
            DiagnosticSink.Report(waiting);
            await _trainers[^1].RequireReadyAsync(TimeSpan.MaxValue, cancellation);
            DiagnosticSink.Current?.Withdraw(waiting);
            return _trainers[^1];
        }
        catch (TrainerException e)
        {
            throw new CliException(e.Message, ExitCode.Unreachable, e);
        }
    }

    /// <exception cref="CliException">The text is no trainer's address.</exception>
    public static TrainerAddress AddressOf(string text)
    {
        try
        {
            return TrainerAddress.Parse(text.Split(':', 2) is ["unix", var path] ? $"unix:{HomePath.Locate(path)}" : text);
        }
        catch (FormatException e)
        {
            throw new CliException($"--trainer {e.Message}", ExitCode.Usage, e);
        }
    }
}
