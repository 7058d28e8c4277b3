using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace DemoFl.Measurements.Figures.Charts;

/// <summary>Figures as SVG documents, in one look, on a white ground, so that they can be read on any page.</summary>
internal static class Chart
{
    private const int Width = 760;
    private const int Height = 440;

    /// <summary>A line of more points than this is drawn without a mark at each.</summary>
    private const int MarkersAtMost = 20;

    /// <summary>A linear axis; unspecified limits fit the data.</summary>
    public static Axis Scale(string title, double from = double.NaN, double to = double.NaN) =>
        new LinearAxis
        {
            Title = title,
            Minimum = from,
            Maximum = to,
        };

    /// <summary>A logarithmic axis.</summary>
    public static Axis Decades(string title) => new LogarithmicAxis { Title = title };

    /// <summary>Lines, each within the band of its points' smallest and largest values.</summary>
    public static string OfLines(string title, string subtitle, Axis x, Axis y, params IReadOnlyCollection<Line> lines)
    {
        var chart = Empty(title, subtitle);
        x.Position = AxisPosition.Bottom;
        chart.Axes.Add(Styled(x));
        chart.Axes.Add(Styled(y));
        foreach (var line in lines.Where(l => l.Points.Any(p => p.High > p.Low)))
        {
            var band = new AreaSeries { Color = OxyColors.Transparent, Fill = OxyColor.FromAColor(45, Palette.Colours[line.Colour]) };
            band.Points.AddRange(line.Points.Select(p => new DataPoint(p.X, p.High)));
            band.Points2.AddRange(line.Points.Select(p => new DataPoint(p.X, p.Low)));
            chart.Series.Add(band);
        }

        foreach (var line in lines)
        {
            var colour = Palette.Colours[line.Colour];
            var series = new LineSeries
            {
                Title = line.Name,
                Color = colour,
                StrokeThickness = line.Stroke == Stroke.Points ? 0 : 2,
                MarkerFill = colour,
                MarkerSize = 3.5,
                Dashes = line.Stroke switch
                {
                    Stroke.Dashed => [4, 3],
                    Stroke.Dotted => [1, 3],
                    _ => null,
                },
                MarkerType =
                    line.Stroke != Stroke.Dotted && line.Points.Count <= MarkersAtMost ? Palette.Marks[line.Colour] : MarkerType.None,
            };
            series.Points.AddRange(line.Points.Select(p => new DataPoint(p.X, p.Y)));
            chart.Series.Add(series);
        }

        return ToSvg(chart);
    }

    /// <summary>Horizontal stacked bars with totals.</summary>
    /// <param name="title">The title.</param>
    /// <param name="subtitle">The experiment's settings.</param>
    /// <param name="value">The horizontal axis.</param>
    /// <param name="parts">The stacked series.</param>
    /// <param name="bars">A name and one value per series.</param>
    public static string OfBars(
        string title,
        string subtitle,
        Axis value,
        IReadOnlyList<(string Name, int Colour)> parts,
        IReadOnlyList<(string Name, double[] Pieces)> bars
    )
    {
        var chart = Empty(title, subtitle);
        value.Position = AxisPosition.Bottom;
        value.Minimum = 0;
        value.MaximumPadding = 0.08;
        chart.Axes.Add(Styled(value));
        chart.Axes.Add(
            new CategoryAxis
            {
                Position = AxisPosition.Left,
                ItemsSource = bars.Select(b => b.Name).ToArray(),
                StartPosition = 1,
                EndPosition = 0,
                GapWidth = 0.7,
                TickStyle = TickStyle.None,
            }
        );
        for (int part = 0; part < parts.Count; part++)
        {
            var series = new BarSeries
            {
                Title = parts[part].Name,
                FillColor = Palette.Colours[parts[part].Colour],
                IsStacked = true,
            };
            series.Items.AddRange(bars.Select(b => new BarItem(b.Pieces[part])));
            chart.Series.Add(series);
        }

        for (int bar = 0; bar < bars.Count; bar++)
        {
            double sum = bars[bar].Pieces.Sum();
            chart.Annotations.Add(
                new TextAnnotation
                {
                    Text = sum < 10 ? $"{sum:0.00}" : $"{sum:0.0}",
                    TextPosition = new DataPoint(sum, bar),
                    Offset = new ScreenVector(4, 0),
                    StrokeThickness = 0,
                    TextHorizontalAlignment = HorizontalAlignment.Left,
                    TextVerticalAlignment = VerticalAlignment.Middle,
                }
            );
        }

        return ToSvg(chart);
    }

    private static string ToSvg(PlotModel chart) =>
        new SvgExporter
        {
            Width = Width,
            Height = Height,
            TextMeasurer = new RoomyText(),
        }.ExportToString(chart) + "\n";

    private static PlotModel Empty(string title, string subtitle)
    {
        var chart = new PlotModel
        {
            Title = title,
            Subtitle = subtitle,
            Background = OxyColors.White,
            DefaultFont = "Arial, Helvetica, sans-serif",
            TitleFontSize = 17,
            SubtitleFontSize = 12,
            Padding = new OxyThickness(12),
            PlotAreaBorderThickness = new OxyThickness(1, 0, 0, 1),
            PlotAreaBorderColor = OxyColors.Gray,
        };
        chart.Legends.Add(
            new Legend
            {
                LegendPosition = LegendPosition.BottomCenter,
                LegendPlacement = LegendPlacement.Outside,
                LegendOrientation = LegendOrientation.Horizontal,
                LegendSymbolLength = 28,
                LegendPadding = 16,
            }
        );
        return chart;
    }

    private static Axis Styled(Axis axis)
    {
        axis.MajorGridlineStyle = LineStyle.Solid;
        axis.StringFormat = "#,0.###";
        axis.MajorGridlineColor = OxyColor.FromRgb(227, 232, 237);
        axis.TickStyle = TickStyle.None;
        axis.AxisTitleDistance = 8;
        axis.IntervalLength = 45;
        axis.MaximumPadding = Math.Max(axis.MaximumPadding, 0.02);
        return axis;
    }

    /// <summary>Overestimates text widths, because the viewer's font may be wider.</summary>
    private sealed class RoomyText() : PdfRenderContext(Width, Height, OxyColors.White)
    {
        private const double Room = 1.4;

        public override OxySize MeasureText(string text, string fontFamily, double fontSize, double fontWeight)
        {
            var size = base.MeasureText(text, fontFamily, fontSize, fontWeight);
            return new OxySize(size.Width * Room, size.Height * 1.3);
        }
    }
}
