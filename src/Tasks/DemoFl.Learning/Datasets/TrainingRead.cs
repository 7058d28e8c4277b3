using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A node's read of its table for a training job, with the checks that need the job.</summary>
/// <param name="Source">The table.</param>
/// <param name="Run">The job's run; null if unknown.</param>
/// <param name="Classes">The number of the model's classes.</param>
/// <param name="Start">The hash of the model that the job starts from; empty if it starts from its seed.</param>
internal sealed record TrainingRead(OwnerTableSource Source, RunId? Run, int Classes, string Start)
{
    private const string ChangedSinceLastRun =
        "The held-out rows have changed since the last run that may have trained the start model, so this site does not evaluate it. "
        + "Train a new model. Another filter draws them anew, and so do changed rows, unless a node keeps the table's disclosure log and "
        + "knows its column of identifiers. Name that column with `demofl data check --person`. A local run keeps no split.";

    private const string ChangedSinceRunBegan =
        "The table's rows, their order or their persons have changed since this run began, so this site no longer evaluates the model, "
        + "which may have been trained on the rows that are now held out. Begin a new run. A query keeps its order only with ORDER BY.";

    /// <summary>Enough to recognise a later export of a table, unless nearly all of its rows have changed.</summary>
    private const int SampleSize = 16;

    /// <summary>In standard deviations. Sites differ, but hardly by this much in every row.</summary>
    private const int FarDistance = 10;

    /// <summary>As in the market. Skewed columns in one unit often have scales that differ tenfold.</summary>
    private const int LargestScaleRatio = 15;

    /// <summary>Fewer rows show no spread.</summary>
    private const int FewestRowsOfScale = 10;

    /// <summary>The server shortens a long refusal, and must not lose its remedy.</summary>
    private const int NamesShown = 3;

    /// <summary>The job's model, as its key names it.</summary>
    public string Model { get; init; } = "";

    /// <summary>Whether the job is differentially private. Its parties evaluate nothing, and no cell may decide what they say.</summary>
    public bool HasEpsilon { get; init; }

    /// <summary>The disclosure log beside which the node stores the table's splits; null if it stores none.</summary>
    public string? SplitsBook => Source is { KeepsBook: true, Parts: 1 } ? Source.Book : null;

    /// <summary>Logs the run's split. Returns true, and tells the owner why, if the model may know the held-out rows or persons.</summary>
    /// <param name="all">All examples.</param>
    /// <param name="split">Their split.</param>
    /// <param name="task">The job's columns; null if they match by position.</param>
    public bool CheckDraws(Dataset all, RowSplit split, TableTask? task)
    {
        bool evaluates = split.Test.Length > 0 && !HasEpsilon;
        bool hasChanged = HasChangedDraws(all, split, task, evaluates);
        if (all.Persons is not { } persons || task is not { DrawsByPerson: false } || !evaluates)
        {
            return hasChanged;
        }

        string remedy = task.IsAgreed ? "Begin a new run." : "Set schema in the job.";
        string text = $"'{persons.Column}' repeats, but this run holds out rows and not persons, so this site does not evaluate. {remedy}";
        TableRead.Warn(Source.Path, TrainingCodes.EvaluationWithheld.Of(persons.Column, text));
        return true;
    }

    /// <exception cref="NoAnswerException">The table numbers its classes by itself, and lacks one.</exception>
    public void CheckClasses(Dataset all)
    {
        if (all.Names is { SortedClasses: > 0 and var own } && own < Classes)
        {
            throw new NoAnswerException(
                $"its table lacks some of the job's {Classes} classes and numbers the rest alphabetically, unlike other sites; "
                    + "set schema in the job, or list all classes after the table's path, as in ,classes=high/low/medium"
            );
        }
    }

    /// <exception cref="NoAnswerException">A column lies far from the job's example table, whose scaling the model depends on.</exception>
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
            throw new NoAnswerException(
                $"its values of {string.Join(", ", names)} all lie over {FarDistance} standard deviations from the mean in the job's "
                    + "table; convert them to that table's unit, or set schema in the job if they are right"
            );
        }

        var scaled = task.Schema.Inputs.Where((_, column) => all.Count >= FewestRowsOfScale && IsInOtherUnit(column));
        names = [.. scaled.Take(NamesShown).Select(index => $"'{task.Schema.Fields[index].Name}'")];
        if (names is not [])
        {
            throw new NoAnswerException(
                $"its values of {string.Join(", ", names)} differ over {LargestScaleRatio}-fold in size and spread from those in the job's "
                    + "table; convert them to that table's unit, or set schema in the job if they are right"
            );
        }

        bool IsInOtherUnit(int column)
        {
            double mean = rows.Average(row => (double)all.FeaturesOf(row)[column]);
            double variance = rows.Average(row => Math.Pow(all.FeaturesOf(row)[column] - mean, 2));
            var own = new Scale(Math.Abs(mean), Math.Sqrt(variance));
            var ofJob = new Scale(Math.Abs(scales.Means[column]), 1.0 / scales.Factors[column]);
            return own.ShowsUnit && ofJob.ShowsUnit && (own.IsMultipleOf(ofJob) || ofJob.IsMultipleOf(own));
        }

        bool IsFar(int row, int column) =>
            Math.Abs(all.FeaturesOf(row)[column] - scales.Means[column]) * scales.Factors[column] > FarDistance;
    }

    private bool HasChangedDraws(Dataset all, RowSplit split, TableTask? task, bool evaluates)
    {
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
            TableRead.Warn(Source.Path, TrainingCodes.EvaluationWithheld.Of(ChangedSinceRunBegan));
            return true;
        }

        if (evaluates && TrainersOfStart(log, own, all).Any(Differs))
        {
            TableRead.Warn(Source.Path, TrainingCodes.EvaluationWithheld.Of(ChangedSinceLastRun));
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

    /// <summary>A column's absolute mean and standard deviation.</summary>
    private readonly record struct Scale(double Mean, double Spread)
    {
        /// <summary>False for a constant, and for a column that is mostly zero or whose spread comes from a few outliers.</summary>
        public bool ShowsUnit => Spread > 0 && Spread <= 2 * Mean;

        private double Size => Mean + Spread;

        public bool IsMultipleOf(Scale other) => Spread > LargestScaleRatio * other.Spread && Size > LargestScaleRatio * other.Size;
    }
}
