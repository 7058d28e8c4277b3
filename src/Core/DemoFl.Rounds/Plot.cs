using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>A bar chart for any view of a run. Titles and labels are plain text, which the renderer must escape.</summary>
/// <param name="Title">The chart's title.</param>
/// <param name="Bars">The labelled bars in display order.</param>
internal sealed record Plot(string Title, ImmutableArray<PlotBar> Bars)
{
    /// <summary>The maximum number of bars that web pages draw.</summary>
    public const int MaxBars = 1_000;
}

/// <summary>One bar.</summary>
internal sealed record PlotBar(string Label, double Value);
