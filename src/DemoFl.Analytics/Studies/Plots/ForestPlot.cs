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

    public static string Of(ModelLine[] lines, Coefficient[] coefficients, string? ratio)
    {
        Coefficient[] drawn = [.. lines.Select(CoefficientOf).OfType<Coefficient>()];
        var (from, to) = (drawn.Select(c => c.Low).Append(0).Min(), drawn.Select(c => c.High).Append(0).Max());
        if (!double.IsNormal(to - from))
        {
            return "";
        }

        int bottom = RowHeight * (lines.Length + 1);
        var canvas = new SvgCanvas("Forest plot", bottom + 50);
        var ticks = ratio is null ? NiceBinEdges.Between(from, to, 2) : RatioTicks(from, to);
        string measure = Prose.Capitalised(ratio ?? "coefficient");
        canvas.Axis(Left, Right, bottom, ticks.Where(t => t >= from && t <= to).Select(t => (X(t), Shown(t))), $"{measure} (95 % CI)");
        canvas.Line([(X(0), RowHeight / 2), (X(0), bottom)], width: 0.5);
        foreach (var (index, line) in lines.Index())
        {
            double y = RowHeight * (index + 1.0);
            canvas.Text(line.IsCategory ? 16 : 0, y, SvgCanvas.Shortened(line.Label.Trim(), MaxLabel), "start");
            if (CoefficientOf(line) is { } c)
            {
                canvas.Line([(X(c.Low), y), (X(c.High), y)], 1.5, SvgCanvas.ColourOf(0));
                canvas.Line([(X(c.Value) - 4, y), (X(c.Value) + 4, y)], 8, SvgCanvas.ColourOf(0));
                canvas.Text(SvgCanvas.Width, y, $"{Text(c.Value)} ({Text(c.Low)} to {Text(c.High)})", "end");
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
        double Shown(double value) => ratio is null ? value : Math.Exp(value);
        string Text(double value) => NumberText.Of(Shown(value), 3);
    }

    /// <summary>The logarithms of a few round ratios: evenly spaced near 1, otherwise powers of two or ten.</summary>
    private static IEnumerable<double> RatioTicks(double from, double to)
    {
        double step = to - from < 5 ? Math.Log(2) : Math.Log(10) * Math.Ceiling((to - from) / 10);
        return to - from < 1.5
            ? NiceBinEdges.Between(Math.Exp(from), Math.Exp(to), 2).Select(ratio => Math.Log(ratio))
            : Enumerable.Range(-7, 15).Select(power => power * step);
    }
}
