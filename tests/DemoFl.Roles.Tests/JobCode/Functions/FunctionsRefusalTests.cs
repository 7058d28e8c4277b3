using DemoFl.Consent;
using DemoFl.Functions;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

/// <summary>The announcements that a node refuses before it asks its owner, and what it tells the owner about sites.</summary>
public sealed class FunctionsRefusalTests : CodeFolderTests
{
    [Theory]
    [InlineData("epsilon", "max-epsilon")]
    [InlineData("by-site", "(by-site)")]
    [InlineData("no sandbox", "columns; use the sandbox")]
    [InlineData("no interpreter", "name an interpreter")]
    [InlineData("only R", "set --code-python")]
    [InlineData("file", "does not offer this dataset as a table")]
    [InlineData("no schema", "the job has no schema")]
    [InlineData("no code", "no functions of its own")]
    [InlineData("training code", "not for the job's task")]
    [InlineData("dropouts", "fixed set of parties")]
    [InlineData("plain", "exact secure sums")]
    public async Task Open_JobThatDoesNotFitTheNode_IsRefused(string obstacle, string words)
    {
        var policy = new OwnerPolicy
        {
            MaxEpsilon = obstacle == "epsilon" ? 1 : null,
            BySite = obstacle == "by-site" ? false : null,
            Columns = obstacle == "no sandbox" ? ["x"] : null,
        };
        var settings = new CodeSettings
        {
            Python = obstacle is "no interpreter" or "only R" ? null : "python3",
            Rscript = obstacle == "only R" ? "Rscript" : null,
            Sandbox = obstacle == "no sandbox" ? SandboxKind.None : SandboxKind.Bubblewrap,
        };
        string spec = (obstacle == "file" ? "code:" : "") + Write("t.csv", "x\n1\n");
        var data = new DataSettings(new Dictionary<string, string> { [""] = spec }, new(), 1) { Code = settings };
        using var owner = new DataOwner(policy, Folder["state"]);
        await using var jobs = CodeAt(new NodeHost([], "north", owner, data, null!, null!));

        var refusal = Assert.Throws<NodeRefusedException>(() => jobs.Open(OfferWith(obstacle), () => null));
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Layout.Masked, 3, 64, null)]
    [InlineData(Layout.Plain, 3, 64, "has no leaders")]
    [InlineData(Layout.Masked, 2, 64, "lets parties drop out")]
    [InlineData(Layout.Masked, 3, 32, "words of 64 bits")]
    internal void Objection_RoundThatIsNoExactSecureSumOfAll_IsRefused(Layout layout, int kMin, int ringBits, string? words) =>
        Assert.Matches(words ?? "^$", new FunctionsParty(calls: null).Objection(OrderOf(layout, kMin, ringBits)) ?? "");

    [Fact]
    public async Task Answer_RoundWhoseLengthIsNotItsCalls_IsRefusedBeforeAnyComputation()
    {
        var call = new UnfitCall();
        var answer = new FunctionsParty(call).AnswerAsync(OrderOf(Layout.Masked, kMin: 3, ringBits: 64), call, default);
        Assert.Contains("length", (await Assert.ThrowsAsync<NoAnswerException>(() => answer)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void RequireSites_RoundWithOnlySomeOfTheNamedSites_IsRefused()
    {
        using var owner = new DataOwner(null, Folder["state"]);
        var host = new NodeHost([], "a", owner, DataSettings.Empty, null!, null!);
        var offer = OfferWith(obstacle: "");
        offer.Brief.Settings.Add("sites=a,b,c,d");
        var job = new FunctionsOffer(offer, FunctionsRequest.Find(offer.Terms.Plan)!, owner.State, "a")
        {
            Code = null,
            DataPath = null,
            Settings = new(),
            Data = null!,
            MinRows = 10,
            SitePlace = () => null,
        };

        var consent = new FunctionsConsent(host, CodeFolderTests.ConsentAt(host, "a"), job);

        Assert.Throws<NoAnswerException>(() => consent.RequireSites(OrderOf(Layout.Masked, kMin: 3, ringBits: 64)));
    }

    [Theory]
    [InlineData("a b c", false, "the same as in an earlier job")]
    [InlineData("a b c", true, "lacks d and e,")]
    [InlineData("a b c f", false, "by f,")]
    [InlineData("x y f", false, "adds f,")]
    [InlineData("a f g", false, "enough to hide each other")]
    public void Compare_SitesAgainstEarlierSums_NamesThoseThatAreExposed(string sites, bool releases, string words)
    {
        string[][] earlier =
        [
            ["a", "b", "c"],
            ["a", "b", "c", "d", "e"],
        ];
        string[][] released =
        [
            ["v", "w", "x", "y", "z"],
        ];
        Assert.Contains(words, SiteComparison.Compare(sites.Split(' '), earlier, released, 3, releases), StringComparison.Ordinal);
    }

    [Fact]
    public void Digest_OfAFolder_FollowsItsFilesButNotTheNodesOwn()
    {
        var data = new SiteData
        {
            Source = () => throw new InvalidOperationException(),
            LastWrite = () => null,
            Offered = Path.GetDirectoryName(Write("data/t.csv", "1")),
            Hidden = [Folder["data", "state"], Folder.Path],
        };
        string before = data.Digest(default);
        Write("data/t.csv.book.questions", "1");
        Write("data/state/log", "1");
        Assert.Equal(before, data.Digest(default));

        Write("data/t.csv", "12");
        Assert.NotEqual(before, data.Digest(default));
    }

    private static SubjectOrder OrderOf(Layout layout, int kMin, int ringBits)
    {
        var parties = Enumerable.Range(0, 3).Select(party => new NodeId(Hash256.Of([(byte)party]))).OrderBy(party => party.Value);
        var terms = new SubjectTerms(FunctionsRun.Task, Hash256.Of("call"u8), Length: 1, ringBits);
        return new SubjectOrder(default, new Round(1), terms, layout, [.. parties], kMin, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2));
    }

    private JobOffer OfferWith(string obstacle)
    {
        string schema = obstacle == "no schema" ? "none" : Write("schema.json", """{"fields": [{"name": "x", "type": "number"}]}""");
        var job = JobFactory.Make(JobFile.Read(null, ["task=functions", $"schema={schema}", "released=f"]));
        Write(obstacle == "training code" ? "code/train.py" : "code/sites.py", "");
        var code = CodeArchive.Load(Folder["code"]);
        var layout = obstacle == "plain" ? Layout.Plain : Layout.Masked;
        var terms = new JobTerms("", default, 0, new ParameterLayout([new TensorShape("w", [1])]), layout, 3, 3)
        {
            Subject = FunctionsRun.Task,
            Plan = job.Description.Plan,
            HasFixedParties = obstacle != "dropouts",
            CodeSha256 = obstacle == "no code" ? "" : code.Hash,
        };
        return new JobOffer(default, terms, new V1.JobBrief(), default) { Code = code.Bytes };
    }

    /// <summary>A call of one float, which takes more than one word.</summary>
    private sealed class UnfitCall : INodeContent, ISiteCalls
    {
        public IPartyNode Node => null!;

        public Hash256 Terms => default;

        public SiteVersions Versions => SiteVersions.None;

        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) =>
            Task.FromResult(CallBroadcast.Of(Terms, FunctionCall.Of(0, FunctionSites.Summed("f"))).Bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task RequireReadyAsync(RoundOrder order, CancellationToken cancellation) => Task.CompletedTask;

        public Task<CallValue> ResultOfAsync(FunctionCall call, RoundOrder order, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
