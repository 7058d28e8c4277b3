using DemoFl.Analytics.Disclosure;
using DemoFl.Jobs.Tests.Levels;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Jobs.Tests.Contributors;

/// <summary>One site's view of training with other sets of sites. Each call stands for a node that has just started.</summary>
public sealed class FitSitesTests : FolderTests
{
    private Hospitals Sites => field ??= new(Folder, sites: 4);

    [Theory]
    [InlineData(3, false, true)]
    [InlineData(6, false, true)]
    [InlineData(4, false, false)]
    [InlineData(7, false, false)]
    [InlineData(3, true, false)]
    public void SecondJob_AfterFourSites_IsRefusedAtStrictIfFewDiffer(int sites, bool isAudited, bool isRefused)
    {
        Sites.IsAudited = isAudited;
        Train(run: 1, sites: 4);

        Assert.Equal(isRefused, Record.Exception(() => Train(run: 2, sites)) is NoAnswerException);
    }

    [Fact]
    public void Dropout_TrainsOn_ButRepeatsNoEarlierJobsSums()
    {
        Train(run: 1, sites: 5);
        Node().AdmitEvaluation(OrderOf(run: 1, sites: 5));
        Node().AdmitEvaluation(OrderOf(run: 1, sites: 4));
        Train(run: 2, sites: 5);
        Train(run: 2, sites: 3);

        Assert.Throws<NoAnswerException>(() => Node().AdmitPreparation(OrderOf(run: 2, sites: 3)));
        Assert.Throws<NoAnswerException>(() => Node().AdmitEvaluation(OrderOf(run: 2, sites: 3)));
    }

    [Fact]
    public async Task Training_AfterAQueryToOtherSites_IsRefusedInSampledRoundsToo()
    {
        await Sites.AskAsync("statistics");
        var node = Node();

        Assert.Throws<NoAnswerException>(() => node.AdmitTraining(OrderOf(run: 9, sites: 5), hasAllSites: true));
        Assert.Throws<NoAnswerException>(() => node.AdmitTraining(OrderOf(run: 9, sites: 4), hasAllSites: false));
    }

    private static SubjectOrder OrderOf(uint run, int sites) =>
        new(
            new RunId(run),
            new Round(1),
            new(TableRun.Evaluation, default, 1),
            Layout.Masked,
            [.. Enumerable.Range(0, sites).Select(site => new NodeId(Hash256.Of([(byte)site])))],
            3,
            default,
            default
        );

    private FitSites Node() => new(() => Sites.SourceOf(0), ["age", "y"], kMin: 3);

    private void Train(uint run, int sites) => Node().AdmitTraining(OrderOf(run, sites), hasAllSites: true);
}
