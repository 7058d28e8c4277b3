using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Jobs;

/// <summary>Derives a ledger's task, data and terms from job settings.</summary>
internal static class LedgerJob
{
    /// <summary>The tabular task; null without a schema.</summary>
    /// <exception cref="SettingsException">A ledger does not support the task.</exception>
    /// <exception cref="InvalidDataException">The schema is invalid.</exception>
    public static TableTask? TaskOf(JobValues job)
    {
        if (!job.HasSchema)
        {
            return null;
        }

        var task = new TableTask(job.ReadSchema(job.Schema).ForModels());
        string? objection = task.Objective.IsRegression
            ? $"'{task.Target.Name}' is numeric, but a ledger supports only classification; set another layout"
            : PublicBounds.Objection(task);
        return objection is null ? task : throw new SettingsException($"layout is ledger, and {objection}.");
    }

    /// <summary>Loads the job's own data, preprocessed like every party's: by the schema's public bounds, if there is a schema.</summary>
    /// <exception cref="FormatException">There is no such data set, or a ledger cannot learn from it.</exception>
    /// <exception cref="InvalidDataException">The dataset is malformed.</exception>
    public static TrainTest Load(JobValues job)
    {
        if (TaskOf(job) is not { } task)
        {
            return Datasets.Load(job.Data);
        }

        return Datasets.IsTable(job.Data)
            ? Prepare(job, task, Datasets.Load(job.Data, task, DatasetLimits.None))
            : throw new SettingsException(
                $"schema is set, and data is {job.Data}, which is not a table. Set data to the path of a table, or let each owner start a node with a file of its own."
            );
    }

    /// <summary>Preprocesses a dataset by the schema's public bounds. Without noise, wide bounds need no warning.</summary>
    internal static TrainTest Prepare(JobValues job, TableTask task, TrainTest rows)
    {
        bool hasNoise = new LedgerKeys(job).Cost is not null;
        PublicBounds.WarnOfLooseBounds("the ledger's data", task, rows.Train, checksSpan: hasNoise);
        return new(PublicBounds.Prepared(task, rows.Train), PublicBounds.Prepared(task, rows.Test));
    }

    /// <summary>The ledger terms that all parties must share.</summary>
    /// <param name="job">The job's settings.</param>
    /// <param name="examples">Any examples; only their shape is used.</param>
    /// <param name="holders">The ledger's parties.</param>
    /// <exception cref="SettingsException">The model is too large, or a computing node is not among the parties.</exception>
    public static LedgerTerms TermsOf(JobValues job, Dataset examples, ImmutableArray<LedgerHolder> holders)
    {
        var keys = new LedgerKeys(job);
        string[] computing = keys.ComputingNodes;
        if (computing.Except(holders.Select(h => h.Name)).Any())
        {
            string given = job.Texts[LedgerKeys.Computing.Key];
            throw new SettingsException($"computing-nodes is {given}, but must name institutions. Use names from the peers file.");
        }

        var task = TaskOf(job);
        var terms = new LedgerTerms
        {
            Holders = holders,
            Columns = examples.Input.Length,
            Classes = examples.Classes,
            Table = task?.Hash,
            BoundedColumns = task is null ? [] : [.. PublicBounds.ScaledFeatures(task)],
            Clip = job.ExampleClip,
            LearningRate = job.LearningRate,
            Epsilon = job.RoundEpsilon,
            Rule = job.Rule.OfVectors,
            Writers = job.Writers,
            HasPseudonyms = job.Pseudonyms,
            Hidden = job.IsLedger ? keys.Hidden ?? [] : [],
            Seed = job.Seed,
            Batch = keys.Batch,
            Schedule = keys.Schedule,
            ComputingNodes = [.. holders.Index().Where(h => computing.Contains(h.Item.Name)).Select(h => h.Index)],
            MinGradients = keys.MinGradients,
            Reward = keys.Reward,
            RateSchedule = keys.RateSchedule,
            L2Penalty = keys.L2Penalty,
        };
        if (terms.Parameters > LedgerTerms.MaxLength)
        {
            throw new SettingsException(
                $"The model has {terms.Parameters} parameters, and a ledger takes {LedgerTerms.MaxLength} at most. Choose a smaller one."
            );
        }

        // Extended terms also bind the columns and scales of a table without a schema.
        return terms is { IsExtended: true, Table: null } ? terms with { Table = TableTask.Of(examples)?.Hash } : terms;
    }

    /// <summary>The job's stop criterion, or null.</summary>
    /// <param name="job">The job's settings.</param>
    /// <param name="validation">Loads the held-out examples of the job's data; null if it names none.</param>
    /// <exception cref="SettingsException">There are no such examples.</exception>
    internal static StopCriterion? StopOf(JobValues job, Func<Dataset?> validation)
    {
        if (job is { StopAccuracy: 0, StopLoss: 0 })
        {
            return null;
        }

        if (validation() is { Count: > 0 } examples)
        {
            return new StopCriterion(examples, job.StopAccuracy, job.StopLoss) { HasImputed = job.HasSchema };
        }

        throw new SettingsException(
            "stop-accuracy and stop-loss need held-out examples that every party has. Set data to a shared table with a test split."
        );
    }

    /// <summary>The data of a computing node: no examples, with the columns of the job's schema or data.</summary>
    internal static TrainTest WithoutExamples(JobValues job)
    {
        if (TaskOf(job) is { } task)
        {
            var ofSchema = new Dataset(task.Input, task.Objective.Outputs, [], []);
            return new TrainTest(ofSchema, ofSchema);
        }

        var none = Load(job).Train.Subset([]);
        return new TrainTest(none, none);
    }
}
