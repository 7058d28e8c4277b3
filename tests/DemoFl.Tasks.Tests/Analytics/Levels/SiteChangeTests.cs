using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The same question to two sets of sites gives the answer of a site that is in only one.</summary>
[Slow]
public sealed class SiteChangeTests : InMemoryFolderTests
{
    private const string BySex = "regression formula=y~sex";
    private const string ByAge = "regression formula=y~age";
    private const string ByJob = "regression formula=y~job";

    private ChangingSites Sites => field ??= new(Folder);

    [Theory]
    [InlineData(BySex)]
    [InlineData("regression columns=sex")]
    public async Task Newcomer_EveryOwnerApprovesOnce_TheNewSetAnswersAndTheOldIsRetired(string question)
    {
        Assert.Empty(await Sites.AskAsync("abc", question));
        Assert.Equal("abcd", await Sites.AskAsync("abcd", question));
        var request = Assert.Single(Sites.Pending('a'));
        Assert.Equal(request.Id, Assert.Single(Sites.Pending('d')).Id);
        Assert.Contains(request.Details, line => line.StartsWith("New: site-d", StringComparison.Ordinal));

        Sites.Approve("abc");
        Assert.Equal("d", await Sites.AskAsync("abcd", question));
        Assert.Equal(0, Sites.Answers);
        Assert.Empty(await Sites.AskAsync("abc", question));

        Sites.Approve("d");
        Assert.Empty(await Sites.AskAsync("abcd", question));
        Assert.Empty(await Sites.AskAsync("abcd", ByAge));
        Assert.Equal("abc", await Sites.AskAsync("abc", question));
    }

    [Theory]
    [InlineData(ByJob, ByJob)]
    [InlineData(ByJob, "table-one columns=y by=job")]
    [InlineData("statistics", "statistics")]
    public async Task Newcomer_HasOneCook_MustApproveWhatTheOthersHaveAnswered(string earlier, string repeated)
    {
        await AdoptNewcomerWithOneCookAsync(earlier);

        Assert.Equal("d", await Sites.AskAsync("abcd", repeated));
        Assert.Equal(0, Sites.Answers);
        Sites.Approve("d", AskKind.Question);
        Assert.Empty(await Sites.AskAsync("abcd", repeated));
    }

    [Theory]
    [InlineData("table-one columns=sex")]
    [InlineData("table-one columns=job")]
    public async Task Newcomer_AShortQuestionSplitsASignature_IsAdopted(string question)
    {
        Assert.Empty(await Sites.AskAsync("abc", question));
        List<int> summed = [];
        Sites.Tamper = change =>
        {
            summed.Add(change.Signatures.Length);
            return change;
        };

        await Sites.ResultAsync("abcd", question);

        Assert.Contains(summed, words => words % SiteChange.SignatureWords != 0);
    }

    [Fact]
    public async Task Newcomer_HasOneCook_AnswersWhatNobodyHasAnswered()
    {
        await AdoptNewcomerWithOneCookAsync(ByAge);
        Assert.Empty(await Sites.AskAsync("abcd", ByJob));
    }

    [Theory]
    [InlineData("unmarked")]
    [InlineData("marked after signing")]
    [InlineData("unsigned")]
    [InlineData("unasked")]
    public async Task Server_BypassesTheNewcomersTest_OwnersRefuse(string way)
    {
        await AdoptNewcomerWithOneCookAsync(ByJob);
        Sites.Tamper = change =>
            (way, change.Stage) switch
            {
                ("unasked", _) => change with { Stage = SiteChangeStage.Adoption },
                ("unsigned", SiteChangeStage.Consent) => change with { Stage = SiteChangeStage.Adoption },
                (_, SiteChangeStage.Consent) => change with { Marks = [0, 0, 0, 0] },
                ("marked after signing", SiteChangeStage.Adoption) => change with { Marks = [0, 0, 0, 3] },
                _ => change,
            };

        Assert.StartsWith("abc", await Sites.AskAsync("abcd", ByJob), StringComparison.Ordinal);
        Assert.Equal(0, Sites.Answers);
    }

    [Theory]
    [InlineData("abc")]
    [InlineData("abcD")]
    public async Task SiteLeavesOrHasANewKey_ItsQuestionsNeedTheirOwnApproval(string now)
    {
        Assert.Empty(await Sites.AskAsync("abcd", BySex));
        Assert.Empty(await Sites.AskAsync("abcd", ByAge));
        Assert.Equal(now, await Sites.AskAsync(now, BySex));
        string told = string.Join('\n', Sites.Pending('a').SelectMany(request => request.Details));
        Assert.Contains("reveals the totals of site-d", told, StringComparison.Ordinal);
        Assert.Equal(now == "abcD", told.Contains("'site-d' has a new key", StringComparison.Ordinal));

        Sites.Approve(now);
        Assert.Equal(now, await Sites.AskAsync(now, BySex));
        Sites.Approve(now, AskKind.Question);
        Assert.Empty(await Sites.AskAsync(now, BySex));
        Assert.Empty(await Sites.AskAsync(now, ByJob));
        Assert.Equal(now, await Sites.AskAsync(now, ByAge));
        Assert.Equal(now, await Sites.AskAsync(now, "table-one columns=age"));
    }

