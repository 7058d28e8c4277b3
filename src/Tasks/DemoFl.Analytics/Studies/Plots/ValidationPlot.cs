namespace DemoFl.Analytics.Studies;

/// <summary>The ROC curve and the calibration plot. The diagonal is chance in one, and perfect calibration in the other.</summary>
internal static class ValidationPlot
{
    private const int Side = 300,
        Top = 30,
        Margin = 85;

    /// <param name="series">The curves. Those beyond the colours that can be told apart get further rows of panels.</param>
    /// <param name="axes">The titles of the calibration plot's axes.</param>
    public static string Of(Series[] series, (string X, string Y) axes)
    {
        var canvas = new SvgCanvas("Validation");
        int height = 0;
        foreach (var row in series.Chunk(SeriesStyle.Colours))
        {
            height += DrawRow(canvas, height + Top, row, axes);
        }

        return height > 0 ? canvas.ToSvg(height) : "";
    }

    /// <summary>Returns the height of the panels and their legend; 0 if there is nothing to draw.</summary>
    private static int DrawRow(SvgCanvas canvas, int top, Series[] row, (string X, string Y) axes)
    {
        var points = row.SelectMany(series => series.Calibration);
        double[] values = [.. points.SelectMany(point => new[] { point.X, point.Y })];
        double slack = values is [] ? 0 : (values.Max() - values.Min()) / 20;
        bool hasRoc = row[0].Roc is not [];
        int left = hasRoc && double.IsNormal(slack) ? Margin : (SvgCanvas.Width - Side) / 2;
        int below = 0;
        if (hasRoc)
        {
            var curves = row.Select(series => series.Roc);
            below = Panel(canvas, left, top, "ROC curve", curves, (0, 1), ("False positive rate", "True positive rate"));
            left += SvgCanvas.Width / 2;
        }

        if (double.IsNormal(slack))
        {
            double from = values.Min() < 0 ? values.Min() - slack : Math.Max(0, values.Min() - slack);
            var curves = row.Select(series => series.Calibration);
            below = Panel(canvas, left, top, "Calibration", curves, (from, values.Max() + slack), axes);
        }

        if (below == 0)
        {
            return 0;
        }

        var styled = row.Select((series, index) => (series.Label, SeriesStyle.Of(index)));
        var entries = styled.Where(entry => entry.Label is not "");
        int legend = canvas.Legend(Margin, top + Side + below + 14, heading: "", entries);
        return Top + Side + below + 4 + (legend > 0 ? legend + 16 : 0);
    }

    /// <summary>Returns the height that the panel needs below its axis.</summary>
    private static int Panel(
        SvgCanvas canvas,
        int left,
        int top,
        string title,
        IEnumerable<(double X, double Y)[]> curves,
        (double From, double To) range,
        (string X, string Y) axes
    )
    {
        var edges = NiceBinEdges.Between(range.From, range.To, 4);
        double[] ticks = [.. edges.Where(tick => tick >= range.From && tick <= range.To)];
        canvas.Text(left + (Side / 2), top - 18, title, isBold: true);
        int below = canvas.Axis(left, left + Side, top + Side, ticks.Select(tick => (X(tick), tick)), axes.X);
        canvas.Line([(left, top), (left, top + Side)]);
        canvas.Upright(left - 65, top + (Side / 2), axes.Y, Side);
        foreach (double tick in ticks)
        {
            canvas.Line([(left - 5, Y(tick)), (left, Y(tick))]);
            canvas.Text(left - 9, Y(tick), ResultTable.TextOf(tick), "end");
        }

        canvas.Line([(left, top + Side), (left + Side, top)], width: 0.5);
        foreach (var (index, points) in curves.Index())
        {
            string colour = SeriesStyle.Of(index).Colour;
            var placed = Array.ConvertAll(points, point => (X(point.X), Y(point.Y)));
            canvas.Line(placed, 2, colour);
            foreach (var (x, y) in placed)
            {
                canvas.Line([(x - 3, y), (x + 3, y)], 6, colour);
            }
        }

        return below;

        double X(double value) => left + (Side * (value - range.From) / (range.To - range.From));
        double Y(double value) => top + Side - (X(value) - left);
    }

    /// <param name="Label">Its line in the legend; empty for no legend.</param>
    /// <param name="Roc">The curve's points; none for no curve.</param>
    /// <param name="Calibration">Each group's mean prediction and outcome; none for no such plot.</param>
    public sealed record Series(string Label, (double X, double Y)[] Roc, (double X, double Y)[] Calibration);
}
