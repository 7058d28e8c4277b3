using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;
using DemoFl.Rounds.Reporting;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>Job keys, validation and noise calibration for training with differential privacy.</summary>
internal static class PrivateJob
{
    /// <summary>The key that enables differential privacy when above 0.</summary>
    public const string Key = "epsilon";

    /// <summary>
    /// Limit on consecutive aborts. A party with an exhausted budget always refuses, and each aborted round costs the others budget.
    /// </summary>
    public const int Attempts = 3;

    /// <summary>One round in five estimates column centres; that share of the budget gives the best models.</summary>
    private const int RoundsForEachOfMiddles = 5;

    /// <summary>The other keys of training that apply with differential privacy.</summary>
    private const string Allowed = "model, start, rounds, seed, partition, schema, loss, class-weights, lr, solver, evaluate";

    public static readonly JobSetting<double> Epsilon = Number(
            Key,
            0,
            0,
            1_000,
            "differential privacy budget of the whole job, per row or owner (see unit); leaders add the calibrated noise; 0 to " + "disable"
        ),
        Delta = Number("delta", 1e-5, 1e-15, 0.01, "with epsilon: differential privacy delta of the whole job"),
        GradientClip = Number(
            "gradient-clip",
            0.5,
            0.000_001,
            1_000_000,
            "with epsilon: the L2 norm that each gradient, or an external trainer's update, is clipped to; with a built-in model, lr "
                + "bounds the length of the first step, which shrinks with more noise"
        );
    public static readonly JobSetting<PrivacyUnit> Unit = Choice(
        "unit",
        "record",
        "with epsilon: the privacy unit, one row (record) or all of an owner's rows (owner)",
        [("owner", PrivacyUnit.Owner), ("record", PrivacyUnit.Record)]
    );

    public static readonly JobVariant Variant = new(
        Key,
        "epsilon above 0",
        texts => Epsilon.Parse(texts.GetValueOrDefault(Key, "0"))?.Value > 0,
        "model=softmax rounds=20 lr=30"
    );

    /// <summary>The keys that need an epsilon.</summary>
    private static readonly string[] Dependent = ["delta", "unit", "gradient-clip", "sample-rate"];

    public static readonly KeyGroup Group = new(
        "Differential privacy",
        "guides/differential-privacy.md",
        [Epsilon, Delta, Unit, GradientClip, PrivateTrainerJob.SampleRate]
    )
    {
        // A job's code replaces the first variant's model, and the later ones depend on the model.
        Variants = [Variant, CodeKey.Variant, .. PrivateTrainerJob.VariantsOf(Variant)],
        Rules =
        [
            new(
                ["epsilon", "layout", "model", "data", "schema"],
                "outside a ledger, epsilon requires a layout with leaders other than coopetitive, and a schema for tabular data; "
                    + $"with a built-in model other than trees, the other keys of training are limited to {Allowed}",
                Objection
            ),
            new(["epsilon"], $"{string.Join(", ", Dependent)} require epsilon", WithoutEpsilon),
        ],
        Apply = Apply,
    };

    /// <summary>Calibrates the smallest noise that keeps the whole job within its privacy budget.</summary>
    /// <exception cref="SettingsException">The standard deviation exceeds the sampler's limit.</exception>
    public static NoiseTerms NoiseOf(JobValues values, bool findsMiddles)
    {
        double deviation = Math.Ceiling(new PrivacyBudget(values.Epsilon, values.Delta).NoiseFor(values.Rounds) * ClippedSum.MostChange);
        bool canBeSampled = deviation <= DiscreteGaussian.MostDeviation;
        if (!canBeSampled)
        {
            throw TooMuchNoise(values);
        }

        var noise = new NoiseTerms((uint)deviation, values.Rounds, values.GradientClip, values.Unit)
        {
            Middles = findsMiddles ? values.Rounds / RoundsForEachOfMiddles : 0,
        };
        return PrivateTrainerJob.Samples(values)
            ? GaussianRounds.Amplify(noise, values.Get(PrivateTrainerJob.SampleRate), new PrivacyBudget(values.Epsilon, values.Delta))
            : noise;
    }

    public static SettingsException TooMuchNoise(JobValues values) =>
        new(
            $"epsilon is {values.Epsilon} for {values.Rounds} rounds, which needs more noise than leaders can sample and would make the model useless. Raise epsilon, or lower rounds."
        );

