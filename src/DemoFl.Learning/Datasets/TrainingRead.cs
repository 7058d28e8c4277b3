using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A node's read of its table for a training job, with the warnings that only its owner gets.</summary>
/// <param name="Source">The table.</param>
/// <param name="Run">The job's run; null if unknown.</param>
/// <param name="Classes">The number of the model's classes.</param>
/// <param name="Start">The hash of the model that the job starts from; empty if it starts from its seed.</param>
internal sealed record TrainingRead(OwnerTableSource Source, RunId? Run, int Classes, string Start)
{
    private const string ChangedSinceLastRun =
        "The held-out rows have changed since the last run that may have trained the start model, so this run's metrics can be too good. "
        + "Train a new model. Another filter draws them anew, and so do changed rows, unless a node keeps the table's disclosure log and "
        + "knows its column of identifiers. Name that column with `demofl data check --person`. A local run keeps no split.";

    /// <summary>Enough to recognise a later export of a table, unless nearly all of its rows have changed.</summary>
    private const int SampleSize = 16;

    /// <summary>In standard deviations. Sites differ, but hardly by this much in every row.</summary>
    private const int FarDistance = 10;

    private const int NamesShown = 20;

    /// <summary>The job's model, as its key names it.</summary>
    public string Model { get; init; } = "";

    /// <summary>Whether the job is differentially private. Its parties evaluate nothing, and no cell may decide what they say.</summary>
    public bool HasEpsilon { get; init; }

    /// <summary>The disclosure log beside which the node stores the table's splits; null if it stores none.</summary>
    public string? SplitsBook => Source is { KeepsBook: true, Parts: 1 } ? Source.Book : null;

    /// <summary>Logs the run's split. Warns and returns true if the model may have been trained on the held-out rows.</summary>
    /// <param name="all">All examples.</param>
    /// <param name="split">Their split.</param>
    /// <param name="task">The job's columns; null if they match by position.</param>
    public bool CheckDraws(Dataset all, RowSplit split, TableTask? task)
    {
        bool evaluates = split.Test.Length > 0 && !HasEpsilon;
        if (all.Persons is { } persons && task is { DrawsByPerson: false } && evaluates)
        {
            string remedy = task.IsAgreed ? "Begin a new run, on a server of this release." : "Set schema in the job.";
            TableRead.Warn(Source.Path, DrawLog.IgnoresPersons(persons.Column, remedy));
        }

        if (Source.Draws is not { } log || Run is not { } run)
        {
            return false;
        }

        var own = Describe(run, all, split, task);
        var begun = log.Find(run);
        bool hasChanged = begun is not null && Differs(begun);
        if (begun is null || hasChanged)
        {
            log.Add((begun ?? own) with { HasChanged = hasChanged });
        }

        if (evaluates && hasChanged)
        {
            TableRead.Warn(Source.Path, DrawLog.Changed);
            return true;
        }

        if (evaluates && TrainersOfStart(log, own, all).Any(Differs))
        {
            TableRead.Warn(Source.Path, TrainingCodes.HeldOutRowsChanged.Of(ChangedSinceLastRun));
            return true;
        }

        return false;

        bool Differs(RunDraws earlier)
        {
            // The analyst chooses these, and must not learn from the warning whether two choices select the same rows here.
            bool selectsOtherwise = earlier.Target is not null && (earlier.Target, earlier.Filter) != (own.Target, own.Filter);
            if (earlier.HasChanged || selectsOtherwise)
            {
                return true;
            }

            // Appended rows are new to the earlier run, so they may be held out too.
            var notAppended = split.Test.Where(row => row < earlier.Rows);
            return earlier.Digest != own.Digest && earlier.Digest != DigestOf(all, notAppended);
        }
    }

    /// <summary>Warns if this table numbers its classes by itself, and lacks one.</summary>
    public void CheckClasses(Dataset all)
    {
        if (all.Names is { SortedClasses: > 0 and var own } && own < Classes)
        {
            TableRead.Warn(
                Source.Path,
                TrainingCodes.ClassNumbersAmbiguous.Of(
                    $"The table has {own} of the job's {Classes} classes and numbers them alphabetically, so its labels may mean other "
                        + "classes than at other sites. List all classes in the job's order after its path, "
                        + "as in ,classes=high/low/medium."
                )
            );
        }
    }

    /// <summary>Warns of a column that lies far from the job's example table, if the model depends on that table's scaling.</summary>
    public void CheckUnits(Dataset all, TableTask task)
    {
        if (task.Scales is not { } scales || all.Count == 0 || Models.IsStandardized(Model))
        {
            return;
        }

        var rows = Enumerable.Range(0, all.Count);
        var far = task.Schema.Inputs.Where((_, column) => rows.All(row => IsFar(row, column)));
        string[] names = [.. far.Take(NamesShown).Select(index => $"'{task.Schema.Fields[index].Name}'")];
        if (names is not [])
        {
            TableRead.Warn(
                Source.Path,
                TrainingCodes.FeatureUnitsDiffer.Of(
                    $"Every value of {string.Join(", ", names)} lies over {FarDistance} standard deviations from its column's mean "
                        + "in the job's table. Check the units; if they are right, ask for a job with a schema."
                )
            );
        }

        bool IsFar(int row, int column) =>
            Math.Abs(all.FeaturesOf(row)[column] - scales.Means[column]) * scales.Factors[column] > FarDistance;
    }

    private static ulong DigestOf(Dataset all, IEnumerable<int> rows) => RowSplit.DigestOf(RowSplit.HashesOf(all, rows));

    private RunDraws Describe(RunId run, Dataset all, RowSplit split, TableTask? task)
    {
        string learned = $"{task?.Hash} {Path.GetFullPath(Source.Path)}";
        ulong digest = split.StoredDigest ?? DigestOf(all, split.Test);
        bool isByPerson = all.Persons is not null && task is { DrawsByPerson: true };
        byte[] key = KeyedHashes.NewKey();
        ulong[] sampled = RowSplit.HashesOf(all, split.Train.Take(SampleSize));
        return new RunDraws($"{run}", learned, all.Count, digest, isByPerson)
        {
            Start = Start,
            Target = task?.Target.Name ?? "",
            Filter = task?.FilterText,
            Sample = new SampledRows(key, KeyedHashes.Of(key, sampled)),
        };
    }

    /// <summary>The earlier runs that may have trained the start model on this table, under its present name or another.</summary>
    private IEnumerable<RunDraws> TrainersOfStart(DrawLog log, RunDraws own, Dataset all)
    {
        string file = $" {Path.GetFullPath(Source.Path)}";
        var values = new Lazy<ulong[]>(() => RowSplit.HashesOf(all));
        var (known, possible) = log.LineageOf(Start);
        var ofSameTarget = possible.Where(run => run.Task == own.Task || run.Target == own.Target);
        return known.Concat(ofSameTarget).Where(run => run.Task.EndsWith(file, StringComparison.Ordinal) || SharesRows(run));

        bool SharesRows(RunDraws run)
        {
            if (run.Sample is not { Key.Length: KeyedHashes.KeyBytes, Hashes: not null } sample)
            {
                return false;
            }

            return KeyedHashes.Of(sample.Key, values.Value).Any(sample.Hashes.Contains);
        }
    }
}
