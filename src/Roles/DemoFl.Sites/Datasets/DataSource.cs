using System.Text;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>Reads data that a node holds itself. Every call reads afresh.</summary>
/// <param name="Spec">The value of <c>--data</c>.</param>
/// <param name="Partition">Its division among parties.</param>
/// <param name="Limits">The columns and the share that the owner allows.</param>
/// <param name="State">The node's state folder.</param>
internal sealed record DataSource(string Spec, DataPartition Partition, DatasetLimits Limits, string State)
{
    /// <summary>Whether the owner accepts level audited for this dataset.</summary>
    public bool IsAudited { get; init; }

    /// <summary>Tells the owner of new requests; null for nobody.</summary>
    public RequestNotifier? Notifier { get; init; }

    /// <summary>Makes the disclosure log follow the data; null if the node keeps no log.</summary>
    public DatasetLog? Log { get; init; }

    /// <summary>The names of this process's parties; without them, the data names a party's draw log.</summary>
    public IReadOnlyList<string> Parties { get; init; } = [];

    /// <summary>The kept columns of the job that reads.</summary>
    public Tables.IKeptColumns Kept { get; init; } = Tables.NoKeptColumns.Instance;

    public bool IsTable => Datasets.IsTable(Spec);

    /// <summary>The file or folder; null for synthetic data.</summary>
    public string? Place => Datasets.PlaceOf(Spec);

    /// <summary>The examples of each party, with the job's columns if it names any.</summary>
    public TrainTest[] Load(int parties, JobTerms? job, bool keepsBook = false)
    {
        var limits = IsTable && job is not null ? Limits with { Job = ReadFor(job, keepsBook), Kept = Kept } : Limits;
        var parts = Split();
        ManagedHeap.Compact();
        return parts;

        TrainTest[] Split() =>
            Partition.Split(
                IsTable && job?.Table is { } table
                    ? Datasets.Load(Spec, table, limits with { ForPrivacy = job.Noise is not null })
                    : Datasets.Load(Spec, limits),
                parties
            );
    }

    /// <summary>The first party's examples for a ledger, with the columns and classes of the job's schema or data.</summary>
    /// <exception cref="CliException">They do not fit the job.</exception>
    public TrainTest LoadForLedger(JobValues job)
    {
        if (LedgerJob.TaskOf(job) is { } task)
        {
            return Partition.Split(LedgerJob.Prepare(job, task, Datasets.Load(Spec, task, Limits)), 1)[0];
        }

        var shape = Datasets.Load(job.Data).Train;
        var set = IsTable && TableTask.Of(shape) is { } table ? Datasets.Load(Spec, table, Limits) : Datasets.Load(Spec, Limits);
        return set.Train.Input.Length == shape.Input.Length && set.Train.Classes == shape.Classes
            ? Partition.Split(set, 1)[0]
            : throw new CliException(
                $"--data has {set.Train.Input.Length} columns and {set.Train.Classes} classes, and the job's has {shape.Input.Length} "
                    + $"and {shape.Classes}. Set schema in the job, or data to a table like those of all institutions."
            );
    }

    /// <exception cref="NoAnswerException">There is no such column.</exception>
    public double[] ReadColumn(int party, string column) => Partition.RowsOf(party, Datasets.LoadColumn(Spec, column, Limits));

    /// <exception cref="NoAnswerException">The data is no table.</exception>
    public OwnerTableSource TableOf(int party) =>
        Datasets.TableOf(Spec, Limits with { Kept = Kept }) with
        {
            Parts = Partition.Parts,
            Part = Partition.PartOf(party),
            FindBook = () => BookOf(party),
            IsAudited = IsAudited,
            Draws = DrawsOf(party),
            Gate = Notifier?.GateOfNode ?? Gate.Silent,
            Tell = line => Notifier?.Say(line),
        };

    /// <summary>A party's privacy budget; null for synthetic data, or without a cap.</summary>
    public SpendingRule? SpendingOf(int party, PrivacyBudget? budget) =>
        budget is { } cap && Place is not null ? new SpendingRule(BookOf(party), cap) : null;

    /// <summary>The time of the last write, through symbolic links; null if there is no such file.</summary>
    public DateTime? LastWrite()
    {
        try
        {
            return Place is { } place ? File.GetLastWriteTimeUtc(Links.TargetOf(place)) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private TrainingRead ReadFor(JobTerms job, bool keepsBook)
    {
        var table = (this with { Limits = Limits with { TrainingShare = 1 } }).TableOf(0);
        bool usesBook = keepsBook && job.Table is { IsAgreed: true };
        return new TrainingRead(table with { KeepsBook = usesBook }, job.Run, job.Classes, job.StartSha256)
        {
            Model = job.Model,
            HasEpsilon = job.Noise is not null,
        };
    }

    /// <summary>The place of a party's disclosure log; null while the data is missing.</summary>
    public DisclosureLogPlace? LogPlaceOf(int party)
    {
        string suffix = OwnerTableSource.BookSuffix(Partition.Parts, Partition.PartOf(party));
        return Path.Exists(Place) ? new DisclosureLogPlace(DatasetUse.Of(Place).Target + suffix, State) : null;
    }

    /// <summary>A party's log of its draws. Training splits the table once for all parties, and logs that with the first.</summary>
    public DrawLog DrawsOf(int party)
    {
        string name = Parties.Count > 0 ? Parties[party] : $"{Hash256.Of(Encoding.UTF8.GetBytes($"{Spec} {Partition.PartOf(party)}"))}";
        return new DrawLog(Path.Combine(State, name + DrawLog.Extension));
    }

    /// <summary>The path of a party's disclosure log. The data must have a <see cref="Place"/>.</summary>
    public string BookOf(int party)
    {
        var log = Log ?? new DatasetLog(Place!, State, open: null);
        return log.Prepare(Partition.Parts, Partition.PartOf(party));
    }
}
