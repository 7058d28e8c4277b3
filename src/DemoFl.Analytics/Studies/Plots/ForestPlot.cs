using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>Estimates with their 95 % intervals. Ratios are on a logarithmic axis.</summary>
internal static class ForestPlot
{
    private const int Left = 280,
        Right = 590,
        RowHeight = 26,
        MaxLabel = 40;

    public static string Of(Coefficient[] terms, string? ratio)
    {
        var (from, to) = (terms.Select(c => c.Low).Append(0).Min(), terms.Select(c => c.High).Append(0).Max());
        if (!double.IsNormal(to - from))
        {
            return "";
        }

        int bottom = RowHeight * (terms.Length + 1);
        var canvas = new SvgCanvas("Forest plot", bottom + 50);
        var ticks = ratio is null ? NiceBinEdges.Between(from, to, 2) : RatioTicks(from, to);
        canvas.Axis(
            Left,
            Right,
            bottom,
            ticks.Where(t => t >= from && t <= to).Select(t => (X(t), Shown(t))),
            $"{ratio ?? "coefficient"} (95 % CI)"
        );
        canvas.Line([(X(0), RowHeight / 2), (X(0), bottom)], width: 0.5);
        foreach (var (index, c) in terms.Index())
        {
            double y = RowHeight * (index + 1);
            canvas.Text(0, y, c.Name.Length > MaxLabel ? $"{c.Name[..MaxLabel]}..." : c.Name, "start");
            canvas.Line([(X(c.Low), y), (X(c.High), y)], 1.5, SvgCanvas.ColourOf(0));
            canvas.Line([(X(c.Value) - 4, y), (X(c.Value) + 4, y)], 8, SvgCanvas.ColourOf(0));
            canvas.Text(SvgCanvas.Width, y, $"{Text(c.Value)} ({Text(c.Low)} to {Text(c.High)})", "end");
        }

        return canvas.ToString();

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
