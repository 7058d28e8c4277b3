using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The coordinator's side of an evaluation: a roll call, the pooled rounds, and then each site's own figures.</summary>
/// <param name="subject">The name in round requests.</param>
/// <param name="minSites">The job's k-min, if it sets one.</param>
internal sealed class EvaluationRun(string subject, int? minSites) : IRoundSubject
{
    public string Name => subject;

    /// <summary>The typical number of rounds.</summary>
    public static int RoundsOf(EvaluationRequest request) => request.HasCurves ? 28 : 4;

    public NextStep Next(SubjectState state)
    {
        var now = EvaluationState.In(state.Content);
        var blank = QueryLevels.Question(Name, state, QueryLevels.DryRunLength, now.Parties);
        if (now.Parties is [])
        {
            return new NextStep.Ask(blank);
        }

        var pooled = PooledEvaluation.Replay(now);
        if (pooled.Refusal is { } refusal)
        {
            return new NextStep.End(false, refusal);
        }

        if (pooled.Next is { } round)
        {
            return new NextStep.Ask(QueryLevels.Question(Name, state, round.Words + 1, now.Parties));
        }

        var end = new NextStep.End(true, $"{now.Totals[0][0].Count:0} examples evaluated");
        if (now.BySite is { } release)
        {
            return release.Next(Name, state, now.Parties, [new EvaluationSheet(pooled).Sheet], end);
        }

        return now.HasEnded ? end : BySite.SiteRelease.Optional(blank, end);
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var after = After(EvaluationState.In(state.Content), QueryLevels.PartiesOf(order, sum), sum.Integers());
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        keys.Contains(StudyRun.MinSitesKey) ? this : new EvaluationRun(subject, minSites: null);

    private EvaluationState After(EvaluationState before, string[] parties, long[] sum)
    {
        if (before.Parties is [])
        {
            return before with { Parties = parties, MinSites = Math.Min(minSites ?? Study.DefaultMinSites, parties.Length) };
        }

        var pooled = PooledEvaluation.Replay(before);
        if (pooled.Next is not { } round)
        {
            return before with { BySite = before.BySite?.After([new EvaluationSheet(pooled).Sheet], sum), HasEnded = true };
        }

        long digest = sum[^1];
        if (before.Digest is { } earlier && earlier != digest)
        {
            return before with { HasChanged = true };
        }

        return round.Take(sum[..^1]) with
        {
            Digest = digest,
        };
    }
}
