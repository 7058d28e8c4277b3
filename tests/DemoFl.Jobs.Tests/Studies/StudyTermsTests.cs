using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Diagnostics;
using DemoFl.Jobs.Tests.Levels;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Jobs.Tests.Studies;

/// <summary>
/// A server can neither downgrade a study's format nor prolong a fit. Every call has new parties, as after a restart of the nodes.
/// </summary>
public sealed class StudyTermsTests : InMemoryFolderTests
{
    private const string Formula = "regression level=strict formula=y~age";
    private const string Columns = "regression level=strict columns=age";
    private const string Downgrade = "lacks disclosure rules";
    private const string Contradiction = "contradict a step";

    private Hospitals Sites => field ??= new Hospitals(Folder);

    [Theory]
    [InlineData(Formula)]
    [InlineData(Columns)]
    public async Task Ask_InAWeakerFormatThanBefore_NeedsApprovalOfThatQuestion(string job)
    {
        await Sites.AskAsync(job);
        Sites.HasRelease3Node = true;

        Assert.Contains(Downgrade, await Sites.RefusalAsync(job), StringComparison.Ordinal);
        Assert.Equal(0, Sites.Answers);
        for (int site = 0; site < Sites.Rows.Count; site++)
        {
            await Sites.RefusalAsync(job);
            Approve(site);
        }

        await Sites.AskAsync(job);
        Assert.Contains(Downgrade, await Sites.RefusalAsync("regression level=strict formula=y~sex"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Answer_AnEarlierRevisionUnderTheSameRunId_IsADowngradeAndAnUnknownOneIsNoUpgrade()
    {
        await Sites.AskAsync(Formula);
        var second = StudyState.In(Sites.Seen[0].State.Content);

        await AssertRefusedAsync(Downgrade, Formula, (second with { Revision = 0 }).ToState());
        await AnswerAsync(Formula, (second with { Revision = int.MaxValue }).ToState());
        await AnswerAsync(Formula, second.ToState(), new RunId(2));
    }

    [Fact]
    public async Task Ask_UnderAServerOfRelease6AfterALaterOne_IsNoDowngrade()
    {
        await Sites.AskAsync(Formula);
        Sites.Tamper = sent => (StudyState.In(sent.Content) with { Revision = 2 }).ToState();

        Assert.NotEmpty((await Sites.AskAsync(Formula)).Tables);
    }

    [Fact]
    public async Task Answer_WithoutTheChecksOfSitesThatTheseSitesHaveHad_IsADowngrade()
    {
        await Sites.AskAsync(Formula);
        var counted = Sites
            .Seen.Select(round => StudyState.In(round.State.Content))
            .First(state => StudyReplay.Run(state).Study.Counts.ChecksSites);

        // The sign of the count of rows says that all nodes know the optional rounds.
        var unmarked = counted with { Sums = [.. counted.Sums[..^1], [-counted.Sums[^1][0], .. counted.Sums[^1][1..]]] };

        await AssertRefusedAsync(Downgrade, Formula, unmarked.ToState());
    }

    [Fact]
    public async Task Answer_ARunThatBeganBeforeTheUpgrade_KeepsItsFormatWithAWarning()
    {
        List<string> codes = [];
        DiagnosticSink.Current = new DiagnosticSink(diagnostic => codes.Add(diagnostic.Code));
        Sites.HasRelease3Node = true;
        await Sites.AskAsync(Formula);
        var stored = Sites.Seen[^2].State;
        Sites.HasRelease3Node = false;
        await Sites.AskAsync(Formula);

        await AnswerAsync(Formula, stored, new RunId(1));

        Assert.Contains("earlier-study-format", codes);
        await AssertRefusedAsync(Downgrade, Formula, stored);
    }

    [Fact]
    public async Task Ask_OtherSitesOrAnAuditedOwner_MayUseAWeakerFormat()
    {
        await Sites.AskAsync("regression level=audited formula=y~age");
        Sites.Rows.Add([.. Sites.Rows[0]]);
        Sites.HasRelease3Node = true;
        await Sites.AskAsync(Formula);

        Sites.HasRelease3Node = false;
        await Sites.AskAsync(Formula);
        Sites.HasRelease3Node = true;
        Sites.IsAudited = true;

        Assert.NotEmpty((await Sites.AskAsync(Formula)).Tables);
    }

    [Theory]
    [InlineData(Formula, false)]
    [InlineData(Columns, false)]
    [InlineData(Columns, true)]
    public async Task Answer_AStepWithOtherSums_IsRefusedUntilTheQuestionBeginsAgain(string job, bool hasRelease3Node)
    {
        Sites.HasRelease3Node = hasRelease3Node;
        await Sites.AskAsync(job);
        var last = Sites.Seen[^2].State;

        await AssertRefusedAsync(Contradiction, job, Forged(last, 1));
        await AnswerAsync(job, last);
        await AnswerAsync(job, Sites.Seen[0].State);
        await AnswerAsync(job, Forged(last, 1));
        await AssertRefusedAsync(Contradiction, job, Forged(last, 2));
    }

    [Fact]
    public async Task Answer_ALaterStepOfOtherEarlierSums_IsRefused()
    {
        await Sites.AskAsync(Formula);
        await AnswerAsync(Formula, Sites.Seen[0].State);
        await AnswerAsync(Formula, (StudyState.In(Sites.Seen[^3].State.Content) with { MinSites = 2 }).ToState());

        await AssertRefusedAsync(Contradiction, Formula, Forged(Sites.Seen[^2].State, 1));
    }

    [Fact]
    public async Task Answer_EverNewFitsUnderNewRunIds_NeedApprovalButTheSameFitDoesNot()
    {
        await Sites.AskAsync(Formula);
        var last = Sites.Seen[^2].State;
        for (int fit = 1; fit <= 2 * StepLog.MaxFits; fit++)
        {
            var run = new RunId((uint)(100 + fit));
            if (fit % StepLog.MaxFits == 0)
            {
                await AssertRefusedAsync($"{fit} times", Formula, Forged(last, fit), run);
                await Sites.AskAsync(Formula);
                Approve(site: 0);
            }

            await AnswerAsync(Formula, Forged(last, fit), run);
        }
    }

    /// <summary>In the last case another site still recruits, so the sums differ each time.</summary>
    [Theory]
    [InlineData("regression columns=age,job", false, 0)]
    [InlineData("regression columns=age,job", true, 0)]
    [InlineData("table-one columns=age", false, 20)]
    public async Task Ask_TheSameQuestionOften_NeedsNoApproval(string job, bool hasOldNode, int newRows)
    {
        Sites.HasOldNode = hasOldNode;
        for (int time = 0; time <= StepLog.MaxFits; time++)
        {
            Sites.Rows[1].AddRange(Enumerable.Range(0, newRows).Select(row => $"{30 + row}.{time}7,,cook,f,{row + 1}"));
            Assert.NotEmpty((await Sites.AskAsync(job)).Tables);
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(NewtonFit.MaxSteps)]
    public async Task Answer_AStepOfTheEarlierEngineOutsideTheLimit_IsRefused(int steps)
    {
        Sites.HasRelease3Node = true;
        await Sites.AskAsync(Columns);
        var forged = RegressionState.In(Sites.Seen[^2].State.Content) with { Steps = steps };

        await AssertRefusedAsync("steps that a fit may take", Columns, forged.ToState());
    }

    /// <summary>The same step with a slightly different number from the step before.</summary>
    private static SubjectState Forged(SubjectState state, int variant)
    {
        if (StudyState.Find(state.Content) is { } study)
        {
            study.Sums[^1][1] += variant * 1e-6;
            return study.ToState();
        }

        var earlier = RegressionState.In(state.Content);
        earlier.Coefficients[0] += variant * 1e-6;
        return earlier.ToState();
    }

    private void Approve(int site)
    {
        var approvals = Sites.SourceOf(site).Approvals;
        approvals.Decide(Assert.Single(approvals.All, request => request.State == RequestState.Pending), RequestState.Approved);
    }

    private async Task AssertRefusedAsync(string reason, string job, SubjectState state, RunId? run = null)
    {
        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() => AnswerAsync(job, state, run));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Has the first site answer one round, by default of the last run.</summary>
    private async Task AnswerAsync(string job, SubjectState state, RunId? run = null)
    {
        var source = Sites.SourceOf(0);
        IPartySubject party = job == Formula ? new StudyParty(() => source, 10) : new RegressionParty(() => source);
        var question = (SubjectQuestion)((NextStep.Ask)JobFactory.Make(Sites.ValuesOf(job)).About.Next(state)).Question;
        var order = Sites.OrderOf(question.Terms);
        await Sites.SumAsync([party], order with { Run = run ?? order.Run }, state);
    }
}
