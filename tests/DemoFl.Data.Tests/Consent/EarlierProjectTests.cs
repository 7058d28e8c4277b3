using System.Text.Json.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Consent.Tests;

/// <summary>The versions that release 9 stored as grants of their own become one. The files have that release's members.</summary>
public sealed class EarlierProjectTests : FolderTests
{
    private static readonly ProjectScope Proposed = new(
        ["ada", "bob"],
        [ProjectWork.Studies],
        ["age", "dose", "stay"],
        new DateOnly(2999, 12, 31),
        Risk.Medium,
        FreeArguments: true,
        new ProjectCounts(Questions: 200)
    );

    private ConsentPlace Place => ConsentPlace.Beside(Folder["table.book"]);

    private OwnedProject[] Versions => OwnedProject.VersionsOf(Place, "stays");

    private string States => string.Join(' ', Versions.Select(version => version.Decision.State));

    [Theory]
    [InlineData("Approved Approved Pending", "Replaced Approved Pending")]
    [InlineData("Approved Denied", "Approved Denied")]
    [InlineData("Ended Approved", "Ended Approved")]
    [InlineData("Approved Ended", "Ended Ended")]
    [InlineData("Approved Ended Approved", "Ended Ended Approved")]
    public void Versions_StoredAsGrantsOfTheirOwn_LeaveTheNewestApprovedOne(string stored, string expected)
    {
        foreach (var (number, state) in stored.Split(' ').Index())
        {
            Store(number, state);
        }

        string[] files = Contents();
        Assert.Equal(expected, States);
        Assert.Equal(files, Contents());

        new DecisionStore(Place).Upgrade(TermsOf(0).Request.Id);
        Assert.Equal(expected, States);
        Assert.DoesNotContain(Contents(), content => content.StartsWith("""{"format":2""", StringComparison.Ordinal));
    }

    [Fact]
    public void Scope_NarrowedDifferentlyInEachVersion_IsTheNarrowestAlsoAfterLaterDecisions()
    {
        Store(0, "Approved", Proposed with { Columns = ["age", "stay"], Limits = new(Questions: 15) });
        Store(1, "Approved", Proposed with { Risk = Risk.Low, Limits = new(Questions: 50) });
        Store(2, "Pending", Proposed with { Analysts = ["ada"] });
        Store(3, "Pending");
        var narrowest = Proposed with { Analysts = ["ada"], Columns = ["age", "stay"], Risk = Risk.Low, Limits = new(Questions: 15) };
        Assert.All(Versions, version => Assert.Equal(narrowest.ToJson(), version.Scope.ToJson()));

        Assert.True(Place.Approvals.Decide(Versions[2].Decision, RequestState.Approved));
        Place.Approvals.Submit(TermsOf(4).Request);

        Assert.Equal("Replaced Replaced Approved Pending Pending", States);
        Assert.All(Versions, version => Assert.Equal(narrowest.ToJson(), version.Scope.ToJson()));
    }

    [Theory]
    [InlineData(false, nameof(Risk.Low))]
    [InlineData(true, nameof(Risk.Medium))]
    public void Risk_OfWhichNoRequestHasWarned_IsMediumOnlyIfSheHasSetIt(bool hasSetIt, string risk)
    {
        Store(0, "Approved", change: file =>
        {
            file["ask"]!["disclosures"] = null;
            file["acceptsMediumRisk"] = hasSetIt;
        });

        Assert.Equal(risk, $"{Assert.Single(Versions).Scope.Risk}");
    }

    [Theory]
    [InlineData("narrowed")]
    [InlineData("state")]
    public void Version_WhoseNarrowingOrStateIsDamaged_BlocksTheOthers(string member)
    {
        Store(0, "Approved");
        Store(1, "Ended", change: file => file[member] = "?");

        Assert.Throws<InvalidDataException>(() => Gate.Silent.Decide(new Section(Place, TermsOf(0).Request)));
        Assert.Throws<InvalidDataException>(() => Gate.Silent.Decide(new Section(Place, TermsOf(2).Request)));
    }

    [Fact]
    public void Record_DeletedAfterTheMigration_LeavesNoApproval()
    {
        Store(0, "Approved");
        Assert.True(Versions[0].Narrow(Proposed with { Columns = ["age"] }));

        File.Delete(Assert.Single(Directory.GetFiles(Place.Folder, "*.project")));

        Assert.Equal("Pending", States);
    }

    private static ProjectTerms TermsOf(int number) => new("stays", $"Version {number}", ["a", "b", "c"], 3, 3, "", null, null, Proposed);

    private string[] Contents() => [.. Directory.GetFiles(Place.Folder).Order(StringComparer.Ordinal).Select(File.ReadAllText)];

    private void Store(int number, string state, ProjectScope? narrowed = null, Action<JsonNode>? change = null)
    {
        var terms = TermsOf(number);
        var file = JsonNode.Parse(
            $$"""
            {"format":2,"ask":{"kind":"project","terms":{{JsonValue.Create(terms.Text).ToJsonString()}},"title":"The project stays",
            "version":"","sketch":"","approvedSketch":"","author":"ada","purpose":"","summary":null,"details":[],
            "disclosures":["risk=medium"]},"state":"{{state}}","time":"2026-01-0{{number + 1}}T00:00:00+00:00","note":null,
            "narrowed":{{narrowed?.ToJson() ?? "null"}},"inheritsNarrowing":false,"passedAt":null,"wasDenied":false}
            """
        )!;
        change?.Invoke(file);
        Directory.CreateDirectory(Place.Folder);
        File.WriteAllText(Path.Combine(Place.Folder, $"{terms.Request.Id}.json"), file.ToJsonString());
    }
}
