using System.Text;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Tables;

namespace DemoFl.Analytics.Plans;

/// <summary>The questions of a finished plan whose figures each site is asked for. All go into one <see cref="SiteRelease"/>.</summary>
internal sealed class PlanSheets
{
    private readonly PlanState _state;

    private PlanSheets(PlanState state, (string Name, StudyFindings Findings)[] questions)
    {
        _state = state;
        Questions = questions;
    }

    public (string Name, StudyFindings Findings)[] Questions { get; }

    public SiteSheet[] Sheets => [.. Questions.SelectMany(question => StudySheets.Of(question.Findings))];

    /// <summary>The warning that holds for all questions, if the rounds were not completed.</summary>
    public Diagnostic[] Warnings =>
        Questions is not [] && SiteReport.ObstacleTo(_state.BySite!, _state.Parties.Length, Sheets) is { } obstacle
            ? [SiteReport.WarningOf(obstacle)]
            : [];

    /// <summary>Replays the answered questions that can have figures by site, if the job asks for those.</summary>
    public static PlanSheets Of(PlanState state)
    {
        List<(string, StudyFindings)> questions = [];
        foreach (var (planned, finished) in state.Plan.Questions.Zip(state.Finished))
        {
            if (state.BySite is null || finished.Failure is not null || !Covers(state.Plan, planned))
            {
                continue;
            }

            var replay = StudyReplay.Run(state.StateOf(planned, finished.Sums));
            if (replay.Findings is { } findings && StudySheets.Of(findings) is not [])
            {
                questions.Add((planned.Name, findings));
            }
        }

        return new PlanSheets(state, [.. questions]);
    }

    /// <summary>Whether a question is of a kind that has figures by site, and is asked of all sites.</summary>
    public static bool Covers(StudyPlan plan, PlannedQuestion planned) =>
        planned.Keys.Task != SurvivalAnalysis.Name && planned.Sites.Length == plan.Sites.Length;

    /// <summary>The owner's request. It is not part of the plan, which can be approved without it.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="version">The digest of its <see cref="TableVersion"/>.</param>
    /// <param name="parties">The hash of the set of parties, which counts only if the plan names no sites.</param>
    public static Ask RequestOf(StudyPlan plan, string version, string parties)
    {
        var questions = Array.FindAll(plan.Questions, planned => Covers(plan, planned));
        var fields = TableSchema.Parse(Encoding.UTF8.GetBytes(plan.Schema)).Fields;
        var used = questions.SelectMany(planned => plan.FieldsOf(planned)).Distinct();
        string[] columns = [.. used.Select(field => fields[field].Name)];
        string terms = $"plan: {Ask.IdOf(plan.Text)}\nsites: {(plan.Sites is [] ? parties : string.Join(", ", plan.Sites))}\n";
        var request = SiteOwner.RequestOf(terms, PlanWords.Title(plan), DisclosurePreview.Uncounted, columns);
        return request with
        {
            Version = version,
            Summary = request.Summary! with { Also = "Read the findings of the plan's own request: other sites' rows would hide none." },
            Details = [.. request.Details, "Questions:", .. questions.Select(planned => $"  {TextTable.Printable(PlanWords.Of(planned))}")],
        };
    }

    /// <summary>An answered question's result, with the sites' figures or the reason that is its own.</summary>
    public TaskResult AddTo(TaskResult result, PlannedQuestion planned, StudyFindings findings)
    {
        if (_state.BySite is not { } release)
        {
            return result;
        }

        if (!Covers(_state.Plan, planned))
        {
            return result with { Notes = [.. result.Notes, "Curves, and questions that leave a site out, are not shown by site."] };
        }

        if (StudySheets.ObstacleTo(findings) is { } obstacle)
        {
            return SiteReport.Without(result, obstacle);
        }

        int index = Array.FindIndex(Questions, question => question.Name == planned.Name);
        return release.Sums is [] ? result : SiteReport.AddTo(result, release, _state.Parties.Length, Sheets, index);
    }
}
