using System.CommandLine;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary>What the parties of this process train on: data that it holds, or a trainer of the owner's that holds its own.</summary>
internal sealed class OwnData
{
    private readonly Option<string> _data = new("--data") { Description = "Training data: a table's path, generated[:...], mnist:DIR or cifar10:DIR.", DefaultValueFactory = _ => "generated" };
    private readonly Option<string> _partition = new("--partition") { HelpName = "SCHEME", Description = "Scheme for partitioning the data among parties: iid, shards:2, dirichlet:0.5, dirichlet-equal:0.5.", DefaultValueFactory = _ => "iid" };
    private readonly Option<int> _parts = new("--parts") { Description = "Number of partitions; 1 uses all the data.", DefaultValueFactory = _ => 1 };
    private readonly Option<int> _index = new("--index") { Description = "Zero-based index of this node's partition. With --count, further parties take the following ones.", DefaultValueFactory = _ => 0 };
    private readonly Option<ulong> _partitionSeed = new("--partition-seed") { Description = "Random seed for partitioning.", DefaultValueFactory = _ => 1 };
    private readonly Option<int> _threads = new("--threads") { Description = "Cores for training, shared by this process's parties. Default: all.", DefaultValueFactory = _ => Environment.ProcessorCount };
    private readonly TrainerOption _trainer;

