using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class ConsentNoticesTests : FolderTests
{
    [Theory]
    [InlineData("trees", "level: strict", "allowing trees includes exact")]
    [InlineData("cox", "subjects: histogram", "allowing histogram includes exact")]
    [InlineData("sealed-trees joint-trees", "level: audited", "same model openly")]
    [InlineData("cox", "data-share: 0.5", "data-share limits only training")]
    [InlineData("training", "data-share: 0.5", null)]
    [InlineData("trees histogram", "level: dp", null)]
    [InlineData("trees histogram", "level: audited", null)]
    [InlineData("sealed-trees cox statistics", "min-k: 3", null)]
    public void AtStart_AllowedTasks_TellsOnceOfWhatTheyExpose(string allowed, string policy, string? expected) =>
        AssertTold(allowed, policy, expected, notices => notices.AtStart([DataSettings.Unnamed]));

    [Theory]
    [InlineData("", "min-k: 3", "standardized:softmax", false, "without disclosure control")]
    [InlineData("cox", "min-k: 3", "softmax", true, "may also answer cox without one")]
    [InlineData("cox", "max-epsilon: 3", "softmax", true, null)]
    [InlineData("cox", "min-k: 3", "softmax", false, null)]
    [InlineData("", "min-k: 3", "softmax", true, null)]
    public void AtJob_AJob_TellsOnceOfExactAnswers(string allowed, string policy, string model, bool hasEpsilon, string? expected) =>
        AssertTold(allowed, policy, expected, notices => notices.AtJob(dataset: null, model, hasEpsilon));

    [Fact]
    public void AtJob_ATaskIsAllowedAfterAnEpsilon_Tells()
    {
        EpsilonLatch.In(OwnerFolder.PathOf(Folder.Path, "north")).Set("trial");

        AssertTold("cox", "min-k: 3", "'trial' answers with an epsilon", notices => notices.AtJob("trial", "", hasEpsilon: false));
    }

    [Theory]
    [InlineData("", "level: strict", "does not cover training")]
    [InlineData("training", "level: strict", null)]
    [InlineData("", "level: audited", null)]
    public void AtExactTraining_WithoutConsent_TellsOnce(string allowed, string policy, string? expected) =>
        AssertTold(allowed, policy, expected, notices => notices.AtExactTraining(dataset: null));

    [Theory]
    [InlineData("https://fl.example", "with --no-book")]
    [InlineData("http://localhost", null)]
    public void WithoutLog_RemoteServer_WarnsOnce(string server, string? expected) =>
        AssertTold("", "min-k: 3", expected, notices => notices.WithoutLog([new Uri(server)]));

    [Fact]
    public void Reload_PolicyCutShort_NamesTheLostLimits()
    {
        List<string> told = [];
        List<Diagnostic> shown = [];
        DiagnosticSink.Current = new DiagnosticSink(shown.Add);
        var watch = new PolicyWatch(Folder.Write("policy.yaml", "min-k: 10\nlevel: dp\n"), written: null, _ => { }, told.Add);

        watch.Reload(Folder.Write("policy.yaml", "min-k: 1"));

        Assert.Contains("min-k was 10, and is now 1.", Assert.Single(told), StringComparison.Ordinal);
        Assert.Matches(@"it no longer sets level\..*\[policy-limits-removed\]", $"{Assert.Single(shown)}");
    }

    [Fact]
    public void AtJob_IgnoredNotice_IsRecordedAndRepeatedOnlyForOtherTasks()
    {
        List<Diagnostic> recorded = [];
        using var owner = new DataOwner(policy: null, Folder.Path);
        DiagnosticSink.Current = new DiagnosticSink(notice => Assert.Fail(notice.Text))
        {
            Ignored = [NodeCodes.ExactAnswersBesideEpsilon.Name],
            Recorded = recorded.Add,
        };

        foreach (string allowed in (string[])["cox", "cox", "cox statistics"])
        {
            new ConsentNotices(owner, "north", allowed.Split(' ')).AtJob("trial", "softmax", hasEpsilon: true);
        }

        Assert.Equal(2, recorded.Count);
    }

    [Fact]
    public void Notices_OwnerApprovesEachJob_TellOnlyOfWhatNoRequestShows()
    {
        List<Diagnostic> shown = [];
        DiagnosticSink.Current = new DiagnosticSink(shown.Add);
        using var owner = new DataOwner(PolicyReader.Read(Folder.Write("policy.yaml", "data-share: 0.5\nsubjects: trees")), Folder.Path);
        var host = new NodeHost([], "north", owner, DataSettings.Empty, new FirstUseTrust(), new NodeLines(TextWriter.Null))
        {
            RequiresApproval = true,
        };

        host.Notices?.AtStart([DataSettings.Unnamed]);
        host.Notices?.AtExactTraining(dataset: null);
        host.Notices?.AtJob(dataset: null, "softmax", hasEpsilon: true);

        Assert.Equal(["data-share-only-training", "exact-answers-beside-epsilon"], shown.Select(notice => notice.Code));
    }

    [Theory]
    [InlineData("", "min-k: 3", true, "does not cover training")]
    [InlineData("cox", "data-share: 0.5", false, "data-share limits only training")]
    [InlineData("", "min-k: 3", false, null)]
    [InlineData("", "min-k: 99", true, null)]
    public void AtOwnJob_AnInstitution_IsToldLikeANode(string allowed, string policy, bool hasTable, string? expected) =>
        AssertTold(allowed, policy, expected, notices => notices.AtOwnJob(JobFile.Read(null, []), hasTable));

    [Theory]
    [InlineData("", "this job trains without noise")]
    [InlineData("training", null)]
    public void AtOwnJob_TrainingAfterAnEpsilon_WarnsUnlessAllowed(string allowed, string? expected)
    {
        var jobs = new Queue<JobValues>([JobFile.Read(null, ["epsilon=1"]), JobFile.Read(null, [])]);

        AssertTold(allowed, "level: audited", expected, notices => notices.AtOwnJob(jobs.Dequeue(), hasTable: false));
        Assert.False(EpsilonLatch.In(OwnerFolder.PathOf(Folder.Path, "north")).IsSet(dataset: null));
    }

    private void AssertTold(string allowed, string policy, string? expected, Action<ConsentNotices> act)
    {
        List<string> told = [];
        using var owner = new DataOwner(PolicyReader.Read(Folder.Write("policy.yaml", policy)), Folder.Path);
        for (int start = 0; start < 2; start++)
        {
            DiagnosticSink.Current = new DiagnosticSink(notice => told.Add(notice.Text));
            act(new ConsentNotices(owner, "north", allowed.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
        }

        Assert.Equal(expected is null ? 0 : 1, told.Count);
        Assert.All(told, line => Assert.Contains(expected!, line));
    }
}
