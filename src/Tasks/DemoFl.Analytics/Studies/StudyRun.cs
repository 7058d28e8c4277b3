using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Migration;
using DemoFl.Protocol;
using DemoFl.Rounds;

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

    /// <summary>Whether the sites are then asked for their own figures.</summary>
    public bool IsBySite { get; init; }

    public SubjectState Begin => FirstStates.Of(question);

    /// <summary>The maximum answer length of any round. Computing it validates the question.</summary>
    public int LongestAnswer => Study.Of(StudyState.Of(question)).Sums.MaxWords;

    public NextStep Next(SubjectState state)
    {
        var replay = StudyReplay.Run(StudyState.In(state.Content));
        if (replay.Next is not { } round)
        {
            var end = new NextStep.End(replay.Refusal is null, replay.Refusal ?? $"{replay.Study.Counts.Rows} rows used");
            return replay.State.BySite?.Next(Name, state, replay.State.Parties, StudySheets.Of(replay.Findings), end) ?? end;
        }

        return new NextStep.Ask(QueryLevels.Question(Name, state, round.Words, replay.State.Parties));
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = StudyState.In(state.Content);
        var replay = StudyReplay.Run(before);
        string[] parties = QueryLevels.PartiesOf(order, sum);
        if (replay.Next is null)
        {
            var released = before with { BySite = before.BySite!.After(StudySheets.Of(replay.Findings), sum.Integers()) };
            return new SubjectStep(released.ToState(), new RoundTotals(0, 0, 0, 0, 0));
        }

        var after = before with
        {
            Notes = before.Notes ?? notes,
            MinSites = before.MinSites ?? minSites,
            BySite = IsBySite ? SiteRelease.Asked : null,
            Parties = parties,
            Sums = replay.SumsAfter(sum.Integers()),
        };
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        keys.Contains(MinSitesKey) ? this : new StudyRun(question, notes) { IsBySite = IsBySite };
}
