using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>The ROC curve and the calibration plot. The diagonal is chance in one, and perfect calibration in the other.</summary>
internal static class ValidationPlot
{
    private const int Side = 300,
        Top = 30,
        Margin = 85;

    /// <param name="roc">The curve's points; none for no curve.</param>
    /// <param name="calibration">Each group's mean prediction and outcome; none for no such plot.</param>
    /// <param name="axes">The titles of the calibration plot's axes.</param>
    public static string Of((double X, double Y)[] roc, (double X, double Y)[] calibration, (string X, string Y) axes)
    {
        var canvas = new SvgCanvas("Validation", Top + Side + 50);
        double[] values = [.. calibration.SelectMany(point => new[] { point.X, point.Y })];
        double slack = values is [] ? 0 : (values.Max() - values.Min()) / 20;
        int left = roc is not [] && double.IsNormal(slack) ? Margin : (SvgCanvas.Width - Side) / 2;
        if (roc is not [])
        {
            Panel(canvas, left, "ROC curve", roc, (0, 1), ("False positive rate", "True positive rate"));
            left += SvgCanvas.Width / 2;
        }

        if (double.IsNormal(slack))
        {
            double from = values.Min() < 0 ? values.Min() - slack : Math.Max(0, values.Min() - slack);
            Panel(canvas, left, "Calibration", calibration, (from, values.Max() + slack), axes);
        }

        return roc is [] && !double.IsNormal(slack) ? "" : canvas.ToString();
    }

    private static void Panel(
        SvgCanvas canvas,
        int left,
        string title,
        (double X, double Y)[] points,
        (double From, double To) range,
        (string X, string Y) axes
    )
    {
        double[] ticks = [.. NiceBinEdges.Between(range.From, range.To, 4).Where(tick => tick >= range.From && tick <= range.To)];
        canvas.Text(left + (Side / 2), Top - 18, title, isBold: true);
        canvas.Axis(left, left + Side, Top + Side, ticks.Select(tick => (X(tick), tick)), axes.X);
        canvas.Line([(left, Top), (left, Top + Side)]);
        canvas.Upright(left - 65, Top + (Side / 2), axes.Y);
        foreach (double tick in ticks)
        {
            canvas.Line([(left - 5, Y(tick)), (left, Y(tick))]);
            canvas.Text(left - 9, Y(tick), ResultTable.TextOf(tick), "end");
        }

        canvas.Line([(left, Top + Side), (left + Side, Top)], width: 0.5);
        canvas.Line(points.Select(point => (X(point.X), Y(point.Y))), 2, SvgCanvas.ColourOf(0));
        foreach (var (x, y) in points)
        {
            canvas.Line([(X(x) - 3, Y(y)), (X(x) + 3, Y(y))], 6, SvgCanvas.ColourOf(0));
        }

        double X(double value) => left + (Side * (value - range.From) / (range.To - range.From));
        double Y(double value) => Top + Side - (X(value) - left);
    }
}
