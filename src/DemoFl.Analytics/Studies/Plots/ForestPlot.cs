using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>Estimates with their 95 % intervals, and the reference categories. Ratios are on a logarithmic axis.</summary>
internal static class ForestPlot
{
    private const int Left = 280,
        Right = 590,
        RowHeight = 24,
        MaxLabel = 40;

    /// <summary>Without a ratio, the axis is linear, and its labels add the origin to the coefficients.</summary>
    public static string Of(ModelLine[] lines, Coefficient[] coefficients, string? ratio, string axis = "coefficient", double origin = 0)
    {
        Coefficient[] drawn = [.. lines.Select(CoefficientOf).OfType<Coefficient>()];
        double[] ends = [0, .. drawn.SelectMany(c => new[] { c.Low, c.Value, c.High }).Where(end => !double.IsNaN(end))];
        var (from, to) = (ends.Min(), ends.Max());
        if (!double.IsNormal(to - from))
        {
            return "";
        }

        // The axis reaches at least to the first tick on each side of no effect.
        double[] ticks = ratio is null ? LinearTicks(from, to) : RatioTicks(from, to);
        from = Math.Min(from, ticks.Where(tick => tick < 0).DefaultIfEmpty().Max());
        to = Math.Max(to, ticks.Where(tick => tick > 0).DefaultIfEmpty().Min());
        int bottom = RowHeight * (lines.Length + 1);
        var canvas = new SvgCanvas("Forest plot", bottom + 50);
        string measure = Prose.Capitalised(ratio ?? axis) + (Array.TrueForAll(drawn, c => double.IsNaN(c.Low)) ? "" : " (95 % CI)");
        canvas.Axis(Left, Right, bottom, ticks.Where(t => t >= from && t <= to).Select(t => (X(t), Shown(t))), measure);
        canvas.Line([(X(0), RowHeight / 2), (X(0), bottom)], width: 0.5);
        foreach (var (index, line) in lines.Index())
        {
            double y = RowHeight * (index + 1.0);
            canvas.Text(line.IsCategory ? 16 : 0, y, SvgCanvas.Shortened(line.Label.Trim(), MaxLabel), "start");
            if (CoefficientOf(line) is { } c)
            {
                string colour = SvgCanvas.ColourOf(line.IsPooled ? 1 : 0);
                string interval = "";
                if (!double.IsNaN(c.High - c.Low))
                {
                    canvas.Line([(X(c.Low), y), (X(c.High), y)], 1.5, colour);
                    interval = $" ({Text(c.Low)} to {Text(c.High)})";
                }

                canvas.Line([(X(c.Value) - 4, y), (X(c.Value) + 4, y)], 8, colour);
                canvas.Text(SvgCanvas.Width, y, Text(c.Value) + interval, "end", isBold: line.IsPooled);
            }
            else if (line.IsReference)
            {
                canvas.Line([(X(0) - 3, y), (X(0) + 3, y)], 6);
                canvas.Text(SvgCanvas.Width, y, "reference", "end");
            }
            else if (line.Column is not null)
            {
                canvas.Text(SvgCanvas.Width, y, "undefined", "end");
            }
        }

        return canvas.ToString();

        Coefficient? CoefficientOf(ModelLine line) => line.Column is { } i && !double.IsNaN(coefficients[i].Value) ? coefficients[i] : null;
        double X(double value) => double.Lerp(Left + 8, Right - 8, (value - from) / (to - from));
        double Shown(double value) => ratio is null ? origin + value : Math.Exp(value);
        string Text(double value) => NumberText.Of(Shown(value), 3);
    }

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
            return [.. LinearTicks(Math.Exp(from), Math.Exp(to)).Where(offset => offset > -1).Select(offset => Math.Log(1 + offset))];
        }

        return Multiples(to - from < 5 ? Math.Log(2) : Math.Log(10) * Math.Ceiling((to - from) / 10));
    }

    private static double[] Multiples(double step) => [.. Enumerable.Range(-7, 15).Select(multiple => multiple * step)];
}
