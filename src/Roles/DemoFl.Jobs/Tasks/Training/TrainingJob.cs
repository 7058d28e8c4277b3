using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>The job of plain federated averaging, which each group of training keys then adapts.</summary>
internal static class TrainingJob
{
    /// <summary>Loads the data and the initial model.</summary>
    public static Job Of(JobValues values)
    {
        var start = StartModel.Of(values);
        string text = start is null ? values.Identity : $"{values.Identity} start-sha256={start.Sha256}";

        RequireMemory(values, start?.Layout.Length ?? 0, copies: 1);

        // The server knows only an external model's tensors.
        var job =
            values.Model == TrainingPlan.ExternalModel
                ? new Job(text, start!.Layout, start.Values, RoundRules.Of(values, start.Layout.Length))
                : BuiltIn(values, text, start);
        return job with
        {
            Rules = job.Rules with { Options = new(job.Parameters.Tensors.Count) },
            Description = new() { StartHash = start is null ? null : new Blob(job.Start).Hash },
        };
    }

    /// <summary>Changes the options of a job that averages updates. Other jobs have none.</summary>
    public static Job WithOptions(this Job job, Func<TrainingOptions, TrainingOptions> change) =>
        job.Rules.Options is { } options ? job with { Rules = job.Rules with { Options = change(options) } } : job;

    /// <exception cref="SettingsException">The model has <see cref="RoundSums"/> that the job would get wrong or never read.</exception>
    public static void RequireUsableSums(Job job)
    {
        if (job.Parameters.Sums is not [_, ..] sums)
        {
            return;
        }

        string cause = $"The model has tensors named {RoundSums.Prefix}*";
        if (job.Strategy is null)
        {
            throw new SettingsException($"{cause}, which only a strategy can read. Set strategy, or rename them.");
        }

        if (job is not { Rule: null, Rules: { Noise: null, Options.IsExact: true } })
        {
            throw new SettingsException(
                $"{cause}, whose sums need exact averaging. Leave out epsilon, rule, compress, ring 16 and the keys of clipped averaging."
            );
        }

        if (Array.Exists(sums, range => job.Start.Span[range].ContainsAnyExcept(0f)))
        {
            throw new SettingsException($"{cause}, which are not zero in the start model. Set them to zero.");
        }
    }

    /// <summary>A server holds the sum of the updates, its optimiser's moments, and the initial weights of a built-in model.</summary>
    private static void RequireMemory(JobValues values, int parameters, int copies)
    {
        var limit = MemoryLimit.OfProcess;
        if (limit.Shortage(parameters, copies + Moments.PerParameter(values.ServerStep.Method)) is { } shortage)
        {
            throw new SettingsException(
                $"The server has {shortage}. It may use {Bytes.Show(limit.Available)}; raise its limit, or train a smaller model."
            );
        }
    }

    private static Job BuiltIn(JobValues values, string text, StartModel? start)
    {
        // The test set gives the input shape even if evaluation is off.
        var (model, data, table) = JobModel.Load(values);
        var rules = RoundRules.Of(values, model.Layout.Length);
        var heldOut = values.Evaluate && data?.Test is { Count: > 0 } test ? test : null;
        if (table is { IsAgreed: true })
        {
            text = $"{text} table-sha256={table.Hash}";
            rules = rules with
            {
                PreparationRounds = start is null ? table.PreparationRounds : 0,
                Training = rules.Training with { Table = table.Hash },
            };
        }

        RequireMemory(values, model.Layout.Length, copies: 2);
        float[] first = start?.ArrangedFor(model) ?? model.Initialise(values.Seed);
        return new Job(text, model.Layout, first, rules, model, heldOut) { Table = table, PreparationLevel = values.NamedLevel() };
    }
}
