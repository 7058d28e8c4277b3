using OxyPlot;

namespace DemoFl.Measurements.Figures.Charts;

/// <summary>The colour-blind-safe Okabe-Ito palette, with a marker per colour for monochrome viewing.</summary>
internal static class Palette
{
    /// <summary>The colour of baselines.</summary>
    public const int Grey = 4;

    public static readonly OxyColor[] Colours =
    [
        OxyColor.FromRgb(0, 114, 178),
        OxyColor.FromRgb(213, 94, 0),
        OxyColor.FromRgb(0, 158, 115),
        OxyColor.FromRgb(204, 121, 167),
        OxyColor.FromRgb(140, 140, 140),
        OxyColor.FromRgb(230, 159, 0),
    ];

    public static readonly MarkerType[] Marks =
    [
        MarkerType.Circle,
        MarkerType.Square,
        MarkerType.Triangle,
        MarkerType.Diamond,
        MarkerType.Circle,
        MarkerType.Diamond,
    ];
}
