using System.Globalization;
using System.Net;
using System.Text;

namespace DemoFl.Analytics.Studies;

/// <summary>An inline SVG figure. Text is escaped, and lines take the page's text colour.</summary>
internal sealed class SvgCanvas(string title, int height)
{
    public const int Width = 800;

    /// <summary>Okabe and Ito's palette, which readers with colour blindness can tell apart.</summary>
    private static readonly string[] Palette = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];

    private readonly StringBuilder _body = new();

    public static string ColourOf(int series) => Palette[series % Palette.Length];

    /// <summary>Cuts a label to a number of characters as a reader counts them.</summary>
    public static string Shortened(string label, int length) =>
        new StringInfo(label) is var text && text.LengthInTextElements > length ? $"{text.SubstringByTextElements(0, length - 1)}…" : label;

    public void Text(double x, double y, string text, string anchor = "middle", string colour = "currentColor", bool isBold = false) =>
        AddText(
            $"x=\"{x:0.#}\" y=\"{y + 4:0.#}\" text-anchor=\"{anchor}\" fill=\"{colour}\"{(isBold ? " font-weight=\"bold\"" : "")}",
            text
        );

    /// <summary>The title of a vertical axis.</summary>
    public void Upright(double x, double y, string text) =>
        AddText($"transform=\"translate({x:0.#} {y:0.#}) rotate(-90)\" text-anchor=\"middle\" fill=\"currentColor\"", text);

    public void Line(IEnumerable<(double X, double Y)> points, double width = 1, string colour = "currentColor") =>
        Add($"""<polyline points="{TextOf(points)}" fill="none" stroke="{colour}" stroke-width="{width}"/>""");

    public void Band(IEnumerable<(double X, double Y)> points, string colour) =>
        Add($"""<polygon points="{TextOf(points)}" fill="{colour}" opacity=".15"/>""");

    /// <summary>A horizontal axis with its ticks and title.</summary>
    public void Axis(double left, double right, double y, IEnumerable<(double X, double Value)> ticks, string name)
    {
        Line([(left, y), (right, y)]);
        foreach (var (x, value) in ticks)
        {
            Line([(x, y), (x, y + 5)]);
            Text(x, y + 15, ResultTable.TextOf(value));
        }

        Text((left + right) / 2, y + 35, name);
    }

    public override string ToString() =>
        $"""<svg class="figure" viewBox="0 0 {Width} {height}" font-size="13" role="img">"""
        + $"<title>{WebUtility.HtmlEncode(title)}</title>{_body}</svg>";

    private static string TextOf(IEnumerable<(double X, double Y)> points) => string.Join(' ', points.Select(p => $"{p.X:0.#},{p.Y:0.#}"));

    private void AddText(string attributes, string text) =>
        Add($"<text {attributes}>{WebUtility.HtmlEncode(TextTable.Printable(text))}</text>");

    private void Add(string element) => _body.Append(element).Append('\n');
}
