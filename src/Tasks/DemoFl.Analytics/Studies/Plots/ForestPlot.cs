using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>Estimates with their 95 % intervals, between columns of labels, counts and numbers. Ratios are on a logarithmic axis.</summary>
/// <param name="lines">The lines, from the top.</param>
/// <param name="measure">The quantity, such as "odds ratio".</param>
/// <param name="isRatio">Whether the estimates are its logarithms.</param>
/// <param name="origin">The value of no effect on a linear axis, which its labels add to the estimates.</param>
internal sealed class ForestPlot(ForestLine[] lines, string measure, bool isRatio, double origin = 0)
{
    private const int MaxLabelWidth = 250;
    private const int MinEstimateWidth = 150;
    private const int Indent = 16;
    private const int Gap = 16;
    private const int RowPadding = 8;

    private readonly Coefficient[] _drawn = [.. lines.Select(EstimateOf).OfType<Coefficient>()];
    private readonly bool _hasEvents = Array.Exists(lines, line => line.Events is not null);

    private string Measure => Prose.Capitalised(measure) + (Array.TrueForAll(_drawn, c => double.IsNaN(c.Low)) ? "" : " (95 % CI)");

    private string CountsHeading => _hasEvents ? "Events / n" : "n";

    /// <summary>Empty if there is nothing to draw.</summary>
    /// <param name="caption">Sentences beneath the axis.</param>
    public string ToSvg(params IEnumerable<string> caption)
    {
        var values = _drawn.SelectMany(c => new[] { c.Low, c.Value, c.High });
        double[] ends = [0, .. values.Where(end => !double.IsNaN(end))];
        if (!double.IsNormal(ends.Max() - ends.Min()))
        {
            return "";
        }

        var columns = ColumnsOf();
        var scale = ScaleOf(ends.Min(), ends.Max(), columns);
        var canvas = new SvgCanvas("Forest plot");
        if (columns.HasCounts)
        {
            canvas.Text(columns.CountsEnd, 10, CountsHeading, "end", isBold: true);
        }

        int top = 6 + canvas.Paragraph(SvgCanvas.Width, 10, Measure, SvgCanvas.Width - columns.Left, "end", isBold: true);
        canvas.Line([(0, top), (SvgCanvas.Width, top)], width: 0.5);
        int y = top + SvgCanvas.LineHeight;
        foreach (var line in lines)
        {
            y += Draw(canvas, line, y, columns, scale) + RowPadding;
        }

        DrawNoEffect(canvas, scale, y, bottom: y);
        var ticks = scale.Ticks.Select(tick => (scale.X(tick), Shown(tick)));
        y += canvas.Axis(columns.Left, columns.Right, y, ticks, Measure);
        y += SvgCanvas.LineHeight;
        return canvas.ToSvg(y + canvas.Caption(y, caption));
    }

    private static Coefficient? EstimateOf(ForestLine line) => line.Estimate is { Value: not double.NaN } known ? known : null;

    /// <summary>Multiples of a round step, of which two to five fit into the range.</summary>
    private static double[] LinearTicks(double from, double to)
    {
        double decade = Math.Pow(10, Math.Floor(Math.Log10((to - from) / 2)));
        int factor = ((to - from) / 2 / decade) switch
        {
            >= 5 => 5,
            >= 2 => 2,
            _ => 1,
        };
        return Multiples(factor * decade);
    }

    /// <summary>The logarithms of a few round ratios: evenly spaced near 1, otherwise powers of two or ten.</summary>
    private static double[] RatioTicks(double from, double to)
    {
        if (to - from < 1)
        {
            var offsets = LinearTicks(Math.Exp(from), Math.Exp(to)).Where(offset => offset > -1);
            return [.. offsets.Select(offset => Math.Log(1 + offset))];
        }

        return Multiples(to - from < 5 ? Math.Log(2) : Math.Log(10) * Math.Ceiling((to - from) / 10));
    }

    private static double[] Multiples(double step) => [.. Enumerable.Range(-7, 15).Select(multiple => multiple * step)];

    private static bool IsBold(ForestLine line) => line.Kind is ForestLineKind.Heading or ForestLineKind.Pooled;

    private static double WidestOf(IEnumerable<string> texts) => texts.Max(text => FigureText.WidthOf(text, isBold: true));

    /// <summary>Draws a line, and returns its height.</summary>
    private int Draw(SvgCanvas canvas, ForestLine line, int y, Columns columns, Scale scale)
    {
        int indent = line.IsIndented ? Indent : 0;
        bool isText = line.Kind is ForestLineKind.Heading or ForestLineKind.Test;
        double width = (isText ? SvgCanvas.Width : columns.LabelWidth) - indent;
        int height = canvas.Paragraph(indent, y, line.Label, width, isBold: IsBold(line));
        if (!isText || indent + FigureText.WidthOf(line.Label, IsBold(line)) < scale.X(0) - 4)
        {
            // The line of no effect is interrupted for a text that crosses it.
            DrawNoEffect(canvas, scale, y, bottom: y + height - 4);
        }

        if (isText)
        {
            return height;
        }

        if (line.Rows is not null)
        {
            canvas.Text(columns.CountsEnd, y, CountsOf(line), "end", IsBold(line));
        }

        canvas.Text(SvgCanvas.Width, y, NumbersOf(line), "end", IsBold(line));
        if (line.Kind == ForestLineKind.Reference)
        {
            canvas.Line([(scale.X(0) - 3, y), (scale.X(0) + 3, y)], 6);
        }
        else if (EstimateOf(line) is { } estimate)
        {
            Mark(canvas, estimate, line.Kind == ForestLineKind.Pooled, y, scale);
        }

        return height;
    }

