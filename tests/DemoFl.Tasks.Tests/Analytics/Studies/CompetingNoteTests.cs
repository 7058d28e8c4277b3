using DemoFl.Analytics.Tests.Levels;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A Kaplan-Meier curve has a note on competing risks if its censored rows may have another event.</summary>
public sealed class CompetingNoteTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [{"name": "days", "type": "number"}, {"name": "died", "type": "boolean"},
          {"name": "cause", "type": "string", "categories": ["heart", "stroke", "cancer"]},
          {"name": "status", "type": "string", "categories": ["alive", "heart", "stroke", "cancer"]},
          {"name": "code", "type": "integer", "constraints": {"minimum": 0, "maximum": 3}},
          {"name": "cause_code", "type": "integer", "constraints": {"minimum": 1, "maximum": 3}}]}
        """;

    private static readonly string[] Outcomes =
    [
        "false,,alive,0,",
        "true,heart,heart,1,1",
        "true,stroke,stroke,2,2",
        "true,cancer,cancer,3,3",
    ];

    [Theory]
    [InlineData("cause == 'heart'", true)]
    [InlineData("cause %in% c('heart', 'stroke')", true)]
    [InlineData("cause_code %in% c(1, 2)", true)]
    [InlineData("status %in% c('heart', 'stroke')", true)]
    [InlineData("cause %in% c('heart', 'stroke', 'cancer')", false)]
    [InlineData("status %in% c('heart', 'stroke', 'cancer')", false)]
    [InlineData("code %in% c(1, 2, 3)", false)]
    [InlineData("died %in% TRUE", false)]
    public async Task Ask_AnEventAmongSeveralOutcomes_HasTheNoteOnlyIfAnotherCauseIsCensored(string happened, bool hasNote)
    {
        var sites = new Hospitals(Folder, Schema, [Lines(), Lines(), Lines()]) { KeepsBooks = false };

        var result = await sites.AskAsync($"survival | level=audited | formula=Surv(days, {happened}) ~ 1");

        Assert.Equal(hasNote, result.Notes.Any(note => note.Contains("a competing risk", StringComparison.Ordinal)));
    }

    private static string[] Lines() =>
        ["days,died,cause,status,code,cause_code", .. Enumerable.Range(1, 80).Select(day => $"{day},{Outcomes[day % 4]}")];
}
