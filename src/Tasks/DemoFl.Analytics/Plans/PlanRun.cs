using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Plans;

/// <summary>The coordinator's side of a plan: a roll call, then the rounds of each question. Every party answers every round.</summary>
internal sealed class PlanRun : IRoundSubject
{
    public string Name => StudyPlan.Name;

    /// <inheritdoc cref="StudyRun.IsBySite"/>
    public bool IsBySite { get; init; }

    /// <inheritdoc cref="PlanState.Where"/>
    public string? Where { get; init; }

    public NextStep Next(SubjectState state)
    {
        var now = PlanState.In(state.Content);
        string[] parties = [.. now.Parties.Order(StringComparer.Ordinal)];
        if (now.Current is not { } planned)
        {
            int answered = now.Finished.Count(question => question.Failure is null);
            var end =
                answered > 0
                    ? new NextStep.End(true, $"{answered} of {now.Finished.Length} questions answered")
                    : new NextStep.End(
                        false,
                        $"no question was answered; '{now.Plan.Questions[0].Name}' failed: {now.Finished[0].Failure}"
                    );
            return now.BySite?.Next(Name, state, parties, PlanSheets.Of(now).Sheets, end) ?? end;
        }

        int words = now switch
        {
            { Parties: [] } => AnswerHeader.RollCallOf(now.Plan),
            { Differences.Open: [_, ..] pairs } => AnswerHeader.LengthOf(now.Plan) + pairs.Length,
            _ => AnswerHeader.LengthOf(now.Plan) + StudyReplay.Run(now.StateOf(planned, now.Sums)).Next!.Words,
        };
        return new NextStep.Ask(QueryLevels.Question(Name, state, words, parties));
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = PlanState.In(state.Content);
        string[] parties = QueryLevels.PartiesOf(order, sum);
        long[] words = sum.Integers();
        int header = AnswerHeader.LengthOf(before.Plan);
        var after = before.Parties is []
            ? before with
            {
                Plan = before.Plan.MaySettle ? Settled(before.Plan, words[..header]) : before.Plan,
                Parties = InOrderOfSites(before.Plan, parties, words[..header]),
                Differences = PooledDifferences.NamedIn(words[header..]),
                Revision = StudyState.CurrentRevision,
                Where = Where,
                BySite = IsBySite ? SiteRelease.Asked : null,
            }
            : Advance(before, words);
        while (after.Current is { } planned && after.Plan.HasTooFewSites(planned))
        {
            after = after.Finish($"only {planned.Sites.Length} of its sites take part in the job, and k-min is {after.Plan.MinSites}");
        }

        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    public TaskProgress? ProgressOf(SubjectState state) =>
        PlanState.In(state.Content) is var now ? new(now.Finished.Length, now.Plan.Questions.Length, "question") : null;

    /// <summary>A missing site's word in the roll call is zero.</summary>
    private static StudyPlan Settled(StudyPlan plan, long[] positions) =>
        plan.Among([.. plan.Sites.Where((_, site) => positions[site] != 0)]);

    private static string[] InOrderOfSites(StudyPlan plan, string[] parties, long[] positions)
    {
        if (plan.Sites is [])
        {
            return parties;
        }

        positions = plan.MaySettle ? Array.FindAll(positions, position => position != 0) : positions;
        bool hasEachOnce = positions.Order().SequenceEqual(parties.Select((_, index) => index + 1L));
        if (!hasEachOnce)
        {
            throw new UnusableSumException("its parties are not the plan's sites, each once");
        }

        return Array.ConvertAll(positions, position => parties[position - 1]);
    }

    private static PlanState Advance(PlanState before, long[] words)
    {
        if (before.Current is null)
        {
            return before with { BySite = before.BySite!.After(PlanSheets.Of(before).Sheets, words) };
        }

        if (before.Differences is { Open: not [] } differences)
        {
            return before with { Differences = differences.After(words[AnswerHeader.LengthOf(before.Plan)..], before.Plan.MinRows) };
        }

        if (AnswerHeader.FailureIn(before.Plan, words) is { } failure)
        {
            return before.Finish(failure);
        }

        var asked = StudyReplay.Run(before.StateOf(before.Current!, before.Sums));
        var after = before with { Sums = asked.SumsAfter(words[AnswerHeader.LengthOf(before.Plan)..]) };
        var replay = StudyReplay.Run(after.StateOf(after.Current!, after.Sums));
        return replay.Next is null ? after.Finish(replay.Refusal) : after;
    }
}
