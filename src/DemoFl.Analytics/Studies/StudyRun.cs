using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>The coordinator's side of a study question.</summary>
/// <param name="question">The question.</param>
/// <param name="notes">The labels and orders of the schema's fields.</param>
/// <param name="minSites">The job's k-min.</param>
internal sealed class StudyRun(StudyQuestion question, ColumnNotes[]? notes = null, int? minSites = null) : IRoundSubject
{
    /// <summary>The typical number of rounds.</summary>
    public const int Rounds = 12;

    public const string MinSitesKey = "k-min";

    public string Name => question.Subject;

    public SubjectState Begin => StudyState.Of(question).ToState();

    /// <summary>The maximum answer length of any round. Computing it validates the question.</summary>
    public int LongestAnswer => new Study(StudyState.Of(question)).MaxWords;

    public NextStep Next(SubjectState state)
    {
        var study = new Study(StudyState.In(state.Content));
        if (study.Next is not { } round)
        {
            return new NextStep.End(study.Refusal is null, study.Refusal ?? $"{study.Rows} rows used");
        }

        var asked = QueryLevels.Question(Name, state, round.Words, study.State.Parties);
        const string Drawback = "the question is answered by earlier methods, without the linear test";
        return new NextStep.Ask(study.State.Sums is [] ? Release3Study.Offer(asked, Drawback) : asked);
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = StudyState.In(state.Content);
        var after = before with
        {
            Format = before.Sums is [] ? Release3Study.FormatOf(order) : before.Format,
            Revision = before.Sums is [] ? StudyState.CurrentRevision : before.Revision,
            Notes = before.Notes ?? notes,
            MinSites = before.MinSites ?? minSites,
            Parties = QueryLevels.PartiesOf(order, sum),
            Sums = new Study(before).SumsAfter(sum.Integers()),
        };
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        keys.Contains(MinSitesKey) ? this : new StudyRun(question, notes);
}