    public OwnData() => _trainer = new TrainerOption(_data, _partition, _parts, _index, _partitionSeed, _threads);

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _data, _trainer.Option, _partition, _parts, _index, _partitionSeed, _threads })
        {
            command.Options.Add(option);
        }
    }

    /// <summary>Whether a trainer of the owner's holds the data.</summary>
    public bool IsExternal(ParseResult parsed) => parsed.GetValue(_trainer.Option) is not null;

    /// <summary>Warns if neither --data nor --trainer is given.</summary>
    public void WarnIfSynthetic(ParseResult parsed)
    {
        if (!IsExternal(parsed) && parsed.GetResult(_data) is not { Implicit: false })
        {
            parsed.InvocationConfiguration.Error.WriteLine(
                "WARNING: no --data given, so this node trains on SYNTHETIC data. Pass --data FILE, or --data generated to confirm.");
        }
    }

    /// <summary>A trainer for each of these parties.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="parties">Their names.</param>
    /// <param name="limits">What of the data may be used.</param>
    /// <param name="budget">What training with differential privacy may tell of them; null where nobody adds it up.</param>
    /// <param name="logging">For an owner's trainer.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="CliException">The data cannot be read or dealt so, or the owner's trainer is not ready.</exception>
    public async Task<Trainers> OpenAsync(
        ParseResult parsed, IReadOnlyList<string> parties, DatasetLimits limits, PrivacyBudget? budget, ILoggerFactory logging, CancellationToken cancellation)
    {
        int threads = InRange(parsed, _threads, 1, 1024);
        if (await _trainer.OpenAsync(parsed, parties, logging, cancellation) is { } external)
        {
            return new Trainers([external], external);
        }

        var turns = new SemaphoreSlim(threads);
        if (Datasets.IsTable(parsed.GetValue(_data)!))
        {
            Datasets.Check(parsed.GetValue(_data)!, limits);
            return new Trainers([.. TablesOf(parsed, parties, limits, budget, turns)], turns);
        }

        var parts = Load();
        Datasets.ReturnMemory();
        return new Trainers([.. parties.Zip(parts, (name, part) => (name, part)).Select((p, i) => new EmbeddedTrainer(p.name, p.part.Train, turns)
        {
            Spending = SpendingOf(parsed, i, budget), Validation = p.part.Test,
        })], turns);

        TrainTest[] Load()
        {
            var (train, test) = Datasets.Load(parsed.GetValue(_data)!, limits);
            return [.. PartsOf(parsed, parties.Count, train).Select((part, i) => new TrainTest(part, HeldOutOf(parsed, i, test)))];
        }
    }

    /// <summary>A column of a party's table, as it is: every so many-th row where the data are dealt into parts.</summary>
    /// <exception cref="NoAnswerException">There is no such column here.</exception>
    public IReadOnlyList<double> ReadColumn(ParseResult parsed, int party, string column, DatasetLimits limits)
    {
        if (IsExternal(parsed))
        {
            throw new NoAnswerException("its trainer holds the data");
        }

        var (parts, part) = (parsed.GetValue(_parts), parsed.GetValue(_index) + party);
        var values = Datasets.LoadColumn(parsed.GetValue(_data)!, column, limits);
        return parts == 1 ? values : [.. values.Where((_, row) => row % parts == part)];
    }

    /// <summary>A party's table as statistics read it: every so many-th row where the data are dealt into parts.</summary>
    /// <exception cref="NoAnswerException">It is none, or is not here.</exception>
    public OwnerTableSource TableOf(ParseResult parsed, int party, DatasetLimits limits) => IsExternal(parsed)
        ? throw new NoAnswerException("its trainer holds the data")
        : Datasets.TableOf(parsed.GetValue(_data)!, limits) with { Parts = parsed.GetValue(_parts), Part = parsed.GetValue(_parts) == 1 ? 0 : parsed.GetValue(_index) + party };

    /// <summary>The first party's examples for a ledger, with the columns and classes of all: by the schema, or by their names in the job's own data.</summary>
    /// <exception cref="CliException">A trainer holds the data, or they do not fit the job.</exception>
    public TrainTest ExamplesOf(ParseResult parsed, JobValues job, DatasetLimits limits)
    {
        if (IsExternal(parsed))
        {
            throw new CliException("A ledger learns from --data alone, and --trainer holds the data. Leave --trainer out.");
        }

        string spec = parsed.GetValue(_data)!;
        if (LedgerJob.TaskOf(job) is { } task)
        {
            return PartOf(parsed, LedgerJob.Prepare(task, Datasets.Load(spec, task, limits)));
        }

        var shape = Datasets.Load(job.Data).Train;
        var set = Datasets.IsTable(spec) && TableTask.Of(shape) is { } table ? Datasets.Load(spec, table, limits) : Datasets.Load(spec, limits);
        return set.Train.Input.Length == shape.Input.Length && set.Train.Classes == shape.Classes
            ? PartOf(parsed, set)
            : throw new CliException($"--data has {set.Train.Input.Length} columns and {set.Train.Classes} classes, and the job's has {shape.Input.Length} and {shape.Classes}. Set schema in the job, or data to a table like those of all institutions.");
    }

    private TrainTest PartOf(ParseResult parsed, TrainTest set) => new(PartsOf(parsed, 1, set.Train)[0], HeldOutOf(parsed, 0, set.Test));

    public static int InRange(ParseResult parsed, Option<int> option, int low, int high)
    {
        int value = parsed.GetValue(option);
        return value >= low && value <= high ? value : throw new CliException($"{option.Name} is {value}; it must be {low} to {high}.");
    }

    /// <summary>Trainers on a table, which is read once for all of them, and when its columns are known.</summary>
    private IEnumerable<ITrainer> TablesOf(ParseResult parsed, IReadOnlyList<string> parties, DatasetLimits limits, PrivacyBudget? budget, SemaphoreSlim turns)
    {
        string spec = parsed.GetValue(_data)!;
        var reading = new Lock();
        ((Hash256?, bool) Table, TrainTest[] Parts)? read = null;
        return parties.Select((name, party) => new TableTrainer(name, job => PartsFor(job)[party], turns) { Spending = SpendingOf(parsed, party, budget) });

        TrainTest[] PartsFor(JobTerms job)
        {
            lock (reading)
            {
                if (read is not { } known || known.Table != (job.Table?.Hash, job.Noise is null))
                {
                    var set = job.Table is { } table
                        ? Datasets.Load(spec, table, limits with { ForPrivacy = job.Noise is not null })
                        : Datasets.Load(spec, limits);
                    read = known = ((job.Table?.Hash, job.Noise is null), [.. PartsOf(parsed, parties.Count, set.Train).Select((part, party) => new TrainTest(part, HeldOutOf(parsed, party, set.Test)))]);
                    Datasets.ReturnMemory();
                }

                return known.Parts;
            }
        }
    }

    /// <summary>Where it is added up what a party's data have told; null for data that nobody owns.</summary>
    public SpendingRule? SpendingOf(ParseResult parsed, int party, PrivacyBudget? budget) =>
        budget is { } cap && Datasets.PlaceOf(parsed.GetValue(_data)!) is { } place
            ? new SpendingRule(OwnerTableSource.BookOf(place, parsed.GetValue(_parts), parsed.GetValue(_index) + party), cap)
            : null;

    /// <summary>What a party judges models by: every so many-th of the rows that are held out.</summary>
    private Dataset HeldOutOf(ParseResult parsed, int party, Dataset test)
    {
        var (parts, part) = (parsed.GetValue(_parts), parsed.GetValue(_index) + party);
        return parts == 1 ? test : test.Subset([.. Enumerable.Range(0, test.Count).Where(row => row % parts == part)]);
    }

    private Dataset[] PartsOf(ParseResult parsed, int count, Dataset train)
    {
        int parts = InRange(parsed, _parts, 1, 65_536);
        int index = parsed.GetValue(_index);
        if (index < 0 || (parts == 1 ? index > 0 : index > parts - count))
        {
            throw new CliException($"--index {index} with --count {count} is out of range: --parts is {parts}.");
        }

        if (parts == 1)
        {
            return [.. Enumerable.Repeat(train, count)];
        }

        int[][] split = Partitioner.Split(train, parsed.GetValue(_partition)!, parts, parsed.GetValue(_partitionSeed));
        return [.. split.Skip(index).Take(count).Select(indices => train.Subset(indices))];
    }

    /// <summary>One for each party, in order; disposing gives back what they share.</summary>
    internal sealed class Trainers(IReadOnlyList<ITrainer> all, IDisposable shared) : IDisposable
    {
        public ITrainer this[int party] => all[party];

        public void Dispose() => shared.Dispose();
    }
}
