using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A curve of a <see cref="SurvivalPlot"/>, with its entry in the legend.</summary>
internal sealed record PlottedCurve(string Label, SurvivalCurve Curve, SeriesStyle Style);

/// <summary>Curves with their 95 % bands, beneath a legend and the findings, and above the numbers at risk.</summary>
/// <param name="study">The question.</param>
/// <param name="time">The time variable.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="curves">Each group's curve of survival, which has its numbers at risk.</param>
/// <param name="ticks">The times on the axis.</param>
internal sealed class SurvivalPlot(Study study, RowExpression time, RowExpression? by, SurvivalCurve[] curves, double[] ticks)
{
    private const int Right = 770;
    private const int Height = 320;
    private const int MinLeft = 90;
    private const int MaxLeft = 250;

    /// <summary>The room between a group's label and its first number at risk.</summary>
    private const int Gap = 36;

    /// <summary>More bands than these would hide each other.</summary>
    private const int MaxBands = 4;

    private static readonly double[] RoundShares = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5];

    private readonly double _end = curves.Max(curve => curve.Points[^1].Time);

    /// <summary>The curves of survival.</summary>
    public PlottedCurve[] Groups { get; } = [.. LabelGroups(study, by, curves)];

    /// <summary>False for curves that a model has computed.</summary>
    public bool ShowsAtRisk { get; init; } = true;

    private Propensity? Weights => study.Analysis.Propensity;

    private double Left => Math.Clamp(SvgCanvas.SwatchWidth + Groups.Max(group => FigureText.WidthOf(group.Label)) + Gap, MinLeft, MaxLeft);

    /// <param name="findings">The test or the hazard ratios, as sentences.</param>
    public string OfSurvival(IEnumerable<string> findings) => Draw("Survival curves", "survival probability", Groups, top: 1, findings);

    public string OfStandardised(PlottedCurve[] lines) => Draw("Survival curves", "standardised survival probability", lines, top: 1, []);

    /// <param name="cause">The event, if the curves are of one; otherwise null.</param>
    /// <param name="lines">The curves. The axis ends at a round number above them.</param>
    /// <param name="findings">Sentences.</param>
    public string OfIncidence(string? cause, PlottedCurve[] lines, IEnumerable<string> findings)
    {
        double highest = lines.SelectMany(line => line.Curve.Points).Max(point => Math.Max(point.Survival, Known(point.High)));
        double top = RoundShares.FirstOrDefault(share => share >= highest, defaultValue: 1);
        string quantity = cause is null ? "cumulative incidence" : $"cumulative incidence of {cause}";
        return Draw("Cumulative incidence", quantity, lines, top, findings);
    }

    private static IEnumerable<PlottedCurve> LabelGroups(Study study, RowExpression? by, SurvivalCurve[] curves)
    {
        foreach (var (group, curve) in curves.Index())
        {
            string label = by is null ? "all" : study.FigureLabels.Of(by, group);
            yield return new PlottedCurve(label, curve, SeriesStyle.Of(group));
        }
    }

    private static double Known(double share) => double.IsNaN(share) ? 0 : share;

    private string Draw(string title, string quantity, PlottedCurve[] lines, double top, IEnumerable<string> findings)
    {
        if (_end == 0)
        {
            return "";
        }

        var canvas = new SvgCanvas(title);
        string axis = Prose.Capitalised(Weights is null ? quantity : $"weighted {quantity}");
        bool isLong = FigureText.Wrap(axis, Height).Length > 2;
        int y = 10 + (isLong ? canvas.Paragraph(0, 10, axis, SvgCanvas.Width, isBold: true) + 4 : 0);
        if (lines.Length > 1)
        {
            string heading = by is null ? "" : study.FigureLabels.Of(by);
            var entries = lines.Select(line => (line.Label, line.Style));
            y += canvas.Legend(0, y, heading, entries) + 4;
        }

        y += canvas.Caption(y, findings) + 8;
        canvas.Upright(Left - 55, y + (Height / 2), isLong ? title : axis, Height);
        DrawCurves(canvas, lines, y, top);
        y += Height;
        var placedTicks = ticks.Select(tick => (X(tick), tick));
        y += canvas.Axis(Left, Right, y, placedTicks, study.Labels.Of(time)) + 12;

        // Several causes without groups have colours of their own.
        bool hasSwatches = by is not null && (lines.Length == Groups.Length || Groups.Length <= SeriesStyle.Colours);
        y += ShowsAtRisk ? DrawAtRisk(canvas, y, hasSwatches) + 6 : 0;
        return canvas.ToSvg(y + canvas.Caption(y, Caption(lines.Length)));
    }

    private void DrawCurves(SvgCanvas canvas, PlottedCurve[] lines, int y, double top)
    {
        double left = Left;
        canvas.Line([(left, y), (left, y + Height)]);
        string format = top switch
        {
            >= 0.5 => "0.0",
            >= 0.05 => "0.00",
            _ => "0.000",
        };
        foreach (double share in Enumerable.Range(0, 6).Select(fifth => top * fifth / 5))
        {
            canvas.Line([(left - 5, Y(share)), (left, Y(share))]);
            canvas.Text(left - 9, Y(share), share.ToString(format, null), "end");
        }

        foreach (var (_, curve, style) in lines.Length <= MaxBands ? lines : [])
        {
            var upper = Steps(curve, point => point.High);
            var lower = Steps(curve, point => point.Low);
            canvas.Band([.. upper, .. lower.Reverse()], style.Colour);
        }

        foreach (var (_, curve, style) in lines)
        {
            canvas.Curve(Steps(curve, p => p.Survival), style);
        }

        double Y(double share) => double.Lerp(y + Height, y, Known(share) / top);

        IEnumerable<(double, double)> Steps(SurvivalCurve curve, Func<SurvivalPoint, double> value)
        {
            double before = curve.Before(0);
            var points = curve.Points;
            foreach (var (i, point) in points.Index())
            {
                bool isEnd = i == 0 || i == points.Count - 1;
                if (!isEnd && value(point) == value(points[i - 1]))
                {
                    continue;
                }

                double x = double.Lerp(left, Right, point.Time / _end);
                yield return (x, Y(before));
                before = value(point);
                yield return (x, Y(before));
            }
        }
    }

    /// <summary>Draws the table, and returns its height.</summary>
    private int DrawAtRisk(SvgCanvas canvas, int y, bool hasSwatches)
    {
        canvas.Text(0, y, Weights is null ? "Number at risk" : "Number at risk, without weights", "start", isBold: true);
        int indent = hasSwatches ? SvgCanvas.SwatchWidth : 0;
        int height = SvgCanvas.LineHeight + 4;
        foreach (var (label, curve, style) in Groups)
        {
            if (hasSwatches)
            {
                canvas.Swatch(0, y + height, style);
            }

            double free = double.NegativeInfinity;
            foreach (var point in AtRisk(curve))
            {
                double half = FigureText.WidthOf($"{point.AtRisk}") / 2;
                if (X(point.Time) - half >= free)
                {
                    canvas.Text(X(point.Time), y + height, $"{point.AtRisk}");
                    free = X(point.Time) + half + 4;
                }
            }

            height += canvas.Paragraph(indent, y + height, label, Left - Gap - indent) + 4;
        }

        return height;
    }

    private IEnumerable<string> Caption(int lines)
    {
        if (Weights is { } weights)
        {
            yield return $"Curves are weighted by the propensity score, for the {study.FigureLabels.OfEstimand(weights)}.";
        }

        if (!Array.TrueForAll(curves, curve => curve.IsExact))
        {
            yield return "Times are grouped into intervals. A step stands at the end of its interval, and its events may be earlier.";
        }

        if (lines <= MaxBands)
        {
            yield return "Shaded areas are pointwise 95 % confidence intervals.";
        }
    }

    private double X(double value) => double.Lerp(Left, Right, value / _end);

    /// <summary>Where intervals are merged, the number stands at the last edge before the tick that has one.</summary>
    private IEnumerable<SurvivalPoint> AtRisk(SurvivalCurve curve)
    {
        var reached = ticks.Where(tick => tick <= curve.Points[^1].Time);
        return reached.Select(PointAt).OfType<SurvivalPoint>().DistinctBy(point => point.Time);

        SurvivalPoint? PointAt(double tick) =>
            curve.At(tick) is { IsCounted: true } own ? own : curve.Points.FindLast(point => point.IsCounted && point.Time <= tick);
    }
}
