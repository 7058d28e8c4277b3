using System.Globalization;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Reporting;

/// <summary>Renders a bar chart as text for terminals and logs.</summary>
internal static class PlotText
{
    private const int Width = 50;

    /// <summary>Returns the title line, then one line per bar.</summary>
    public static IEnumerable<string> Of(Plot plot)
    {
        string[] values = [.. plot.Bars.Select(b => TextOf(b.Value))];
        int labels = plot.Bars.Select(b => b.Label.Length).DefaultIfEmpty().Max();
        int numbers = values.Select(v => v.Length).DefaultIfEmpty().Max();
        double most = plot.Bars.Select(b => b.Value).DefaultIfEmpty().Max();
        return plot
            .Bars.Select(
                (bar, i) =>
                    $"  {TextTable.Printable(bar.Label).PadLeft(labels)}  {values[i].PadLeft(numbers)}  {new string('#', most > 0 ? (int)Math.Ceiling(Width * Math.Max(0, bar.Value) / most) : 0)}".TrimEnd()
            )
            .Prepend(TextTable.Printable(plot.Title));
    }

    private static string TextOf(double value) =>
        double.IsInteger(value) ? value.ToString("N0", CultureInfo.InvariantCulture) : NumberText.Trimmed(value);
}
