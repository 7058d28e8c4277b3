using System.Xml.Linq;

namespace Quantiles;

/// <summary>An SVG with a box plot of each column on its own scale, and its loadings on the first two components.</summary>
internal static class Picture
{
    private const int RowHeight = 44;
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    /// <summary>Each column has five quantiles: the ends of the whiskers and of the box, and the median.</summary>
    public static void Save(string path, string[] columns, double[][] quantiles, Component[] components)
    {
        int height = RowHeight * (columns.Length + 1);
        var picture = new XElement(
            Svg + "svg",
            new XAttribute("width", 720),
            new XAttribute("height", height),
            new XAttribute("style", "font: 12px sans-serif; text-anchor: middle")
        );
        picture.Add(Bar(0, 720, height / 2.0, height, "white"));
        picture.Add(Text(270, 20, "5 %, quartiles, median and 95 %"));
        foreach (var (k, component) in components.Take(2).Index())
        {
            int zero = 520 + (130 * k);
            double share = component.Variance / components.Sum(other => other.Variance);
            picture.Add(Text(zero, 20, $"PC{k + 1}: {share:P0}"));
            picture.Add(Bar(zero, zero + 1, (height + 30) / 2.0, height - 40, "grey"));
            foreach (var (i, loading) in component.Loadings.Index())
            {
                picture.Add(Bar(zero, zero + (60 * loading), Middle(i), 14, "firebrick"));
            }
        }

        foreach (var (i, values) in quantiles.Index())
        {
            picture.Add(BoxPlot(columns[i], values, Middle(i)));
        }

        picture.Save(path);
    }

    private static IEnumerable<XElement> BoxPlot(string column, double[] quantiles, double y)
    {
        double range = quantiles[^1] - quantiles[0];
        double[] x = Array.ConvertAll(quantiles, value => range > 0 ? 120 + (300 * (value - quantiles[0]) / range) : 270);
        var whiskers = Bar(x[0], x[4], y, 1, "black");
        var box = Bar(x[1], x[3], y, 14, "lightsteelblue");
        var median = Bar(x[2] - 1, x[2] + 1, y, 14, "black");
        var labels = x.Zip(quantiles, (position, value) => Text(position, y + 20, $"{value:G3}"));
        return [Text(50, y + 4, column), whiskers, box, median, .. labels];
    }

    private static double Middle(int row) => RowHeight * (row + 1);

    private static XElement Text(double x, double y, string text) =>
        new(Svg + "text", new XAttribute("x", Math.Round(x, 1)), new XAttribute("y", y), text);

    private static XElement Bar(double from, double to, double y, double height, string colour) =>
        new(
            Svg + "path",
            new XAttribute("d", $"M{from:F1} {y - (height / 2)}H{to:F1}v{height}H{from:F1}z"),
            new XAttribute("fill", colour)
        );
}
