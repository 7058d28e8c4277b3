using System.Globalization;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Trees;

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

    /// <summary>Keys of a job file that are about differential privacy.</summary>
    public static readonly JobSetting[] Settings =
    [
        .. (
            (JobSetting[])
                [
                    JobSetting.Number(
                        Key,
                        0,
                        0,
                        1_000,
                        "differential privacy budget of the whole job, per row or owner (see unit); leaders add the calibrated noise; 0 to disable",
                        (v, x) => v.Epsilon = x
                    ),
                    JobSetting.Number("delta", 1e-5, 1e-15, 0.01, "with epsilon: differential privacy delta of the whole job", (v, x) =>
                        v.Delta = x
                    ),
                    JobSetting.Choice(
                        "unit",
                        "record",
                        "with epsilon: the privacy unit, one row (record) or all of an owner's rows (owner)",
                        Units,
                        (v, u) => v.Unit = u
                    ),
                    JobSetting.Number(
                        "gradient-clip",
                        0.5,
                        0.000_001,
                        1_000_000,
                        "with epsilon: the L2 norm that each gradient, or an external trainer's update, is clipped to; with a built-in model, "
                            + "lr bounds the length of the first step, which shrinks with more noise",
                        (v, x) => v.GradientClip = x
                    ),
                    PrivateTrainerJob.SampleRate,
                ]
        ).Select(s => s with { CameLater = true }),
    ];

    /// <summary>Keys that do not apply with differential privacy.</summary>
    public static readonly string[] OfOthers =
    [
        "standardize",
        "fraction",
        "epochs",
        "batch",
        "momentum",
        "weight-decay",
        "proximal",
        "server-optimizer",
        "server-lr",
        "strategy",
        "stop-accuracy",
        "stop-loss",
        "averaging",
        "metrics",
        "evaluate-every",
        "best-by",
        "patience",
        "config",
        "ring",
        CompressKey.Key,
        "clip",
        "clip-min",
        "clip-max",
        "max-samples",
        "rule",
    ];

    private static SortedDictionary<string, PrivacyUnit> Units =>
        new(StringComparer.Ordinal) { ["record"] = PrivacyUnit.Record, ["owner"] = PrivacyUnit.Owner };

    /// <summary>Whether this value of <see cref="Key"/> enables differential privacy.</summary>
    public static bool IsSet(string? epsilon) =>
        double.TryParse(epsilon, NumberStyles.Float, CultureInfo.InvariantCulture, out double value) && value > 0;

    /// <summary>Validates a differentially private job; null if it is valid or has no epsilon.</summary>
    public static string? Objection(JobValues values) =>
        !values.IsPrivate || values.IsLedger || values.Task is QueryTask ? null
        : !values.Delivery.HasLeaders
            ? $"epsilon is set, and layout {values.Delivery.Name} has no leaders to add noise. Set layout to masked or rotating."
        : values.Model is TreeRun.Subject ? PrivateTreesJob.Objection(values)
        : Datasets.IsTable(values.Data) && !values.HasSchema && !values.Data.Contains("scale=none", StringComparison.Ordinal)
            ? "epsilon is set, and the columns of data would be scaled by their exact means, which differential privacy does not cover. Set schema; `demofl data describe` writes one with bounds."
        : !PrivateTrainerJob.Samples(values) && !PrivateTrainerJob.SampleRate.IsDefaultIn(values)
            ? "sample-rate is set, but applies only to model external with unit record. Leave it out."
        : Array.Find(OfOthers, key => !PrivateTrainerJob.Uses(key, values) && !JobSettings.All.First(s => s.Key == key).IsDefaultIn(values))
            is { } odd
            ? $"{odd} is set, but does not apply to training with epsilon. Leave it out."
        : null;

    /// <summary>The error for privacy keys in a job without epsilon, or null.</summary>
    public static string? ObjectionOfOthers(JobValues values) =>
        !values.IsPrivate && Array.Find(Settings, s => !s.IsDefaultIn(values)) is { } odd
            ? $"{odd.Key} is set, and epsilon is not. Leave it out, or set epsilon."
            : null;

    /// <summary>Calibrates the smallest noise that keeps the whole job within its privacy budget.</summary>
    /// <exception cref="SettingsException">The standard deviation exceeds the sampler's limit.</exception>
    public static NoiseTerms NoiseOf(JobValues values, bool findsMiddles)
    {
        double deviation = Math.Ceiling(new PrivacyBudget(values.Epsilon, values.Delta).NoiseFor(values.Rounds) * ClippedSum.MostChange);
        var noise =
            deviation <= DiscreteGaussian.MostDeviation
                ? new NoiseTerms((uint)deviation, values.Rounds, values.GradientClip, values.Unit)
                {
                    Middles = findsMiddles ? values.Rounds / RoundsForEachOfMiddles : 0,
                }
                : throw TooMuchNoise(values);
        return PrivateTrainerJob.Samples(values)
            ? GaussianRounds.Amplify(noise, values.SampleRate, new PrivacyBudget(values.Epsilon, values.Delta))
            : noise;
    }

    public static SettingsException TooMuchNoise(JobValues values) =>
        new(
            $"epsilon is {values.Epsilon} for {values.Rounds} rounds, which needs more noise than leaders can sample and would make the model useless. Raise epsilon, or lower rounds."
        );

    /// <summary>The privacy cost of the whole job. Without sampling, the number of rounds does not matter.</summary>
    public static PrivacySpending CostOf(JobValues values) =>
        PrivateTrainerJob.Samples(values)
            ? GaussianRounds.Cost(NoiseOf(values, findsMiddles: false), values.Rounds)
            : PrivacySpending.Gaussian(new PrivacyBudget(values.Epsilon, values.Delta).NoiseFor(1));

    /// <summary>Adds noise to the rules. Also returns the suffix of the job text that a resumed run must match.</summary>
    /// <param name="values">The job's settings.</param>
    /// <param name="rules">The rules without noise.</param>
    /// <param name="findsMiddles">Whether the first rounds estimate column centres.</param>
    /// <inheritdoc cref="NoiseOf" path="/exception"/>
    public static (CoordinatorRules Rules, string Text) Apply(JobValues values, CoordinatorRules rules, bool findsMiddles) =>
        (
            rules with
            {
                Noise = NoiseOf(values, findsMiddles),
                PreparationRounds = 0,
                MaxConsecutiveAborts = Attempts,
            },
            $" noise-rounds={values.Rounds}"
        );

    /// <summary>Writes the schema's public column bounds into the initial model.</summary>
    /// <exception cref="SettingsException">The schema lacks the public information needed.</exception>
    public static float[] Prepared(TableTask task, Model model, float[] start)
    {
        if (PublicBounds.Objection(task) is { } objection)
        {
            throw new SettingsException($"epsilon is set, and {objection}.");
        }

        PublicBounds.Apply(task, model, start);
        return start;
    }
}