    /// <summary>Warns if the noise on each weight, averaged over all rounds and owners, exceeds a tenth of a whole update's norm.</summary>
    public static IEnumerable<Diagnostic> Warnings(JobValues values)
    {
        if (values is not { IsPrivate: true, IsLedger: false, Unit: PrivacyUnit.Owner })
        {
            yield break;
        }

        // Replacing an owner moves the sum by twice the clipping norm, and every leader adds the full noise.
        double deviation = 2 * new PrivacyBudget(values.Epsilon, values.Delta).NoiseFor(1) * Math.Sqrt(values.Leaders);
        double needed = Math.Ceiling(10 * deviation);
        if (values.Parties < needed)
        {
            yield return TrainingCodes.NoiseExceedsUpdates.Of(
                $"with unit owner and {values.Parties} parties, the noise will swamp the updates: at this epsilon even a small "
                    + $"model needs about {needed:N0} parties. Add parties, raise epsilon, or set unit to record"
            );
        }
    }

    /// <summary>A trainer that is a solver marks all its tensors as buffers.</summary>
    private static IEnumerable<Diagnostic> BufferWarnings(ParameterLayout layout, PrivacyUnit unit)
    {
        if (unit == PrivacyUnit.Owner && layout.Buffers.Names is [_, ..] names && names.Count < layout.Tensors.Count)
        {
            yield return TrainingCodes.BuffersNoised.Of(
                $"with unit owner, the buffers of the start file get noise too: {Prose.List(names, limit: 3)}. "
                    + "Keep running statistics and constants local, with the trainer's local="
            );
        }
    }

    private static string? Objection(JobValues values)
    {
        if (!values.IsPrivate || values.IsLedger || values.Task is QueryTask)
        {
            return null;
        }

        if (!values.Delivery.HasLeaders)
        {
            return $"epsilon is set, and layout {values.Delivery.Name} has no leaders to add noise. Set layout to masked or rotating.";
        }

        if (values.Model == TreeKeys.Model)
        {
            return PrivateTreesJob.Objection(values);
        }

        bool scalesByExactMeans =
            Datasets.IsTable(values.Data) && !values.HasSchema && !values.Data.Contains("scale=none", StringComparison.Ordinal);
        if (scalesByExactMeans)
        {
            return "epsilon is set, and the columns of data would be scaled by their exact means, "
                + "which differential privacy does not cover. Set schema; `demofl data describe` writes one with bounds.";
        }

        if (!PrivateTrainerJob.Samples(values) && values.FirstChanged(PrivateTrainerJob.SampleRate.Key) is not null)
        {
            return "sample-rate is set, but applies only to model external with unit record. Leave it out.";
        }

        var unusedKeys = TrainingTask.KeysExcept(Allowed).Except([Key, .. Dependent]).Where(key => !PrivateTrainerJob.Uses(key, values));
        if (values.FirstChanged(unusedKeys) is { } odd)
        {
            return $"{odd} is set, but does not apply to training with epsilon. Leave it out.";
        }

        return null;
    }

    private static string? WithoutEpsilon(JobValues values) =>
        !values.IsPrivate && values.FirstChanged(Dependent) is { } odd
            ? $"{odd} is set, and epsilon is not. Leave it out, or set epsilon."
            : null;

    /// <summary>Adds the noise. A resumed run must keep the number of rounds for which it was calibrated.</summary>
    private static Job Apply(Job job, JobValues values)
    {
        if (!values.IsPrivate)
        {
            return job;
        }

        // A pretrained model keeps its preprocessing constants, because its weights depend on them.
        float[]? first = values.Start == StartModel.Random ? PrivateTraining.Start(job.Model!, values.Seed) : null;
        bool isNewOfTables = job.Table is { IsAgreed: true } && first is not null;
        var noise = NoiseOf(values, findsMiddles: isNewOfTables) with { Plan = PrivateTrainerJob.PlanOf(values) };
        return job with
        {
            Text = $"{job.Text} noise-rounds={values.Rounds}",
            Description = job.Description with { Diagnostics = [.. noise.Plan is null ? [] : BufferWarnings(job.Parameters, values.Unit)] },
            Start = isNewOfTables ? Prepared(job.Table!, job.Model!, first!) : first ?? job.Start,
            Rules = job.Rules with { Noise = noise, Options = null, PreparationRounds = 0, MaxConsecutiveAborts = Attempts },
        };
    }

    /// <summary>Writes the schema's public column bounds into the initial model.</summary>
    /// <exception cref="SettingsException">The schema lacks the public information needed.</exception>
    private static float[] Prepared(TableTask task, Model model, float[] start)
    {
        if (PublicBounds.Objection(task) is { } objection)
        {
            throw new SettingsException($"epsilon is set, and {objection}.");
        }

        PublicBounds.Apply(task, model, start);
        return start;
    }
}
