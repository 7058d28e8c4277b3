using DemoFl.Consent;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>An approval does not cover what a plan reveals together with answers that its owner was not told of.</summary>
[Slow]
public sealed class CombinedPlanTests : InMemoryFolderTests
{
    private const string AllRows = "sites: [north, east, south, west]\nquestions: {model: {task: regression, formula: y ~ sex}}",
        YoungRows = $"where: age < 90\n{AllRows}";

    private PlannedSites Sites => field ??= new(Folder);

    [Fact]
    public async Task Run_AfterAnotherPlanMakesItRevealARow_NeedsApprovalAgain()
    {
        AddOldPatient(Sites);
        Sites.Decide(AllRows);
        Sites.Decide(YoungRows);
        await Sites.RunAsync(AllRows);

        Assert.Contains("needs approval again", await Sites.RefusalAsync(YoungRows), StringComparison.Ordinal);
        Assert.Contains("singles out one person", Sites.Request(YoungRows, site: 0).Summary!.Worst.Text, StringComparison.Ordinal);
        Sites.Decide(YoungRows, only: 0);
        await Sites.RunAsync(YoungRows);
        await Sites.RunAsync(AllRows);
    }

    [Fact]
    public async Task Run_AnotherPlanIsAnsweredMeanwhile_WithholdsTheQuestionThatWouldRevealARow()
    {
        var other = new PlannedSites(Folder);
        AddOldPatient(Sites, other);
        Sites.Decide(AllRows);
        Sites.Decide(YoungRows);
        Sites.Tamper = state =>
        {
            if (state is { Sums: [_] })
            {
                Task.Run(() => other.RunAsync(AllRows)).Wait();
            }

            return state;
        };

        Assert.Contains("at north, the table has changed, or", await Sites.RefusalAsync(YoungRows), StringComparison.Ordinal);
        Assert.Contains("needs approval again", Assert.Single(Sites.Told), StringComparison.Ordinal);
        Assert.Equal(RequestState.Pending, Sites.StateOf(YoungRows, site: 0));
    }

    [Fact]
    public async Task Request_AmendmentAfterOtherAnswers_ShowsWhatTheUnchangedQuestionsNowReveal()
    {
        AddOldPatient(Sites);
        Sites.Decide(AllRows);
        Sites.Decide($"purpose: Young\n{YoungRows}");
        await Sites.RunAsync(AllRows);

        string[] details = Sites.Request($"purpose: Young\nmin-rows: 11\n{YoungRows}", site: 0).Details;

        Assert.StartsWith("This amends the plan", details[0], StringComparison.Ordinal);
        Assert.Contains(details, line => line.Contains("singles out one person", StringComparison.Ordinal));
    }

    private static void AddOldPatient(params PlannedSites[] all) => Array.ForEach(all, s => s.Hospitals.Rows[0].Add("99,,cook,f,50"));
}
