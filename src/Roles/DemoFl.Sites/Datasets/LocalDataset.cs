using System.Collections.Concurrent;
using DemoFl.Analytics.Disclosure;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>A table, a set of images or synthetic data. It is read once per job for all parties of the process.</summary>
internal sealed class LocalDataset : NodeDataset
{
    private readonly Lock _gate = new();
    private readonly DataSource _source;
    private readonly IReadOnlyList<string> _parties;
    private readonly SemaphoreSlim _turns;
    private readonly TrainTest[]? _loaded;

    /// <summary>Weak, so that the rows are freed when the last party has ended the job.</summary>
    private readonly WeakReference<JobVersion?> _latest = new(null);

    private readonly Lock _hashing = new();

    /// <summary>The rows that were hashed last, with their run, their version and the parties that have had them.</summary>
    private (TrainingRows Rows, (RunId?, DateTime?) Key, HashSet<int> Readers)? _hashed;

    /// <summary>Validates the data, so that a wrong path fails at the start.</summary>
    /// <param name="source">The data.</param>
    /// <param name="parties">The parties' names.</param>
    /// <param name="turns">The cores for training.</param>
    /// <param name="isForOneJob">Whether images that were read now may be used for the job.</param>
    public LocalDataset(DataSource source, IReadOnlyList<string> parties, SemaphoreSlim turns, bool isForOneJob)
    {
        _source = source with { Parties = parties };
        _parties = parties;
        _turns = turns;
        Datasets.Check(source.Spec, source.Limits);
        if (source.IsTable && Datasets.MappingPathOf(source.Spec) is null && source.LogPlaceOf(0) is { } place)
        {
            // The check of a read-only table is recorded in the state folder.
            var (path, options) = Datasets.TableOf(source.Spec);
            CheckedMapping.RequireNone(path, options, place.InState);
        }

        var loaded = source.IsTable ? null : source.Load(parties.Count, job: null);
        source.Partition.Require(parties.Count);
        _loaded = isForOneJob || source.Place is null ? loaded : null;
    }

    private LocalDataset(LocalDataset table, Tables.IKeptColumns kept)
    {
        _source = table._source with { Kept = kept };
        _parties = table._parties;
        _turns = table._turns;
    }

    public static PartyDataset View(DataSource source, int party, int minRows, bool keepsBook)
    {
        var columns = new ConcurrentDictionary<string, double[]>();
        return new PartyDataset(Column, () => source.TableOf(party), minRows, keepsBook);

        double[] Column(string name) => columns.GetOrAdd(name, unread => source.ReadColumn(party, unread));
    }

    public override ITrainer TrainerFor(int party, RunId run, int minRows, PreparationLog? log) =>
        TrainerFor(party, run, minRows, log, spending: null);

    /// <summary>Makes a trainer that carries its own privacy budget.</summary>
    public ITrainer TrainerFor(int party, RunId run, int minRows, PreparationLog? log, SpendingRule? spending)
    {
        if (_loaded is not null)
        {
            return new EmbeddedTrainer(_parties[party], _loaded[party].Train, _turns)
            {
                Validation = _loaded[party].Test,
                Spending = spending,
            };
        }

        lock (_gate)
        {
            // A party that asks twice for one run has discarded its version.
            if (!_latest.TryGetTarget(out var version) || version.Run != run || !version.Readers.Add(party))
            {
                _latest.SetTarget(version = new JobVersion(run, _source, _parties.Count) { Readers = { party } });
            }

            return new TableTrainer(_parties[party], job => version.PartsFor(job, keepsBook: log is not null)[party], _turns)
            {
                Spending = spending,
                MinRows = minRows,
                Log = log,
                Draws = party == 0 ? _source.DrawsOf(party) : null,
                Source = _source.IsTable
                    ? () => (_source with { Limits = _source.Limits with { TrainingShare = 1 } }).TableOf(party)
                    : null,
            };
        }
    }

    public override PartyDataset ViewFor(int party, int minRows, bool keepsBook) => View(_source, party, minRows, keepsBook);

    public override SpendingRule? SpendingOf(int party, PrivacyBudget? budget) => _source.SpendingOf(party, budget);

    public override TableLog? TableLogOf(int party) =>
        _source is { IsTable: true, Place: { } table } ? new TableLog(table, _source.BookOf(party)) : null;

    public override NodeDataset With(Tables.IKeptColumns kept) =>
        _source.IsTable && kept != _source.Kept ? new LocalDataset(this, kept) : this;

    public override DateTime? LastWrite() => _source.LastWrite();

    public bool IsTable => _source.IsTable;

    /// <summary>Whether the data is a file or a folder that can be read twice, unlike a pipe or synthetic data.</summary>
    public bool IsStored => _source.Place is { } place && (Directory.Exists(place) || HasContent(place));

    private static bool HasContent(string file) => new FileInfo(file) is { Exists: true, Length: > 0 };

    /// <summary>Hashes the present rows of all parties together, in a job's columns if the node knows them.</summary>
    public TrainingRows ReadRows(int party, JobTerms job, CancellationToken cancellation)
    {
        using var scope = _hashing.EnterScope();
        var key = (job.Run, LastWrite());

        // A party that asks twice may be looking for a change that the time of the last write does not show, as in a database.
        if (_hashed is not { } last || last.Key != key || !last.Readers.Add(party))
        {
            _hashed = (Read(), key, [party]);
        }

        return _hashed.Value.Rows;

        TrainingRows Read()
        {
            if (Datasets.ReaderOf(_source.Spec) is not { } open)
            {
                var parts = _loaded ?? _source.Load(_parties.Count, job: null);
                return TrainingRows.OfExamples(parts.Select(part => part.Train), cancellation);
            }

            var whole = _source with { Limits = _source.Limits with { TrainingShare = 1 } };
            return job is { Table.IsAgreed: true, Noise: null, CodeSha256: "" }
                ? TrainingRows.OfTask(whole.TableOf(party), job.Table, cancellation)
                : TrainingRows.OfCells(open, cancellation);
        }
    }

    /// <inheritdoc cref="DatasetLog.Twins"/>
    public List<(string Table, string Log)> TwinsOf(int party) =>
        _source.Log?.Twins(_source.Partition.Parts, _source.Partition.PartOf(party)) ?? [];

    private sealed class JobVersion(RunId run, DataSource source, int parties)
    {
        private readonly Lock _reading = new();
        private (Hash256? Table, bool IsExact) _key;
        private TrainTest[]? _parts;

        public RunId Run => run;

        public HashSet<int> Readers { get; } = [];

        public TrainTest[] PartsFor(JobTerms job, bool keepsBook)
        {
            lock (_reading)
            {
                var key = (job.Table?.Hash, job.Noise is null);
                if (_parts is null || _key != key)
                {
                    _parts = source.Load(parties, job, keepsBook);
                    _key = key;
                }

                return _parts;
            }
        }
    }
}
