using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.BySite;

/// <summary>Ties a <see cref="SiteRelease"/> to the questions of studies.</summary>
internal static class StudySheets
{
    /// <summary>The sheet of a question; none if it has no findings, or an obstacle.</summary>
    public static SiteSheet[] Of(StudyFindings? findings) =>
        findings is not null && ObstacleTo(findings) is null ? [findings.BySite!.Sheet] : [];

    /// <summary>The reason why no site is asked for its figures of an answered question, with the remedy; or null.</summary>
    public static string? ObstacleTo(StudyFindings findings) =>
        findings.BySite is null
            ? "a site can estimate only a model's first term, unscaled and in no interaction or spline, and without a random intercept; "
                + "nor with periods, imputations, or a family other than gaussian, binomial and poisson; change the question"
            : null;

    /// <summary>The result of a question outside a plan, with the sites' figures if the job has asked for them.</summary>
    /// <exception cref="InvalidDataException">The question is not answered.</exception>
    public static TaskResult ResultOf(StudyState state)
    {
        var findings = StudyReplay.Run(state).Findings ?? throw StudyState.Invalid();
        var result = findings.Result;
        if (state.BySite is not { } release)
        {
            return result;
        }

        return ObstacleTo(findings) is { } obstacle
            ? SiteReport.Without(result, obstacle)
            : SiteReport.AddTo(result, release, state.Parties.Length, Of(findings));
    }
}
