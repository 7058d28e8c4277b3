using System.Net;
using System.Text;

namespace DemoFl.Analytics.Studies;

/// <summary>An inline SVG figure. Text is escaped, and lines take the page's text colour.</summary>
internal sealed class SvgCanvas(string title)
{
    public const int Width = 800;

    /// <summary>The distance between the lines of a wrapped text.</summary>
    public const int LineHeight = 16;

    /// <summary>The length of the line that stands for a series in a legend, with the gap after it.</summary>
    public const int SwatchWidth = 36;

    private readonly StringBuilder _body = new();

    public void Text(double x, double y, string text, string anchor = "middle", bool isBold = false) =>
        AddText(
            $"x=\"{x:0.#}\" y=\"{y + 4:0.#}\" text-anchor=\"{anchor}\" fill=\"currentColor\"{(isBold ? " font-weight=\"bold\"" : "")}",
            text
        );

    /// <summary>Writes a text in as many lines as it needs, and returns their height.</summary>
    public int Paragraph(double x, double y, string text, double width, string anchor = "start", bool isBold = false)
    {
        string[] lines = FigureText.Wrap(text, width, isBold);
        foreach (var (index, line) in lines.Index())
        {
            Text(x, y + (LineHeight * index), line, anchor, isBold);
        }

        return LineHeight * lines.Length;
    }

    /// <summary>Writes sentences over the whole width, each from a new line, and returns their height.</summary>
    public int Caption(double y, IEnumerable<string> sentences)
    {
        int height = 0;
        foreach (string sentence in sentences)
        {
            height += Paragraph(0, y + height, sentence, Width) + 2;
        }

        return height;
    }

    /// <summary>Writes a legend from left to right and in as many rows as it needs, and returns its height.</summary>
    public int Legend(double left, double y, string heading, IEnumerable<(string Label, SeriesStyle Style)> entries)
    {
        int above = heading is "" ? 0 : Paragraph(left, y, heading, Width - left, isBold: true) + 2;
        int rowHeight = 0;
        double x = left;
        foreach (var (label, style) in entries)
        {
            double width = SwatchWidth + FigureText.WidthOf(label);
            if (x > left && x + width > Width)
            {
                above += rowHeight;
                x = left;
            }

            Swatch(x, y + above, style);
            rowHeight = Paragraph(x + SwatchWidth, y + above, label, Width - x - SwatchWidth) + 2;
            x += width + 16;
        }

        return above + rowHeight;
    }

    public void Swatch(double x, double y, SeriesStyle style) => Curve([(x, y), (x + SwatchWidth - 8, y)], style);

    /// <summary>The title of a vertical axis. Further lines go to its left.</summary>
    public void Upright(double x, double y, string text, double length)
    {
        foreach (var (index, line) in Enumerable.Reverse(FigureText.Wrap(text, length)).Index())
        {
            string place = $"translate({x - (LineHeight * index):0.#} {y:0.#})";
            AddText($"transform=\"{place} rotate(-90)\" text-anchor=\"middle\" fill=\"currentColor\"", line);
        }
    }

    public void Line(IEnumerable<(double X, double Y)> points, double width = 1, string colour = "currentColor") =>
        Add($"""<polyline points="{TextOf(points)}" fill="none" stroke="{colour}" stroke-width="{width:0.#}"/>""");

    public void Curve(IEnumerable<(double X, double Y)> points, SeriesStyle style)
    {
        string dashes = style.Dashes is "" ? "" : $" stroke-dasharray=\"{style.Dashes}\"";
        Add($"""<polyline points="{TextOf(points)}" fill="none" stroke="{style.Colour}" stroke-width="2"{dashes}/>""");
    }

    public void Band(IEnumerable<(double X, double Y)> points, string colour) =>
        Add($"""<polygon points="{TextOf(points)}" fill="{colour}" opacity=".15"/>""");

    /// <summary>A pooled estimate, whose width is its interval.</summary>
    public void Diamond(double low, double centre, double high, double y, string colour) =>
        Add($"""<polygon points="{TextOf([(low, y), (centre, y - 7), (high, y), (centre, y + 7)])}" fill="{colour}"/>""");

    /// <summary>Draws a horizontal axis with its ticks and title, and returns the height that they need below it.</summary>
    public int Axis(double left, double right, double y, IEnumerable<(double X, double Value)> ticks, string name)
    {
        Line([(left, y), (right, y)]);
        foreach (var (x, value) in ticks)
        {
            Line([(x, y), (x, y + 5)]);
            Text(x, y + 15, ResultTable.TextOf(value));
        }

        return 30 + Paragraph((left + right) / 2, y + 35, name, right - left, "middle");
    }

    /// <summary>The svg element. It names its font, because the layout rests on the widths of <see cref="FigureText"/>.</summary>
    public string ToSvg(double height) =>
        $"""<svg class="figure" viewBox="0 0 {Width} {height:0}" font-family="Helvetica, Arial, sans-serif" font-size="13" role="img">"""
        + $"<title>{WebUtility.HtmlEncode(title)}</title>{_body}</svg>";

    private static string TextOf(IEnumerable<(double X, double Y)> points) => string.Join(' ', points.Select(p => $"{p.X:0.#},{p.Y:0.#}"));

    private void AddText(string attributes, string text) =>
        Add($"<text {attributes}>{WebUtility.HtmlEncode(TextTable.Printable(text))}</text>");

    private void Add(string element) => _body.Append(element).Append('\n');
}

/// <summary>The colour and the dash pattern of a curve, by their indices.</summary>
internal readonly record struct SeriesStyle(int ColourIndex, int DashIndex)
{
    /// <summary>The number of colours that can be told apart.</summary>
    public const int Colours = 6;

    /// <summary>Okabe and Ito's palette, which readers with colour blindness can tell apart.</summary>
    private static readonly string[] Palette = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];

    private static readonly string[] Patterns = ["", "7 4", "2 3", "9 3 2 3", "13 4", "6 2 2 2 2 2"];

    public string Colour => Palette[ColourIndex % Colours];

    public string Dashes => Patterns[DashIndex % Patterns.Length];

    /// <summary>Once the colours are used up, they repeat with another pattern.</summary>
    public static SeriesStyle Of(int series) => new(series, series / Colours);
}
