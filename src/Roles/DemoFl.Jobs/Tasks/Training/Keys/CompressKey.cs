using DemoFl.Coordinator;
using DemoFl.Sharing;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys <c>ring</c> and <c>compress</c>: the bits per uploaded parameter.</summary>
internal static class CompressKey
{
    /// <summary>Bits that a value must keep beside the carries of the sum.</summary>
    private const int MinValueBits = 8;

    public static readonly JobSetting<int> Ring = Choice(
            JobKeyNames.Ring,
            "32",
            "bits per value in secure aggregation; 16 halves the upload, 64 is the most precise",
            [("16", 16), ("32", 32), ("64", 64)]
        ),
        Compress = Choice(
            "compress",
            "none",
            "bits per uploaded parameter, for low bandwidth; updates are rotated and quantised with error feedback; `demofl plan` "
                + "estimates the saving",
            [("16", 16), ("8", 8), ("none", 0)]
        );

    public static readonly KeyGroup Group = new("Compression", "guides/compression.md", [Ring, Compress])
    {
        Rules =
        [
            new(
                ["ring", "parties", "fraction"],
                $"the ring leaves at least {MinValueBits} bits per value after reserving carry bits for the selected parties",
                TooNarrow
            ),
            new(
                ["compress", "layout", "rule", "ring", "parties", "fraction"],
                "compress requires layout masked or rotating, and excludes ring and group-median; "
                    + $"8 allows at most {NarrowEncoding.MostParties(RingWidth.Bits8)} parties per round",
                Objection
            ),
        ],
        Apply = (job, v) =>
            v is { Ring: 32, Delivery.HasLeaders: true }
                ? job.WithOptions(o => o with { Wide = WideTensorChoice.Of(job.Parameters) })
                : job,
    };

    private static string? TooNarrow(JobValues v) =>
        v.Ring - (int)Math.Ceiling(Math.Log2(v.Selected())) is < MinValueBits and var bits
            ? $"ring {v.Ring} leaves {bits} bits a value for {v.Selected()} parties, fewer than {MinValueBits}. "
                + "Use ring 32 or a smaller fraction."
            : null;

    /// <summary>Why updates cannot be compressed, or null.</summary>
    private static string? Objection(JobValues v)
    {
        if (v.Compress == 0)
        {
            return null;
        }

        int selected = v.Selected(),
            most = NarrowEncoding.MostParties((RingWidth)v.Compress);
        if (!v.Delivery.HasLeaders && !v.IsLedger)
        {
            return $"compress is {v.Compress}, which needs secure aggregation, and layout {v.Delivery.Name} has none. "
                + "Set layout to masked or rotating.";
        }

        if (v.Rule.Groups > 0)
        {
            return $"compress is {v.Compress}, which needs adaptive clipping, but rule {v.Texts[RuleKey.Setting.Key]} "
                + "keeps the clip fixed. Leave one of them out.";
        }

        if (v.Ring != 32)
        {
            return $"compress is {v.Compress}, and ring {v.Ring}, but both set the bits per value. Leave ring out.";
        }

        if (selected > most)
        {
            return $"compress is {v.Compress}, which has room for {most} parties in a sum, and a round selects {selected}. "
                + "Set compress to 16, or lower fraction.";
        }

        return null;
    }
}
