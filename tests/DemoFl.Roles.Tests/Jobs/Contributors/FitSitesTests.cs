using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;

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
    public void SecondJob_WithTheSitesOfAFailedAttempt_NeedsAnApproval()
    {
        Node().AdmitPreparation(OrderOf(run: 1, sites: 4));
        Node().AdmitPreparation(OrderOf(run: 1, sites: 3));
        Train(run: 2, sites: 3);

        Assert.Throws<NoAnswerException>(() => Train(run: 3, sites: 4));
        var approvals = Sites.SourceOf(0).Approvals;
        approvals.Decide(Assert.Single(approvals.All), RequestState.Approved);
        Train(run: 3, sites: 4);
    }

    [Fact]
    public async Task Evaluation_WithUnapprovedSites_EndsTheJobWithAWarning()
    {
        Node().AdmitEvaluation(OrderOf(run: 1, sites: 5));
        var job = JobFactory.Make(Sites.ValuesOf("training model=linear solver=sgd rounds=1"));
        var state = new TrainingState(new byte[job.Parameters.Length * sizeof(float)], 2, new(1, 0), null, null)
        {
            History = new(IsExact: true) { CanValidate = true, Validators = 4 },
        };
        var question = (SubjectQuestion)((NextStep.Ask)job.About.Next(state)).Question;
        var order = Sites.OrderOf(question.Terms);
        var heldOut = Datasets.Load($"csv:{Sites.SourceOf(0).Path}", job.Table!, DatasetLimits.None).Test;
        var party = new EvaluationParty(job.Table!, job.Rules.Training.Model, heldOut) { Sites = Node() };

        var step = job.About.Take(state, order, await Sites.SumAsync(Enumerable.Repeat(party, 4), order, state));

        Assert.Equal(4, question.Order(job.Rules, order.Round, order.Participants).KMin);
        Assert.Contains("not approved", Assert.Single(step.Diagnostics).Text, StringComparison.Ordinal);
        Assert.Null(job.About.Show(step.State).Plot);
        Assert.True(job.About.Next(step.State) is NextStep.End { Succeeded: true });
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
