using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Hosting.Simulations;

/// <summary>Opens the data of a simulation's parties as their nodes would: a trainer, a table, or a part of the job's data.</summary>
internal sealed class PartySources(JobValues job, PartyList list, LocalIdentities identities, SimulationOptions options) : IDisposable
{
    private readonly SemaphoreSlim _cores = new(Environment.ProcessorCount);
    private readonly LocalNode _node = identities.NodeOf(0);
    private readonly Dictionary<string, ExternalTrainer> _connected = [];
    private readonly Dictionary<int, LocalDataset> _tables = [];
    private readonly TrainerBatches? _batches = options.TrainerHost is { } host ? new TrainerBatches(host) : null;
    private LocalDataset? _split;

    /// <summary>Opens the party's data. Not thread-safe.</summary>
    public ITrainer TrainerOf(int party, RunId run)
    {
        string name = list.NameOf(party);
        if (list.SourceOf(party) is not { } source)
        {
            var partition = new DataPartition(job.Partition, job.Parties, Index: 0, job.Seed);
            _split ??= Open(job.Data, partition, list);
            return _split.TrainerFor(party, run, _node.MinRows, log: null);
        }

        if (source.Trainer is not { } address)
        {
            _tables[party] = Open(source.Data, new DataPartition(), [name]);
            return _tables[party].TrainerFor(0, run, _node.MinRows, log: null);
        }

        if (source.Data != DataSettings.OwnTrainer)
        {
            return _connected.TryGetValue(address, out var first) ? first.For(name) : _connected[address] = Connect(name, address);
        }

        var own = options.OwnTrainers?[name] ?? _batches?.Of(name) ?? throw new CliException($"{name} has no trainer. Give its address.");
        return new ExternalTrainer(name, TrainerAddress.Of(own), NullLogger<ExternalTrainer>.Instance);
    }

    /// <summary>The handlers of the job's task at an opened party. A trainer does the training.</summary>
    public Dictionary<string, IPartySubject> TasksOf(int party)
    {
        if (_node.Allowed.Count == 0)
        {
            return [];
        }

        var view = _split?.ViewFor(party, _node.MinRows, keepsBook: false) ?? _tables[party].ViewFor(0, _node.MinRows, keepsBook: false);
        return TaskRegistry.HandlersFor(_node.Allowed, view.ForOwnJob(job, list.NameOf(party)) with { IsAudited = identities.IsAudited });
    }

    /// <inheritdoc cref="TrainerBatches.Together"/>
    public Task[] Together(Func<Task[]> call) => _batches is null ? call() : _batches.Together(call);

    public void Dispose()
    {
        _batches?.Dispose();
        foreach (var trainer in _connected.Values)
        {
            trainer.Dispose();
        }

        _cores.Dispose();
    }

    private static ExternalTrainer Connect(string name, string address) =>
        new(name, DatasetCatalog.AddressOf(address), NullLogger<ExternalTrainer>.Instance);

    private LocalDataset Open(string data, DataPartition partition, IReadOnlyList<string> names)
    {
        var source = new DataSource(data, partition, DatasetLimits.None, identities.KeyFolder) { IsAudited = identities.IsAudited };
        return new LocalDataset(source, names, _cores, isForOneJob: true);
    }
}