    /// <summary>Draws the piece of the line of no effect that begins above the text line at <paramref name="y"/>.</summary>
    private static void DrawNoEffect(SvgCanvas canvas, Scale scale, int y, int bottom)
    {
        double x = scale.X(0);
        int top = y - SvgCanvas.LineHeight + 4;
        canvas.Line([(x, top), (x, bottom)], width: 0.5);
    }

    private static void Mark(SvgCanvas canvas, Coefficient estimate, bool isPooled, int y, Scale scale)
    {
        double centre = scale.X(estimate.Value);
        bool hasInterval = !double.IsNaN(estimate.High - estimate.Low);
        string colour = SeriesStyle.Of(isPooled ? 1 : 0).Colour;
        if (isPooled)
        {
            double low = hasInterval ? scale.X(estimate.Low) : centre - 7;
            double high = hasInterval ? scale.X(estimate.High) : centre + 7;
            canvas.Diamond(Math.Min(low, centre - 2), centre, Math.Max(high, centre + 2), y, colour);
            return;
        }

        if (hasInterval)
        {
            canvas.Line([(scale.X(estimate.Low), y), (scale.X(estimate.High), y)], 1.5, colour);
        }

        canvas.Line([(centre - 4, y), (centre + 4, y)], 8, colour);
    }

    private Columns ColumnsOf()
    {
        var labelled = lines.Where(line => line.Kind is not (ForestLineKind.Heading or ForestLineKind.Test));
        double labels = Math.Min(MaxLabelWidth, Indent + WidestOf(labelled.Select(line => line.Label)));
        bool hasCounts = Array.Exists(lines, line => line.Rows is not null);
        double countsEnd = labels + (hasCounts ? Gap + WidestOf(lines.Select(CountsOf).Append(CountsHeading)) : 0);
        double numbers = Math.Max(MinEstimateWidth, WidestOf(labelled.Select(NumbersOf)));
        return new Columns(labels, hasCounts, countsEnd, countsEnd + Gap, SvgCanvas.Width - numbers - Gap);
    }

    /// <summary>The axis reaches the first tick on each side of no effect. Ticks whose labels would touch are thinned.</summary>
    private Scale ScaleOf(double from, double to, Columns columns)
    {
        double[] ticks = isRatio ? RatioTicks(from, to) : LinearTicks(from, to);
        from = Math.Min(from, ticks.Where(tick => tick < 0).DefaultIfEmpty().Max());
        to = Math.Max(to, ticks.Where(tick => tick > 0).DefaultIfEmpty().Min());
        double[] inRange = Array.FindAll(ticks, tick => tick >= from && tick <= to);
        var scale = new Scale(from, to, columns.Left + 8, columns.Right - 8, inRange);
        while (scale.Ticks.Zip(scale.Ticks.Skip(1)).Any(pair => Touch(pair.First, pair.Second)))
        {
            int zero = Array.IndexOf(scale.Ticks, 0.0);
            scale = scale with { Ticks = [.. scale.Ticks.Where((_, i) => (i - zero) % 2 == 0)] };
        }

        return scale;

        bool Touch(double left, double right) => scale.X(right) - scale.X(left) < HalfWidthOf(left) + HalfWidthOf(right) + 4;
        double HalfWidthOf(double tick) => FigureText.WidthOf(ResultTable.TextOf(Shown(tick))) / 2;
    }

    private double Shown(double value) => isRatio ? Math.Exp(value) : origin + value;

    private string CountsOf(ForestLine line) =>
        _hasEvents ? $"{line.Events?.ToString("N0", null) ?? "–"} / {line.Rows:N0}" : $"{line.Rows:N0}";

    private string NumbersOf(ForestLine line)
    {
        if (EstimateOf(line) is not { } c)
        {
            return line.Kind == ForestLineKind.Reference ? "reference" : "undefined";
        }

        return double.IsNaN(c.High - c.Low) ? Text(c.Value) : $"{Text(c.Value)} ({Text(c.Low)} to {Text(c.High)})";

        string Text(double value) => NumberText.Of(Shown(value), 3);
    }

    private sealed record Columns(double LabelWidth, bool HasCounts, double CountsEnd, double Left, double Right);

    private sealed record Scale(double From, double To, double Left, double Right, double[] Ticks)
    {
        public double X(double value) => double.Lerp(Left, Right, (value - From) / (To - From));
    }
}
