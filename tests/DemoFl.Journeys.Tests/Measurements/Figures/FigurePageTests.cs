using DemoFl.Measurements.Figures;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class FigurePageTests
{
    private const string Page = """
        # Figures

        <!-- one: written by scripts/bench figures -->
        old
        <!-- end of one -->

        Text.

        """;

    [Fact]
    public void Replace_TextBetweenTheMarks_ChangesNothingElse()
    {
        string page = FigurePage.Replace(Page, "one", "new\n\n");

        Assert.Equal(Page.Replace("old", "new", StringComparison.Ordinal), page);
        Assert.Equal(page, FigurePage.Replace(page, "one", "new"));
    }

    [Fact]
    public void Replace_PageWithoutTheMarks_SaysWhichAreMissing() =>
        Assert.Contains("end of two", Assert.Throws<MeasurementException>(() => FigurePage.Replace(Page, "two", "new")).Message, StringComparison.Ordinal);

    /// <summary>Data, figures and page are checked in together: drawing anew from the data changes nothing.</summary>
    [Fact]
    public void CheckedIn_DrawnAnew_IsTheSame()
    {
        var workshop = Workshops.CheckedIn;
        string page = File.ReadAllText(FigurePage.PathOf(workshop));

        Assert.All(FigureCommand.ExperimentsOf(workshop), experiment =>
        {
            Assert.All(experiment.Draw(), figure =>
            {
                Assert.Equal(File.ReadAllText(workshop.PathOf(figure.Name, "svg")), figure.Svg);
                Assert.Contains($"(../figures/{figure.Name}.svg)", page, StringComparison.Ordinal);
            });
            Assert.Equal(page, FigurePage.With(page, experiment));
        });
    }
}
