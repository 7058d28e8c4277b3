using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>A job's embedded model and its data.</summary>
/// <param name="Model">The model.</param>
/// <param name="Data">The job's own examples; null if only the owners have data.</param>
/// <param name="Table">The tabular task, if the owners share a schema.</param>
internal sealed record JobModel(Model Model, TrainTest? Data, TableTask? Table)
{
    /// <summary>The model's specification as rounds and checkpoints name it.</summary>
    public static string SpecOf(JobValues job)
    {
        if (job.HasSchema)
        {
            return Models.Prepared(job.Model);
        }

        return job.Standardize ? Models.Standardized(job.Model) : job.Model;
    }

    /// <summary>Loads the data and model. Columns stay raw if the federation preprocesses them.</summary>
    /// <exception cref="SettingsException">The data would be standardised twice, or the model is too large.</exception>
    public static JobModel Load(JobValues job)
    {
        var loaded = Build(job);
        ModelSizeLimit.Require(loaded.Model.Layout, job);
        return loaded;
    }

    private static JobModel Build(JobValues job)
    {
        if (job.HasSchema)
        {
            var task = TableKeys.TaskOf(job, job.ReadSchema(job.Schema).ForModels());
            task = job.IsPrivate ? task : task.DrawingByPerson();
            return new JobModel(
                task.Build(SpecOf(job)),
                Datasets.IsTable(job.Data) ? Datasets.Load(job.Data, task, DatasetLimits.None) : null,
                task
            );
        }

        var data = Datasets.Load(job.Data);
        if (job.Standardize)
        {
            data = data is { Train.Unscaled: { } train, Test.Unscaled: { } test }
                ? new TrainTest(train, test)
                : throw new SettingsException(
                    $"standardize is true, and data is {job.Data}, which already scales the columns. Leave scale=standard out."
                );
        }

        return new JobModel(Models.Parse(SpecOf(job), data.Train.Input, data.Train.Classes), data, TableTask.Of(data.Train));
    }
}
