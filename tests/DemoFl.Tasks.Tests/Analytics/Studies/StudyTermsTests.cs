using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A server cannot prolong a fit. Every call has new parties, as after a restart of the nodes.</summary>
[Slow]
public sealed class StudyTermsTests : InMemoryFolderTests
{
    private const string Formula = "regression level=strict formula=y~age";
    private const string Columns = "regression level=strict columns=age";
    private const string Contradiction = "contradict a step";

    private Hospitals Sites => field ??= new Hospitals(Folder);

    [Theory]
    [InlineData(Formula)]
    [InlineData(Columns)]
    public async Task Answer_AStepWithOtherSums_IsRefusedUntilTheQuestionBeginsAgain(string job)
    {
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
    [InlineData("regression columns=age,job", 0)]
    [InlineData("table-one columns=age", 20)]
    public async Task Ask_TheSameQuestionOften_NeedsNoApproval(string job, int newRows)
    {
        for (int time = 0; time <= StepLog.MaxFits; time++)
        {
            Sites.Rows[1].AddRange(Enumerable.Range(0, newRows).Select(row => $"{30 + row}.{time}7,,cook,f,{row + 1}"));
            Assert.NotEmpty((await Sites.AskAsync(job)).Tables);
        }
    }

    /// <summary>The same step with a slightly different number from the step before.</summary>
    private static SubjectState Forged(SubjectState state, int variant)
    {
        var study = StudyState.In(state.Content);
        study.Sums[^1][1] += variant * 1e-6;
        return study.ToState();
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
        var party = new StudyParty(() => source, 10);
        var question = (SubjectQuestion)((NextStep.Ask)JobFactory.Make(Sites.ValuesOf(job)).About.Next(state)).Question;
        var order = Sites.OrderOf(question.Terms);
        await Sites.SumAsync([party], order with { Run = run ?? order.Run }, state);
    }
}
