namespace DemoFl.Analytics.Studies;

/// <summary>Survival curves with their 95 % bands, above the numbers at risk.</summary>
internal static class SurvivalPlot
{
    private const int Left = 130,
        Right = 770,
        Top = 15,
        Bottom = 315,
        RowHeight = 20;

    public static string Of(SurvivalCurve[] curves, double[] ticks, string time)
    {
        double end = curves.Max(curve => curve.Points[^1].Time);
        if (end == 0)
        {
            return "";
        }

        var canvas = new SvgCanvas("Survival curves", Bottom + 70 + (RowHeight * curves.Length));
        canvas.Axis(Left, Right, Bottom, ticks.Select(tick => (X(tick), tick)), time);
        canvas.Text(0, Y(0.5), "Survival", "start");
        canvas.Text(0, Bottom + 50, "At risk", "start");
        for (double share = 0; share <= 1; share += 0.25)
        {
            canvas.Line([(Left, Y(share)), (Right, Y(share))], width: 0.15);
            canvas.Text(Left - 8, Y(share), $"{share:0.00}", "end");
        }

        foreach (var (index, curve) in curves.Index())
        {
            var (colour, y) = (SvgCanvas.ColourOf(index), Bottom + 70 + (RowHeight * index));
            canvas.Band([.. Steps(curve, p => p.High), .. Steps(curve, p => p.Low).Reverse()], colour);
            canvas.Line(Steps(curve, p => p.Survival), 2, colour);
            canvas.Text(0, y, curve.Group, "start", colour);
            foreach (var point in ticks.Select(curve.At).OfType<SurvivalPoint>().Distinct())
            {
                canvas.Text(X(point.Time), y, $"{point.AtRisk}", colour: colour);
            }
        }

        return canvas.ToString();

        double X(double value) => double.Lerp(Left, Right, value / end);
        static double Y(double share) => double.Lerp(Bottom, Top, share);
        IEnumerable<(double, double)> Steps(SurvivalCurve curve, Func<SurvivalPoint, double> value) =>
            curve.Points.SelectMany((p, i) => new[] { (X(p.Time), Y(value(curve.Points[Math.Max(0, i - 1)]))), (X(p.Time), Y(value(p))) });
    }
}
