using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>The ROC curve and the calibration plot. The diagonal is chance in one, and perfect calibration in the other.</summary>
internal static class ValidationPlot
{
    private const int Side = 300,
        Top = 30,
        Margin = 85;

    private const int RowHeight = Top + Side + 50,
        LegendLine = 20;

    /// <summary>The colours that can be told apart. Further series get further rows of panels.</summary>
    private const int SeriesPerRow = 6;

    /// <param name="series">The curves.</param>
    /// <param name="axes">The titles of the calibration plot's axes.</param>
    public static string Of(Series[] series, (string X, string Y) axes)
    {
        var rows = series.Chunk(SeriesPerRow).ToArray();
        var canvas = new SvgCanvas("Validation", rows.Sum(HeightOf));
        var (top, isDrawn) = (Top, false);
        foreach (var row in rows)
        {
            isDrawn |= DrawRow(canvas, top, row, axes);
            top += HeightOf(row);
        }

        return isDrawn ? canvas.ToString() : "";

        static int HeightOf(Series[] row) => RowHeight + (row[0].Label is "" ? 0 : LegendLine * (row.Length + 1));
    }

    private static bool DrawRow(SvgCanvas canvas, int top, Series[] row, (string X, string Y) axes)
    {
        double[] values = [.. row.SelectMany(series => series.Calibration).SelectMany(point => new[] { point.X, point.Y })];
        double slack = values is [] ? 0 : (values.Max() - values.Min()) / 20;
        bool hasRoc = row[0].Roc is not [];
        int left = hasRoc && double.IsNormal(slack) ? Margin : (SvgCanvas.Width - Side) / 2;
        if (hasRoc)
        {
            Panel(canvas, left, top, "ROC curve", row.Select(series => series.Roc), (0, 1), ("False positive rate", "True positive rate"));
            left += SvgCanvas.Width / 2;
        }

        if (double.IsNormal(slack))
        {
            double from = values.Min() < 0 ? values.Min() - slack : Math.Max(0, values.Min() - slack);
            Panel(canvas, left, top, "Calibration", row.Select(series => series.Calibration), (from, values.Max() + slack), axes);
        }

        foreach (var (index, series) in row.Index().Where(series => series.Item.Label is not ""))
        {
            int y = top - Top + RowHeight + (LegendLine * index) + (LegendLine / 2);
            canvas.Line([(Margin, y), (Margin + 24, y)], 3, SvgCanvas.ColourOf(index));
            canvas.Text(Margin + 32, y, series.Label, "start");
        }

        return hasRoc || double.IsNormal(slack);
    }

    private static void Panel(
        SvgCanvas canvas,
        int left,
        int top,
        string title,
        IEnumerable<(double X, double Y)[]> curves,
        (double From, double To) range,
        (string X, string Y) axes
    )
    {
        double[] ticks = [.. NiceBinEdges.Between(range.From, range.To, 4).Where(tick => tick >= range.From && tick <= range.To)];
        canvas.Text(left + (Side / 2), top - 18, title, isBold: true);
        canvas.Axis(left, left + Side, top + Side, ticks.Select(tick => (X(tick), tick)), axes.X);
        canvas.Line([(left, top), (left, top + Side)]);
        canvas.Upright(left - 65, top + (Side / 2), axes.Y);
        foreach (double tick in ticks)
        {
            canvas.Line([(left - 5, Y(tick)), (left, Y(tick))]);
            canvas.Text(left - 9, Y(tick), ResultTable.TextOf(tick), "end");
        }

        canvas.Line([(left, top + Side), (left + Side, top)], width: 0.5);
        foreach (var (index, points) in curves.Index())
        {
            canvas.Line(points.Select(point => (X(point.X), Y(point.Y))), 2, SvgCanvas.ColourOf(index));
            foreach (var (x, y) in points)
            {
                canvas.Line([(X(x) - 3, Y(y)), (X(x) + 3, Y(y))], 6, SvgCanvas.ColourOf(index));
            }
        }

        double X(double value) => left + (Side * (value - range.From) / (range.To - range.From));
        double Y(double value) => top + Side - (X(value) - left);
    }

    /// <param name="Label">Its line in the legend; empty for no legend.</param>
    /// <param name="Roc">The curve's points; none for no curve.</param>
    /// <param name="Calibration">Each group's mean prediction and outcome; none for no such plot.</param>
    public sealed record Series(string Label, (double X, double Y)[] Roc, (double X, double Y)[] Calibration);
}
