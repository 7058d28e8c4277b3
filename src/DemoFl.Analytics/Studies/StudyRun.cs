using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>The coordinator's side of a study question.</summary>
internal sealed class StudyRun(StudyQuestion question) : IRoundSubject
{
    /// <summary>The typical number of rounds.</summary>
    public const int Rounds = 12;

    public string Name => question.Subject;

    public SubjectState Begin => StudyState.Of(question).ToState();

    /// <summary>The maximum answer length of any round. Computing it validates the question.</summary>
    public int LongestAnswer { get; } = 1 + (ExactSum.Words * (int)new Study(StudyState.Of(question)).Analysis.MaxValues);

    public NextStep Next(SubjectState state)
    {
        var study = new Study(StudyState.In(state.Content));
        return study.Next is not { } round
            ? new NextStep.End(study.Refusal is null, study.Refusal ?? $"{study.Rows} rows used")
            : new NextStep.Ask(QueryLevels.Question(Name, state, round.Words, study.State.Parties));
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = StudyState.In(state.Content);
        var after = before with
        {
            Parties = QueryLevels.PartiesOf(order, sum),
            Sums = [.. before.Sums, new Study(before).Next!.Decode(sum.Integers())],
        };
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();
}
