using System.Globalization;
using System.Net;
using System.Text;
using System.Xml;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;

namespace DemoFl.Cli.Output.Curves;

/// <summary>Renders a run report as a self-contained SVG. Its own background keeps it legible on light and dark pages.</summary>
internal static class ReportDrawing
{
    private const int Width = 760;
    private const int Top = 78;
    private const int Each = 172;
    private const int Left = 76;
    private const int Right = Width - 28;

    /// <summary>More points than pixels would only enlarge the file.</summary>
    private const int MostPoints = 1400;

    private const string Style = """
        text { font: 13px system-ui, "Segoe UI", Roboto, "DejaVu Sans", sans-serif; fill: #171c2b; } .title { font-size: 18px; font-weight: 700; } .name { font-weight: 600; }
        .value { font-size: 18px; font-weight: 700; } .soft { fill: #566078; font-size: 12px; font-weight: 400; } .ground { fill: #fff; stroke: #dcdfe8; } .grid { stroke: #dcdfe8; }
        .line { fill: none; stroke: #5b46d6; stroke-width: 2.2; stroke-linejoin: round; } .area { fill: #5b46d6; opacity: .09; } .last { fill: #5b46d6; }
        @media (prefers-color-scheme: dark) {
          text { fill: #eceff8; } .soft { fill: #a4aec6; } .ground { fill: #181d2a; stroke: #2c3447; } .grid { stroke: #2c3447; }
          .line { stroke: #a597ff; } .area, .last { fill: #a597ff; }
        }
        """;

    /// <param name="report">A report with at least one committed round.</param>
    public static string Of(RunReport report)
    {
        Curve[] curves = [.. Curve.Of(report)];
        int height = Top + (Each * curves.Length);
        string title = Short(report.Job.GetValueOrDefault(ModelKeys.Model.Key) ?? "A run");
        string rounds = report.Rounds[^1].Progress?.ToString()
            ?? $"{report.Rounds.Count} {(report.Rounds.Count == 1 ? "round" : "rounds")}";
        string about = report switch
        {
            { Reason: "" } => rounds,
            { Succeeded: true } => report.Reason,
            _ => $"{rounds}; {report.Reason}",
        };
        var picture = new StringBuilder();
        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{Width}" height="{height}" viewBox="0 0 {Width} {height}" role="img" aria-labelledby="title">
            <title id="title">{Text(
                $"{title}: {string.Join(", ", curves.Select(c => $"{c.Title.ToLowerInvariant()} {c.Show(c.Points[^1].Value)}"))}"
            )}</title>
            <style>
            {Style}
            </style>
            <rect class="ground" x=".5" y=".5" width="{Width - 1}" height="{height - 1}" rx="10"/>
            <text class="title" x="24" y="34">{Text(title)}</text>
            <text class="soft" x="24" y="54">{Text(Short(about))}</text>

            """
        );
        for (int i = 0; i < curves.Length; i++)
        {
            Draw(picture, curves[i], Top + (Each * i));
        }

        return picture.Append("</svg>\n").ToString();
    }

    private static void Draw(StringBuilder picture, Curve curve, int top)
    {
        double first = curve.Points[0].Round,
            last = Math.Max(curve.Points[^1].Round, first + 1);
        double X(ulong round) => Left + ((Right - Left) * (round - first) / (last - first));
        double Y(double value)
        {
            double shown = Math.Clamp(value, curve.Low, curve.High);
            double fraction = (shown - curve.Low) / (curve.High - curve.Low);
            return top + 30 + (100 * (1 - fraction));
        }

        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <text class="name" x="24" y="{top + 10}">{curve.Title}<tspan class="soft" dx="8">{Text(curve.About)}</tspan></text>
            <text class="value" x="{Right}" y="{top + 12}" text-anchor="end">{curve.Show(curve.Points[^1].Value)}</text>

            """
        );
        foreach (double value in new[] { curve.Low, (curve.Low + curve.High) / 2, curve.High })
        {
            picture.Append(
                CultureInfo.InvariantCulture,
                $"""
                <line class="grid" x1="{Left}" x2="{Right}" y1="{Y(value):0.#}" y2="{Y(value):0.#}"/>
                <text class="soft" x="{Left - 10}" y="{Y(value) + 4:0.#}" text-anchor="end">{curve.Show(value)}</text>

                """
            );
        }

        string line = string.Join(
            'L',
            Thinned(curve.Points).Select(p => string.Create(CultureInfo.InvariantCulture, $"{X(p.Round):0.#} {Y(p.Value):0.#}"))
        );
        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <path class="area" d="M{line}V{Y(curve.Low):0.#}H{X(curve.Points[0].Round):0.#}z"/>
            <path class="line" d="M{line}"/>
            <circle class="last" cx="{X(curve.Points[^1].Round):0.#}" cy="{Y(curve.Points[^1].Value):0.#}" r="4"/>
            <text class="soft" x="{Left}" y="{top + 148}">round {curve.Points[0].Round}</text>
            <text class="soft" x="{Right}" y="{top + 148}" text-anchor="end">{(
                curve.Points.Count > 1 ? $"{curve.Points[^1].Round}" : ""
            )}</text>

            """
        );
    }

    /// <summary>Downsamples to the minimum and maximum of each chunk, which preserves peaks.</summary>
    private static IReadOnlyList<(ulong Round, double Value)> Thinned(IReadOnlyList<(ulong Round, double Value)> points)
    {
        if (points.Count <= MostPoints)
        {
            return points;
        }

        List<(ulong Round, double Value)> kept = [];
        int chunkSize = (2 * points.Count / MostPoints) + 1;
        foreach (var chunk in points.Chunk(chunkSize))
        {
            var extremes = new[] { chunk.MinBy(p => p.Value), chunk.MaxBy(p => p.Value) };
            kept.AddRange(extremes.Distinct().OrderBy(p => p.Round));
        }

        kept.Add(points[^1]);
        return kept;
    }

    private static string Short(string text) => text.Length > 90 ? $"{text[..89]}…" : text;

    /// <summary>Escapes text, so that a file or model name cannot inject markup.</summary>
    private static string Text(string text) =>
        WebUtility.HtmlEncode(string.Concat(text.Select(c => XmlConvert.IsXmlChar(c) || char.IsSurrogate(c) ? c : '\uFFFD')));
}
