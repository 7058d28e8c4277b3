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
            : new NextStep.Ask(
                new SubjectQuestion(new SubjectTerms(Name, state.Hash, round.Words))
                {
                    TakesAll = true,
                    Exactly = [.. study.State.Parties.Select(party => new NodeId(new Hash256(Convert.FromHexString(party))))],
                }
            );
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        if (sum.Parties != order.Participants.Length)
        {
            throw new UnusableSumException("a party did not answer, and all rounds of a query need the same parties");
        }

        var before = StudyState.In(state.Content);
        var after = before with
        {
            Parties = [.. order.Participants.Select(party => party.Value.ToString())],
            Sums = [.. before.Sums, new Study(before).Next!.Decode(sum.Integers())],
        };
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();
}
