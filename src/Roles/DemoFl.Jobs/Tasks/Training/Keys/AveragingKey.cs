using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>
/// The job key <c>averaging</c> and the bounds of clipped averaging. Its default depends on whether bounds were given, which a list of all
/// keys no longer tells, so it is resolved when the job is read. A stored job that lists its bounds but lacks this key stays clipped.
/// </summary>
internal static class AveragingKey
{
    private const double LeastClip = 1.0 / 1024;

    private static readonly string[] Bounds = ["clip", "clip-min", "clip-max", "max-samples"];

    public static readonly JobSetting<bool> IsExact = Choice(
        "averaging",
        "exact",
        "exact: federated averaging with a scale per tensor and true example counts; clipped: one clip range and weights capped "
            + "at max-samples, the default if clip, clip-min, clip-max, max-samples, compress, ring 16 or a robust rule is set. A "
            + "resumed run keeps its own",
        [("clipped", false), ("exact", true)],
        shapes: false
    );
    public static readonly JobSetting<uint> MaxSamples = Integer(
        "max-samples",
        1_000U,
        1,
        int.MaxValue,
        "with averaging clipped: cap on a party's weight in the average, in examples (C_max)"
    );
    public static readonly JobSetting<double> Clip = Number(
            "clip",
            0.5,
            LeastClip,
            1024,
            "with averaging clipped: initial bound on a parameter's weighted update (with compress, on blocks of 4,096 parameters); "
                + "adapts between rounds by a public rule"
        ),
        ClipMin = Number("clip-min", LeastClip, LeastClip, 1024, "lower bound of the adaptive clip"),
        ClipMax = Number("clip-max", 1024, LeastClip, 1024, "upper bound of the adaptive clip");

    public static readonly KeyGroup Group = new("Averaging", "guides/averaging.md", [IsExact, MaxSamples, Clip, ClipMin, ClipMax])
    {
        Derive = v => ClippedBy(v, Array.Find(Bounds, v.IsGiven)) is null ? [] : [(IsExact.Key, "clipped")],
        Rules =
        [
            new(["clip", "clip-min", "clip-max"], "clip lies between clip-min and clip-max", OutOfBounds),
            new(
                [IsExact.Key, .. Bounds],
                "averaging exact excludes clip, clip-min, clip-max, max-samples, compress, ring 16 and robust rules",
                Inexact
            ),
        ],
        Apply = (job, v) => job.WithOptions(options => options with { IsExact = v.IsExact }),
    };

    /// <summary>The key that rules exact averaging out, or null.</summary>
    private static string? ClippedBy(JobValues v, string? bound)
    {
        if (v.IsLedger || v.IsPrivate || v.Model == TreeKeys.Model)
        {
            return null;
        }

        if (v.Compress > 0)
        {
            return "compress";
        }

        if (v.Ring == 16)
        {
            return "ring";
        }

        if (!v.Rule.IsMean)
        {
            return "rule";
        }

        return bound;
    }

    private static string? Inexact(JobValues v) =>
        v.IsExact && ClippedBy(v, v.FirstChanged(Bounds)) is { } key
            ? $"averaging is exact, but {key} is set, which needs clipped averaging. Remove one of them."
            : null;

    private static string? OutOfBounds(JobValues v) =>
        v.ClipMin > v.ClipMax || v.Clip < v.ClipMin || v.Clip > v.ClipMax
            ? $"clip is {v.Clip}, outside clip-min {v.ClipMin} to clip-max {v.ClipMax}. Set it between them."
            : null;
}
