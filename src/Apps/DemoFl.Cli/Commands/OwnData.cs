using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary>What the parties of this process train on: data that it holds, or a trainer of the owner's that holds its own.</summary>
internal sealed class OwnData
{
    private readonly Option<string> _data = new PathOption<string>(Flags.Data, ValuePaths.Data)
    {
        Description = "Training data: a table's path, generated[:...], mnist:DIR or cifar10:DIR.",
    };
    private readonly Option<string> _partition = new(Flags.Partition) { HelpName = "SCHEME", Description = "Scheme for partitioning the data among parties: iid, shards:2, dirichlet:0.5, dirichlet-equal:0.5.", DefaultValueFactory = _ => "iid" };
    private readonly Option<int> _parts = new(Flags.Parts) { Description = "Number of partitions; 1 uses all the data.", DefaultValueFactory = _ => 1 };
    private readonly Option<int> _index = new(Flags.Index) { Description = "Zero-based index of this node's partition. With --count, further parties take the following ones.", DefaultValueFactory = _ => 0 };
    private readonly Option<ulong> _partitionSeed = new(Flags.PartitionSeed) { Description = "Random seed for partitioning.", DefaultValueFactory = _ => 1 };
    private readonly Option<int> _threads = new(Flags.Threads) { Description = "Cores for training, shared by this process's parties. Default: all.", DefaultValueFactory = _ => Environment.ProcessorCount };
    private readonly Option<string?> _trainer = new PathOption<string?>(Flags.Trainer, ValuePaths.Trainer)
    {
        HelpName = "ADDRESS",
        Description = "Address of an external trainer, such as a PyTorch process: http://127.0.0.1:PORT or unix:PATH. The trainer loads its own data.",
    };

    /// <summary>Whether the command line names data or a trainer.</summary>
    public bool IsGiven(ParseResult parsed) => IsExternal(parsed) || parsed.GetResult(_data) is { Implicit: false };

    public Option[] Options => [_data, _trainer, _partition, _parts, _index, _partitionSeed, _threads];

    public void AddTo(Command command)
    {
        foreach (var option in Options)
        {
            command.Options.Add(option);
        }
    }

    /// <summary>Whether a trainer of the owner's holds the data.</summary>
    private bool IsExternal(ParseResult parsed) => parsed.GetValue(_trainer) is not null;

    /// <summary>Refuses to train on synthetic data that nobody has asked for, which could enter a model of real data.</summary>
    /// <exception cref="CliException">Neither --data nor --trainer is given.</exception>
    public void RequireGiven(ParseResult parsed)
    {
        if (!IsGiven(parsed))
        {
            throw new CliException("No data is given. Pass --data FILE or --trainer ADDRESS, or --data generated for synthetic images.");
        }
    }

    /// <param name="parsed">The command line.</param>
    /// <param name="hasNamed">Whether there are named datasets, in which case synthetic data is no default.</param>
    /// <exception cref="CliException">A number is out of range, or the options do not go together.</exception>
    public DataSettings Read(ParseResult parsed, bool hasNamed = false)
    {
        Option[] embedded = hasNamed ? [_data] : [_data, _partition, _parts, _index, _partitionSeed, _threads];
        var given = Array.Find(embedded, o => parsed.GetResult(o) is { Implicit: false });
        var specs = new Dictionary<string, string>();
        if (parsed.GetValue(_trainer) is { } address)
        {
            specs[DataSettings.Unnamed] = given is null
                ? DataSettings.TrainerPrefix + address
                : throw new CliException($"{given.Name} is about data that this node holds, and with --trainer the trainer holds them. Leave it out.");
        }
        else if (!hasNamed || given is not null)
        {
            specs[DataSettings.Unnamed] = parsed.GetValue(_data) ?? "generated";
        }

        var partition = new DataPartition(
            parsed.GetValue(_partition)!, InRange(parsed, _parts, 1, 65_536), parsed.GetValue(_index), parsed.GetValue(_partitionSeed));
        return new DataSettings(specs, partition, InRange(parsed, _threads, 1, 1024));
    }

    public static int InRange(ParseResult parsed, Option<int> option, int low, int high)
    {
        int value = parsed.GetValue(option);
        return value >= low && value <= high ? value : throw new CliException($"{option.Name} is {value}; it must be {low} to {high}.");
    }
}
