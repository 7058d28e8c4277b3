namespace DemoFl.Analytics.Studies;

/// <summary>Survival curves with their 95 % bands, a legend and the test, above the numbers at risk.</summary>
internal static class SurvivalPlot
{
    private const int Left = 160,
        Right = 770,
        Top = 15,
        Bottom = 335,
        RowHeight = 20,
        MaxLabel = 20;

    /// <param name="groups">Each group's curve of survival.</param>
    /// <param name="ticks">The times on the axis.</param>
    /// <param name="time">The axis's title.</param>
    /// <param name="test">The log-rank test, or null.</param>
    /// <param name="incidences">Curves of cumulative incidence to draw instead, or null.</param>
    public static string Of(
        (string Label, SurvivalCurve Curve)[] groups,
        double[] ticks,
        string time,
        TestResult? test,
        (string Label, SurvivalCurve Curve)[]? incidences = null
    )
    {
        double end = groups.Max(group => group.Curve.Points[^1].Time);
        if (end == 0)
        {
            return "";
        }

        var lines = incidences ?? groups;
        var canvas = new SvgCanvas(
            incidences is null ? "Survival curves" : "Cumulative incidence",
            Bottom + 80 + (RowHeight * groups.Length)
        );
        canvas.Axis(Left, Right, Bottom, ticks.Select(tick => (X(tick), tick)), time);
        canvas.Line([(Left, Top), (Left, Bottom)]);
        canvas.Upright(Left - 50, Y(0.5), incidences is null ? "Survival probability" : "Cumulative incidence");
        foreach (double share in Enumerable.Range(0, 6).Select(fifth => fifth / 5.0))
        {
            canvas.Line([(Left - 5, Y(share)), (Left, Y(share))]);
            canvas.Text(Left - 9, Y(share), $"{share:0.0}", "end");
        }

        canvas.Text(0, Bottom + 58, "Number at risk", "start", isBold: true);
        foreach (var (index, (_, curve)) in lines.Index())
        {
            canvas.Band([.. Steps(curve, p => p.High), .. Steps(curve, p => p.Low).Reverse()], SvgCanvas.ColourOf(index));
            canvas.Line(Steps(curve, p => p.Survival), 2, SvgCanvas.ColourOf(index));
        }

        foreach (var (index, (label, curve)) in groups.Index())
        {
            string colour = incidences is null ? SvgCanvas.ColourOf(index) : "currentColor";
            int y = Bottom + 80 + (RowHeight * index);
            canvas.Text(0, y, SvgCanvas.Shortened(label, MaxLabel), "start", colour);
            foreach (var point in AtRisk(curve))
            {
                canvas.Text(X(point.Time), y, $"{point.AtRisk}");
            }
        }

        if (lines.Length > 1)
        {
            // Curves that stay high leave the lower left corner free, and those that fall early the upper right one.
            bool fallsEarly = groups.Any(g =>
                g.Curve.Points.Exists(p => p.Time <= 0.35 * end && p.Survival < 0.1 + (0.07 * groups.Length))
            );
            var (x, top) = fallsEarly ? (Right - 230, Top + 10) : (Left + 20, Bottom - (RowHeight * (groups.Length + 1)));
            if (incidences is not null)
            {
                (x, top) = (Left + 20, Top + 10);
            }

            foreach (var (index, (label, _)) in lines.Index())
            {
                canvas.Line([(x, top + (RowHeight * index)), (x + 24, top + (RowHeight * index))], 2, SvgCanvas.ColourOf(index));
                canvas.Text(x + 32, top + (RowHeight * index), SvgCanvas.Shortened(label, 2 * MaxLabel), "start");
            }

            canvas.Text(x, top + (RowHeight * groups.Length), test is null ? "" : $"Log-rank {test.Probability}", "start");
        }

        return canvas.ToString();

        double X(double value) => double.Lerp(Left, Right, value / end);
        static double Y(double share) => double.Lerp(Bottom, Top, double.IsNaN(share) ? 0 : share);

        // Where intervals are merged, the number stands at the last edge before the tick.
        IEnumerable<SurvivalPoint> AtRisk(SurvivalCurve curve) =>
            ticks
                .Where(tick => tick <= curve.Points[^1].Time)
                .Select(tick => curve.At(tick) ?? curve.Points.FindLast(point => point.Time <= tick)!)
                .DistinctBy(point => point.Time);

        IEnumerable<(double, double)> Steps(SurvivalCurve curve, Func<SurvivalPoint, double> value)
        {
            double before = curve.Before(0);
            foreach (
                var point in curve.Points.Where((p, i) => i == 0 || i == curve.Points.Count - 1 || value(p) != value(curve.Points[i - 1]))
            )
            {
                yield return (X(point.Time), Y(before));
                before = value(point);
                yield return (X(point.Time), Y(before));
            }
        }
    }
}
