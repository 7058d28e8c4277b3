using System.Xml.Linq;
using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class ChartTests
{
    [Fact]
    public void OfLines_AnyText_IsADocumentThatSaysIt()
    {
        string svg = Chart.OfLines(
            "Loss < 1 & falling",
            "three points",
            Chart.Scale("round", 0),
            Chart.Scale("loss"),
            new Line("one", 0, Stroke.Solid, [new Point(1, 0.9), new Point(2, 0.5, 0.4, 0.6), new Point(3, 0.3)]),
            new Line("two", 1, Stroke.Points, [new Point(2, 0.7)])
        );

        Assert.Superset(new HashSet<string> { "Loss < 1 & falling", "three points", "round", "loss", "one", "two" }, Texts(svg));
    }

    [Fact]
    public void OfBars_Pieces_NamesThemAndTheirSums()
    {
        string svg = Chart.OfBars("t", "s", Chart.Scale("seconds"), [("a", 0), ("b", 1)], [("first", [1, 2]), ("second", [4, 0.5])]);

        Assert.Superset(new HashSet<string> { "seconds", "a", "b", "first", "second", "3.00", "4.50" }, Texts(svg));
    }

    private static HashSet<string> Texts(string svg) =>
        [.. XDocument.Parse(svg).Descendants().Where(e => e.Name.LocalName == "text").Select(t => t.Value.Trim())];
}
