using DemoFl.Analytics.Disclosure;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>A dataset that the parties of one process offer. Each party has its index. Thread-safe.</summary>
internal abstract class NodeDataset
{
    /// <summary>Makes a party's trainer for one run. The minimum count and the log apply if it reads a table.</summary>
    public abstract ITrainer TrainerFor(int party, RunId run, int minRows, PreparationLog? log);

    /// <summary>A party's view of the data for one job's queries.</summary>
    public abstract PartyDataset ViewFor(int party, int minRows, bool keepsBook);

    /// <inheritdoc cref="DataSource.SpendingOf"/>
    public abstract SpendingRule? SpendingOf(int party, PrivacyBudget? budget);

    /// <inheritdoc cref="DataSource.LastWrite"/>
    public virtual DateTime? LastWrite() => null;

    /// <summary>The dataset for a job that may read these kept columns.</summary>
    public virtual NodeDataset With(Tables.IKeptColumns kept) => this;

    /// <summary>The table file and a party's disclosure log for it; null if the data is no table.</summary>
    public abstract TableLog? TableLogOf(int party);
}

/// <summary>The paths of a table and of its disclosure log.</summary>
internal sealed record TableLog(string Table, string Book);

/// <summary>Data that the owner's own trainer holds.</summary>
/// <param name="trainers">One for each party; owned by the caller. A job's own code takes their place.</param>
/// <param name="books">The parties' disclosure logs, in the state folder because the data has no path here.</param>
/// <param name="tell">Shows the owner a line.</param>
internal sealed class TrainerDataset(IReadOnlyList<ITrainer> trainers, IReadOnlyList<string> books, Action<string> tell) : NodeDataset
{
    private const string NoTable = "its trainer holds the data";

    /// <summary>Finds the log of the file that a job's code reads; null for a folder, and for an owner's trainer.</summary>
    public Func<TableLog>? FindTableLog { get; init; }

    public static PartyDataset View(int minRows, bool keepsBook) =>
        new(_ => throw new NoAnswerException(NoTable), () => throw new NoAnswerException(NoTable), minRows, keepsBook)
        {
            HasTrainer = true,
        };

    public override ITrainer TrainerFor(int party, RunId run, int minRows, PreparationLog? log) => trainers[party];

    public override PartyDataset ViewFor(int party, int minRows, bool keepsBook) => View(minRows, keepsBook);

    public override TableLog? TableLogOf(int party) => FindTableLog?.Invoke();

    public override SpendingRule? SpendingOf(int party, PrivacyBudget? budget)
    {
        if (budget is not { } cap)
        {
            return null;
        }

        if (OwnerBook.IsNew(books[party]))
        {
            tell(DatasetLog.BeginsEmpty("the trainer's data", books[party]));
        }

        return new SpendingRule(books[party], cap);
    }
}
