using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.BySite;

/// <summary>Ties a <see cref="SiteRelease"/> to the questions of studies.</summary>
internal static class StudySheets
{
    /// <summary>The sheet of an answered question; none if it has an obstacle.</summary>
    public static SiteSheet[] Of(Study study) => study.Result is not null && ObstacleTo(study) is null ? [study.BySite!.Sheet] : [];

    /// <summary>The reason why no site is asked for its figures of an answered question, with the remedy; or null.</summary>
    public static string? ObstacleTo(Study study)
    {
        if (!study.ChecksSites)
        {
            return "a node of an earlier release cannot consent to them; upgrade it";
        }

        return study.BySite is null
            ? "a site can estimate only a model's first term, unscaled and in no interaction or spline, and without a random intercept; "
                + "change the formula"
            : null;
    }

    /// <summary>The result of a question outside a plan, with the sites' figures if the job has asked for them.</summary>
    /// <exception cref="InvalidDataException">The question is not answered.</exception>
    public static TaskResult ResultOf(Study study)
    {
        var result = study.Result ?? throw StudyState.Invalid();
        if (study.State.BySite is not { } release)
        {
            return result;
        }

        return ObstacleTo(study) is { } obstacle
            ? SiteReport.Without(result, obstacle)
            : SiteReport.AddTo(result, release, study.State.Parties.Length, Of(study));
    }
}
