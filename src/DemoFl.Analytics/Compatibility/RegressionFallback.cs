using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Runs a <see cref="TargetRegression"/>, or <see cref="RegressionRun"/> for a stored run and while an earlier node is connected. The first
/// state keeps the format of release 3, because the job's text has its hash. The length of the first dry run then fixes the engine.
/// </summary>
/// <param name="question">The question.</param>
/// <param name="level">The level that the job names; null for strict with a fallback to release 2.</param>
/// <param name="minSites">The job's k-min.</param>
internal sealed class RegressionFallback(StudyQuestion question, ProtectionLevel? level, int? minSites = null) : IRoundSubject
{
    private readonly StudyRun _study = new(question with { IsStrict = level != ProtectionLevel.Audited }, minSites: minSites);
    private readonly RegressionRun _earlier = new();

    public string Name => QueryLevels.SubjectOf(TargetRegression.Name, level);

    public SubjectState Begin => field ??= (RegressionState.Of(question) with { Level = level }).ToState();

    public int LongestAnswer => RegressionRun.LongestAnswer(Begin);

    public NextStep Next(SubjectState state)
    {
        if (state.Hash != Begin.Hash)
        {
            return EngineOf(state).Next(state);
        }

        var dryRun = QueryLevels.DryRun(TargetRegression.Name, level, state, Release3Regression.In(state.Content).Round.Words, []);
        return new NextStep.Ask(Release3Study.Offer(dryRun, "the regression runs on the earlier engine, without the linear test"));
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
        state.Hash == Begin.Hash && order.Length == Release3Study.OfferLength
            ? _study.Take(_study.Begin, order, sum)
            : EngineOf(state).Take(state, order, sum);

    public SubjectReport Show(SubjectState state) => new();

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        keys.Contains(StudyRun.MinSitesKey) ? this : new RegressionFallback(question, level);

    private IRoundSubject EngineOf(SubjectState state) => StudyState.Find(state.Content) is null ? _earlier : _study;
}
