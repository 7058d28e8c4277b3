using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Consent;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class RequestDetailTests
{
    [Theory]
    [InlineData("""config={"lr":0.1,"sites":["Z\u00FCrich","a, b"]}""", "config={lr: 0.1, sites: [Zürich, 'a, b']}")]
    [InlineData("config={no JSON", "config={no JSON")]
    public void Settings_WithAMap_AreShownAsInAJobFile(string setting, string shown)
    {
        var job = new JobRequest("01", "run", 7, "", "training", "", "", "", [], [setting], []);

        var text = RequestText.Of(new Decision(Ask.OfJob(job), RequestState.Pending, default));

        Assert.Contains($"settings: {shown}", text.Details.SelectMany(section => section.Lines));
    }

    [Fact]
    public void NewFindings_AddedTwice_HaveDifferentNumbers()
    {
        var request = new Ask(AskKind.Plan, "terms", "A plan");
        DisclosureFinding[] added = [new(FindingKind.ChangedRows, ["'doses'"], [], Persons: 1)];

        request = request with { Details = [.. StoredPlanDetails.With(request, added)] };
        var headings = StoredPlanDetails.With(request, added).Where(line => !line.StartsWith(' '));

        Assert.Equal(["New finding 2", "New finding 1"], headings.Select(line => line.Split(',')[0]));
    }
}
