using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A node's read of its table for a training job, with the warnings that only its owner gets.</summary>
/// <param name="Source">The table.</param>
/// <param name="Run">The job's run; null if unknown.</param>
/// <param name="Classes">The number of the model's classes.</param>
/// <param name="HasStart">Whether the job starts from a model file.</param>
internal sealed record TrainingRead(OwnerTableSource Source, RunId? Run, int Classes, bool HasStart)
{
    private const string ChangedSinceLastRun =
        "The table's rows, their order or their persons have changed since the last run, and so have the held-out rows. If the start "
        + "model was trained on this table, this run's metrics are too good. A query keeps its order only with ORDER BY.";

    /// <summary>In standard deviations. Sites differ, but hardly by this much in every row.</summary>
    private const int FarDistance = 10;

    private const int NamesShown = 20;

    /// <summary>The job's model, as its key names it.</summary>
    public string Model { get; init; } = "";

    /// <summary>Warns if the model may have seen the held-out rows or their persons.</summary>
    /// <param name="all">All examples.</param>
    /// <param name="heldOut">The indices of those that are held out.</param>
    /// <param name="task">The job's columns; null if they match by position.</param>
    public void CheckDraws(Dataset all, int[] heldOut, TableTask? task)
    {
        if (all.Persons is { } persons && task is { DrawsByPerson: false } && heldOut.Length > 0)
        {
            string remedy = task.IsAgreed ? "Begin a new run, on a server of this release." : "Set schema in the job.";
            TableRead.Warn(Source.Path, DrawLog.IgnoresPersons(persons.Column, remedy));
        }

        if (Source.Draws is not { } log || Run is not { } run || heldOut.Length == 0)
        {
            return;
        }

        string key = $"{task?.Hash} {Path.GetFullPath(Source.Path)}";
        var begun = log.Find(run);
        var earlier = begun ?? (HasStart ? log.Latest(key) : null);
        if (earlier is not null && earlier.Digest != DigestOf(all, heldOut.Where(row => row < earlier.Rows)))
        {
            TableRead.Warn(Source.Path, begun is null ? TrainingCodes.HeldOutRowsChanged.Of(ChangedSinceLastRun) : DrawLog.Changed);
        }

        if (begun is null)
        {
            bool isByPerson = all.Persons is not null && task is { DrawsByPerson: true };
            log.Add(new RunDraws($"{run}", key, all.Count, DigestOf(all, heldOut), isByPerson));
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

    private static ulong DigestOf(Dataset all, IEnumerable<int> rows)
    {
        ulong digest = 0;
        foreach (int row in rows)
        {
            ulong hash = Mixing.Of(OwnerTable.HashOf(all.TargetOf(row), levels: null));
            foreach (float value in all.FeaturesOf(row))
            {
                hash = Mixing.Of(hash ^ OwnerTable.HashOf(value, levels: null));
            }

            digest += hash;
        }

        return digest;
    }
}
