using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Defaults, validation and job construction for boosted trees with an epsilon.</summary>
internal static class PrivateTreesJob
{
    /// <summary>Many shallow trees, because a leaf needs far more rows than its noise amounts to.</summary>
    public static readonly JobVariant Variant = PrivateJob.Variant.And(
        [("model", TreeKeys.Model)],
        "rounds=100 lr=0.5 max-depth=3 held-out=0"
    );

    /// <summary>Keys that need exact sums, a search for splits or a fixed set of parties, and keys of private training.</summary>
    private static readonly string[] Unused =
    [
        "held-out",
        "early-stopping",
        "gamma",
        "min-child-weight",
        "min-rows",
        "subsample",
        "colsample",
        "max-bin",
        "party-deadline",
        "unit",
        "gradient-clip",
        "sample-rate",
    ];

    public static string? Objection(JobValues values)
    {
        if (values.IsCoopetitive)
        {
            return "epsilon is set, and layout coopetitive adds no noise. Set layout to masked or rotating, or leave epsilon out.";
        }

        if (values.FirstChanged(Unused) is { } key)
        {
            return $"{key} is set, but does not apply to trees with epsilon. Leave it out.";
        }

        return null;
    }

    /// <exception cref="InvalidDataException">A column has no public bounds, or the loss is not supported.</exception>
    /// <exception cref="SettingsException">The noise is too large to sample.</exception>
    public static Job Make(JobValues values, TableTask task, TreeSettings settings)
    {
        var run = PrivateTreeRun.Calibrate(task, settings, new PrivacyBudget(values.Epsilon, values.Delta), values.Leaders)
            ?? throw PrivateJob.TooMuchNoise(values);
        int longest = TreesTask.Bounded(run.LongestAnswer, settings);
        var subject = new StoredTreeRun(run);
        var job = JobFactory.Make(values, subject, run.Begin, longest, run.Noise.Rounds, TreeKeys.Model, PrivateJob.Attempts);
        return job with { Rules = job.Rules with { Noise = run.Noise } };
    }
}