    [Fact]
    public async Task SiteLeaves_EachColumnWasSummedAgain_PartOfAnEarlierAnswerNeedsApproval()
    {
        Assert.Empty(await Sites.AskAsync("abcd", "regression formula=y~age+sex"));
        Assert.Equal("abc", await Sites.AskAsync("abc", BySex));
        Sites.Approve("abc");
        foreach (string question in new[] { BySex, "table-one columns=age" })
        {
            Assert.Equal("abc", await Sites.AskAsync("abc", question));
            Sites.Approve("abc", AskKind.Question);
            Assert.Empty(await Sites.AskAsync("abc", question));
        }

        Assert.Equal("abc", await Sites.AskAsync("abc", ByAge));
    }

    [Fact]
    public async Task RetiredSet_WasApprovedBefore_NeedsANewApproval()
    {
        await AdoptNewcomerWithOneCookAsync(ByAge);
        Assert.Equal("abc", await Sites.AskAsync("abc", ByAge));
        Sites.Approve("abc");
        Assert.Empty(await Sites.AskAsync("abc", ByAge));

        Assert.Equal("abc", await Sites.AskAsync("abcd", BySex));
    }

    [Fact]
    public async Task Trees_AfterAnAdoption_NeedOneApproval()
    {
        const string Trees = "trees rounds=1 max-depth=1 evaluate=false";
        await AdoptNewcomerWithOneCookAsync(ByAge);

        Assert.Equal("abc", await Sites.AskAsync("abcd", Trees));
        Sites.Approve("abc", AskKind.Question);
        Assert.Empty(await Sites.AskAsync("abcd", Trees));
    }

    [Fact]
    public async Task Adoption_KeepsTheRuleOnChangedRows()
    {
        await AdoptNewcomerWithOneCookAsync(ByAge);
        Sites.Hospitals.Rows[0][0] = "99" + Sites.Hospitals.Rows[0][0][2..];

        Assert.Equal("a", await Sites.AskAsync("abcd", ByAge));
    }

    [Theory]
    [InlineData(5, "d")]
    [InlineData(10, "")]
    public async Task Newcomer_HasCooksWithFiveVisitsEach_CountsThePersons(int cooks, string refusing)
    {
        var sites = new ChangingSites(Folder, new(Folder, Hospitals.Schema, [With(30), With(30), With(30), With(cooks)]));
        const string Question = $"{ByJob} independent-rows=true";
        Assert.Empty(await sites.AskAsync("abc", Question));
        Assert.Equal("abcd", await sites.AskAsync("abcd", Question));
        sites.Approve("abcd");

        Assert.Equal(refusing, await sites.AskAsync("abcd", Question));

        static string[] With(int cooking) =>
            [
                "patient_id,age,load,job,sex,y",
                .. Enumerable.Range(0, 450).Select(i => $"p{i / 5},50,,{JobOf(i / 5, cooking)},f,{i * 37 % 97}"),
            ];

        static string JobOf(int person, int cooking) => person < cooking ? "cook" : ((string[])["clerk", "nurse"])[person % 2];
    }

    [Fact]
    public void Adoption_ExportsTakeTurns_KeepsTheEarlierSetRetired()
    {
        string may = Folder["may.book"];
        string june = Folder["june.book"];
        OwnerBook.Open(may).Adopt("earlier");
        LogInheritance.Add(may, june);
        OwnerBook.Open(june).Adopt("later");
        LogInheritance.Add(june, may);
        OwnerBook.Open(may).Spend(PrivacySpending.Pure(1), PrivacyBudget.Usual);

        Assert.True(LogInheritance.Add(may, june));
        Assert.Equal("later", OwnerBook.Open(june).AdoptedGroup);
    }

    private async Task AdoptNewcomerWithOneCookAsync(string earlier)
    {
        Sites.Hospitals.Rows[3].RemoveAll(row => row.Contains("cook", StringComparison.Ordinal));
        Sites.Hospitals.Rows[3].Add("50,,cook,f,50");
        Assert.Empty(await Sites.AskAsync("abc", earlier));
        Assert.Equal("abcd", await Sites.AskAsync("abcd", BySex));
        Sites.Approve("abcd");
        Assert.Empty(await Sites.AskAsync("abcd", BySex));
    }
}
