using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace DemoFl.Rounds.Reporting;

/// <summary>Turns an inline figure, which takes its size, font and colour from the page, into an SVG file: black on white.</summary>
internal static partial class FigureFile
{
    /// <summary>The file in a run folder.</summary>
    public const string Name = "result-figure.svg";

    /// <summary>An inline figure draws up to its edges.</summary>
    private const int Margin = 10;

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    /// <summary>The <see cref="Name"/> with a prefix, for a run that has several figures.</summary>
    public static string NameOf(string prefix) => $"result-{prefix}figure.svg";

    /// <param name="figure">An svg element with a viewBox.</param>
    /// <exception cref="System.Xml.XmlException">The markup is not well-formed.</exception>
    public static string Of(string figure)
    {
        var root = XElement.Parse(NotXml().Replace(figure, "\uFFFD"), LoadOptions.PreserveWhitespace);
        string[] viewBox = root.Attribute("viewBox")!.Value.Split(' ');
        double[] box = Array.ConvertAll(viewBox, number => double.Parse(number, CultureInfo.InvariantCulture));
        double x = box[0] - Margin;
        double y = box[1] - Margin;
        double width = box[2] + (2 * Margin);
        double height = box[3] + (2 * Margin);
        root.SetAttributeValue("class", null);
        root.SetAttributeValue("viewBox", string.Create(CultureInfo.InvariantCulture, $"{x} {y} {width} {height}"));
        root.SetAttributeValue("width", width);
        root.SetAttributeValue("height", height);
        root.SetAttributeValue("font-family", "Helvetica, Arial, sans-serif");
        var paper = new XElement("rect");
        paper.SetAttributeValue("x", x);
        paper.SetAttributeValue("y", y);
        paper.SetAttributeValue("width", width);
        paper.SetAttributeValue("height", height);
        paper.SetAttributeValue("fill", "white");
        root.AddFirst(paper);
        foreach (var element in root.DescendantsAndSelf())
        {
            element.Name = Svg + element.Name.LocalName;
            foreach (var colour in element.Attributes().Where(attribute => attribute.Value == "currentColor"))
            {
                colour.Value = "black";
            }
        }

        return root.ToString(SaveOptions.DisableFormatting).ReplaceLineEndings("\n") + "\n";
    }

    /// <summary>Characters that HTML tolerates in a label and XML does not.</summary>
    [GeneratedRegex(@"[\x00-\x08\x0B\x0C\x0E-\x1F\uFFFE\uFFFF]")]
    private static partial Regex NotXml();
}
