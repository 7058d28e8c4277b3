using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The coordinator's side of a <see cref="SiteChange"/>, which follows a question's first dry run if a site asks for it.</summary>
/// <param name="question">The question's own rounds.</param>
/// <param name="first">Their first state.</param>
/// <param name="longestAnswer">The most words that a round may have.</param>
internal sealed class SiteChangeRun(IRoundSubject question, SubjectState first, int longestAnswer) : IRoundSubject
{
    public string Name => question.Name;

    public NextStep Next(SubjectState state)
    {
        if (SiteChange.Find(state.Content) is not { } change)
        {
            return question.Next(state);
        }

        int words = Math.Min(change.WordsLeft(), longestAnswer);
        return new NextStep.Ask(QueryLevels.Question(change.Subject, state, words, change.Parties));
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        bool isAskedFor = state.Hash == first.Hash && QueryLevels.Of(order) == Protection.Strict && sum.Integers()[0] != 0;
        var change = isAskedFor ? SiteChange.Of((SubjectOrder)order) : SiteChange.Find(state.Content);
        if (change is null)
        {
            return question.Take(state, order, sum);
        }

        if (change.Stage == SiteChangeStage.Adoption)
        {
            return question.Take(first, order, sum);
        }

        return new SubjectStep(After(change, sum.Integers()).AddedTo(first), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => question.Show(state);

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        new SiteChangeRun(question.WithGivenKeys(keys), first, longestAnswer);

    private static SiteChange After(SiteChange change, long[] sum)
    {
        bool isComplete = sum.Length == change.WordsLeft();
        return change.Stage switch
        {
            SiteChangeStage.DryRun => change with { Stage = SiteChangeStage.Newcomers },
            SiteChangeStage.Newcomers => change with
            {
                Marks = [.. change.Marks, .. sum],
                Stage = isComplete ? SiteChangeStage.Consent : change.Stage,
            },
            _ => change with { Signatures = [.. change.Signatures, .. sum], Stage = isComplete ? SiteChangeStage.Adoption : change.Stage },
        };
    }
}
