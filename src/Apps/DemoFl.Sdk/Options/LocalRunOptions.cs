using DemoFl.Storage;

namespace DemoFl.Sdk;

/// <summary>The options of <see cref="Federation.RunAsync"/> and <see cref="Federation.SimulateAsync"/>.</summary>
public sealed class LocalRunOptions
{
    /// <summary>The folder for the journal, checkpoints and report; null for a temporary one that the call deletes.</summary>
    public string? Folder { get; set; }

    /// <summary>Continues the run in <see cref="Folder"/> after its last committed round.</summary>
    public bool Resume { get; set; }

    /// <summary>Calls the trainers concurrently. By default they take turns.</summary>
    public bool Parallel { get; set; }

    /// <summary>Lets a trainer's failure only drop its party from that round. By default it ends the run.</summary>
    public bool AcceptFailures { get; set; }

    /// <summary>Only in a simulation: the probability that a selected party misses a training round, from 0 to below 1.</summary>
    public double Dropout { get; set; }

    /// <summary>The number of nodes without data, which only lead.</summary>
    public int Spares { get; set; }

    /// <summary>The port of the web console; null for none.</summary>
    public int? HttpPort { get; set; }

    /// <summary>The fewest leaders that a node accepts; 2 by default.</summary>
    public int MinLeaders { get; set; } = 2;

    /// <summary>The lowest <c>k-min</c> that a node accepts; 3 by default.</summary>
    public int MinK { get; set; } = 3;

    /// <summary>Allows jobs without secure aggregation, in which the server sees every update.</summary>
    public bool AllowPlain { get; set; }

    /// <summary>Receives the log; null for none.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The codes of the warnings and notes that are only recorded. An unknown code is an error.</summary>
    public IList<string> IgnoreWarnings { get; set; } = [];

    /// <summary>Makes a call with a warning finish its work, and then throw a <see cref="FederationException"/> with the result.</summary>
    public bool FailOnWarning { get; set; }

    internal static OptionNames Names =>
        new()
        {
            [WarningPolicy.IgnoreFlag] = NameOf(nameof(IgnoreWarnings)),
            [WarningPolicy.FailFlag] = NameOf(nameof(FailOnWarning)),
            ["--folder"] = NameOf(nameof(Folder)),
            ["--resume"] = NameOf(nameof(Resume)),
            ["--dropout"] = NameOf(nameof(Dropout)),
            ["--spares"] = NameOf(nameof(Spares)),
            ["--http-port"] = NameOf(nameof(HttpPort)),
            ["--min-leaders"] = NameOf(nameof(MinLeaders)),
            ["--min-k"] = NameOf(nameof(MinK)),
            ["--allow-plain"] = NameOf(nameof(AllowPlain)),
            ["--data"] = "Party.FromTable",
            ["--trainer"] = "a training function",
            ["--name"] = "Party.Name",
            ["--set"] = "JobOptions",
            ["--party"] = "Party",
        };

    internal LocalRunOptions Copy() => (LocalRunOptions)MemberwiseClone();

    private static string NameOf(string option) => $"{nameof(LocalRunOptions)}.{option}";
}
