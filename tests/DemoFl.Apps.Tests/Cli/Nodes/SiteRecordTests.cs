using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Consent;
using DemoFl.Node;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class SiteRecordTests : FolderTests
{
    private string Book => Folder["table.book"];

    private OwnerTableSource Source => OwnerTableSource.WithoutRows(Book);

    [Fact]
    public void Read_AfterARestart_HasOneSetForEachJob_AndThoseOfRelease6()
    {
        string ids = string.Join(',', IdsOf(4).Select(id => $"\"{id}\""));
        File.WriteAllText(LoggedFit.PathOf(Book), $$"""{"run":"{{new RunId(1)}}","sites":[{{ids}}],"isEvaluation":false}""" + "\n");
        new LoggedFit($"{new RunId(2)}", IdsOf(9), IsEvaluation: false) { Kind = FitKind.Attempt }.AppendTo(Book);
        Read().Add(new SiteSet(new RunId(3), SitesOf(5), SiteSetKind.Invited, kMin: 3));
        Read().Add(new SiteSet(new RunId(3), SitesOf(6), SiteSetKind.Invited, kMin: 3));
        Read().Add(new SiteSet(new RunId(4), SitesOf(7), SiteSetKind.Fixed, kMin: 5));
        Directory.CreateDirectory(Folder["fixed-parties"]);
        File.WriteAllBytes(Folder["fixed-parties", $"{new RunId(5)}"], Hash256.Of([5]).ToArray());

        var record = Read();

        var sets = RecordedSets.In(record).Select(set => $"{set.Run.Value} {set.Sites.Count} {set.Kind} {set.KMin}");
        Assert.Equal(["1 4 Invited 0", "3 6 Invited 3", "4 7 Fixed 5"], sets);
        Assert.Equal(SitesOf(7), record.Entries[^1].Sites);
        Assert.Equal(Hash256.Of([5]), Assert.Single(RecordedSets.DigestsIn(record)));
    }

    [Fact]
    public void Read_PartiesFixedInAJobThatIsNotCompared_AreNoKnownSet()
    {
        new PartySetStore(Folder.Path).Store(new RunId(5), Hash256.Of([5]));

        Assert.Empty(RecordedSets.DigestsIn(Read()));
    }

    [Fact]
    public void Read_TrainingUnderTheRunIdOfAQuery_HasTheQueryButNotThePreparation()
    {
        var book = OwnerBook.Open(Book);
        var query = new LoggedQuestion($"{new RunId(1)}", "ada", "statistics of age", "strict", 10, IdsOf(4), [new(40, 40, [], [])]);
        book.EnterQuestion(query);
        new LoggedFit(query.Run, IdsOf(5), IsEvaluation: false) { Kind = FitKind.Attempt }.AppendTo(Book);
        book.EnterQuestion(query with { Text = "preparation of training on age", Sites = IdsOf(5) });

        var record = Read();

        Assert.Equal([SiteSetKind.Query, SiteSetKind.Preparation, SiteSetKind.Attempt], record.Entries.Select(entry => entry.Kind));
        Assert.Equal(SitesOf(4), Assert.Single(RecordedSets.In(record)).Sites);
    }

    [Fact]
    public async Task Read_OneFileForCodeAndForStudies_HasTheSetsOfBoth()
    {
        string table = Folder.Write("heart.csv", "age,died\n50,0\n60,1\n");
        var specs = new Dictionary<string, string> { ["code"] = $"code:{table}", ["study"] = $"csv:{table}" };
        var data = new DataSettings(specs, new DataPartition(), Threads: 1) { Code = new() { Python = "python3" } };
        using var owner = new DataOwner(policy: null, Folder["keys"]);
        using var datasets = new DatasetCatalog(data, owner, ["ada"]);
        await datasets.OpenAsync(isForOneJob: false, NullLoggerFactory.Instance, CancellationToken.None);
        var ofCode = OwnerTableSource.WithoutRows(Assert.IsType<TableLog>(datasets.Find("code")!.TableLogOf(0)).Book);
        var ofStudy = data.SourceFor(owner, "study")!.TableOf(0);

        Read(ofCode).Add(new SiteSet(new RunId(1), SitesOf(4), SiteSetKind.Fixed, kMin: 3));
        Read(ofStudy).Add(new SiteSet(new RunId(2), SitesOf(3), SiteSetKind.Fixed, kMin: 3));

        Assert.All([ofCode, ofStudy], source => Assert.Equal([4, 3], Read(source).Entries.Select(set => set.Sites.Count)));
    }

    [Fact]
    public void Ask_BesideLevelStrict_LeavesOneRequest_WhoseApprovalCoversBoth()
    {
        var strict = new FitSites(() => Source, ["age"], kMin: 3);
        strict.AdmitPreparation(OrderOf(run: 1, sites: 4));

        Assert.Contains("demofl approve", Read().Ask(SitesOf(3), exposed: default), StringComparison.Ordinal);
        Assert.Throws<NoAnswerException>(() => strict.AdmitPreparation(OrderOf(run: 2, sites: 3)));
        Source.Approvals.Decide(Assert.Single(Source.Approvals.All), RequestState.Approved);

        Assert.Null(Read().Ask(SitesOf(3), exposed: default));
        strict.AdmitPreparation(OrderOf(run: 2, sites: 3));
    }

    [Theory]
    [InlineData("statistics of age", true)]
    [InlineData("preparation of training on age", false)]
    public void Strict_OtherSitesUnderTheSameRunId_NeedAnApprovalOnlyAfterAQuery(string text, bool asks)
    {
        var earlier = new LoggedQuestion($"{new RunId(1)}", "ada", text, "strict", 10, IdsOf(4), [new(40, 40, [], [])]);
        OwnerBook.Open(Book).EnterQuestion(earlier);
        var strict = new FitSites(() => Source, ["age"], kMin: 3);

        var refusal = Record.Exception(() => strict.AdmitPreparation(OrderOf(run: 1, sites: 3)));

        Assert.Equal(asks ? typeof(NoAnswerException) : null, refusal?.GetType());
    }

    [Fact]
    public void StrictCode_AnInvitedSiteIsNotInTheFirstRound_NeedsAnApproval()
    {
        Read().Add(new SiteSet(new RunId(1), SitesOf(4), SiteSetKind.Invited, kMin: 3));
        var sites = new JobSites(new RunId(2), ReadForStrictCode());
        sites.Invite(new ServerMessage.SitesInvited(SitesOf(4)));

        Assert.Equal(DeclineCause.ChangedSites, sites.Refusal(OrderOf(run: 2, sites: 3), isFixed: false, mayExpose: false)?.Cause);
    }

    [Theory]
    [InlineData(true, false, null)]
    [InlineData(true, true, DeclineCause.ChangedSites)]
    [InlineData(false, false, DeclineCause.ChangedSites)]
    internal void Refusal_OneSiteMoreThanEarlier_IsWaivedOnlyForAnAllowedContinue(bool allowsContinue, bool isFixed, DeclineCause? cause)
    {
        Read().Add(new SiteSet(new RunId(1), SitesOf(4), SiteSetKind.Fixed, kMin: 3));
        var policy = new NodePolicy { AllowsContinue = allowsContinue };
        var settings = new NodeSettings(new RunId(2), SitesOf(1)[0], default, CanLead: true, policy) { Sites = ReadForStrictCode() };
        var order = OrderOf(run: 2, sites: 5) with { Terms = new(TableRun.Filling, default, 2), HasFixedParties = isFixed };

        Assert.Equal(cause, new FixedParties(settings).Refusal(order)?.Cause);
    }

    [Fact]
    public void StrictCode_ASiteDropsOutLater_RecordsTheFirstRoundAndAsksNothing()
    {
        Read().Add(new SiteSet(new RunId(1), SitesOf(4), SiteSetKind.Invited, kMin: 3));
        var sites = new JobSites(new RunId(2), ReadForStrictCode());
        List<NodeEffect> effects = [];
        sites.Invite(new ServerMessage.SitesInvited(SitesOf(5)));

        sites.BeforeVector(OrderOf(run: 2, sites: 4), isFixed: false, effects);

        Assert.Equal(SitesOf(4), Assert.IsType<NodeEffect.RecordSites>(Assert.Single(effects)).Set.Sites);
        Assert.Null(sites.Refusal(OrderOf(run: 2, sites: 3), isFixed: false, mayExpose: false));
    }

    [Fact]
    public void FindingFor_ASiteReplacesOneThatHasLeftTheRoster_IsAChange()
    {
        Read().Add(new SiteSet(new RunId(1), SitesOf(4), SiteSetKind.Fixed, kMin: 3));
        var roster = IdsOf(4).Zip(["north", "east", "south"]).ToDictionary();
        string[] sites = [.. roster.Values, "west"];

        Assert.NotNull(new EarlierSets(Source with { NameOfSite = roster.GetValueOrDefault }).FindingFor("ages", sites, kMin: 3));
        Assert.Null(new EarlierSets(Source).FindingFor("ages", sites, kMin: 3));
    }

    [Fact]
    public void Read_DamagedId_IsAnErrorAndNotAFreshStart()
    {
        File.WriteAllText(LoggedFit.PathOf(Book), """{"run":"01","sites":["zz"],"isEvaluation":false}""" + "\n");

        const string Message = "{file} is damaged. Stop the node, and restore it from a backup.";
        ErrorTable.AssertSays(Message, ExitCode.Refused, Assert.Throws<InvalidDataException>(() => Read()).Message);
    }

    [Fact]
    public void Add_FileCannotBeWritten_IsAnError()
    {
        var record = Read();
        Directory.CreateDirectory(LoggedFit.PathOf(Book));

        var failure = Assert.Throws<RecordException>(() => record.Add(new SiteSet(new RunId(1), SitesOf(3), SiteSetKind.Fixed, kMin: 3)));

        const string Message = "The record of sites beside {file} cannot be used: {reason}. Fix that, and the node joins again.";
        ErrorTable.AssertSays(Message, ExitCode.Refused, failure.Message);
    }

    private static ValueList<NodeId> SitesOf(int count) =>
        new(Enumerable.Range(0, count).Select(site => new NodeId(Hash256.Of([(byte)site]))).OrderBy(site => site.Value));

    private static string[] IdsOf(int count) => [.. SitesOf(count).Select(site => $"{site.Value}")];

    private static SubjectOrder OrderOf(uint run, int sites) =>
        new(new RunId(run), new Round(1), new(TableRun.Filling, default, 1), Layout.Masked, [.. SitesOf(sites)], sites, default, default);

    private SiteRecord ReadForStrictCode() => Read(code: new CodeSites(IsStrict: true, IsTold: _ => false));

    private SiteRecord Read(OwnerTableSource? source = null, CodeSites? code = null)
    {
        var job = new JobTerms("linear", default, 2, new ParameterLayout([new TensorShape("w", [2])]), Layout.Masked, 3, 3);
        return SiteRecord.Read(source ?? Source, job, new PartySetStore(Folder.Path), demandsFixed: code is null, code);
    }
}
