using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>Ranks the states of all releases' questions for the <see cref="FormatLog"/>.</summary>
internal static class StudyFormats
{
    /// <summary>Release 3's studies, whose rules have no revisions, and its regression engine.</summary>
    public static readonly StudyFormat WithoutLinearTest = new(Release3Study.Format, 0);

    private static readonly StudyFormat WithoutLevels = new(0, 0);

    /// <summary>A revision that this node does not know counts as the one whose rules it applies.</summary>
    public static StudyFormat Of(StudyState state) =>
        state.Format == Release3Study.Format ? WithoutLinearTest : new(state.Format, Math.Min(state.Revision, StudyState.CurrentRevision));

    public static StudyFormat Of(RegressionState state) => state.Level is null ? WithoutLevels : WithoutLinearTest;
}
