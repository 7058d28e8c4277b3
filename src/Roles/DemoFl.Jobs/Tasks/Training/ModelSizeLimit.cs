using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Wire;

namespace DemoFl.Jobs;

/// <summary>Refuses a model that the job's rounds cannot carry, before its parameters are allocated.</summary>
internal static class ModelSizeLimit
{
    /// <exception cref="SettingsException">The model is too large.</exception>
    public static void Require(ParameterLayout model, JobValues job)
    {
        // Private rounds and table preparation send the model as a task's content.
        var (limit, kind) =
            !job.IsLedger && (job.IsPrivate || job.PreparesTable)
                ? (WireLimits.MaxContentBytes / sizeof(float), "with an epsilon or a schema")
                : (RoundSpec.MaxDimension, "for any job");
        if (model.Length > limit)
        {
            throw new SettingsException(
                $"The model has {model.Length} parameters, and the limit {kind} is {limit}. Train a smaller model."
            );
        }
    }
}
