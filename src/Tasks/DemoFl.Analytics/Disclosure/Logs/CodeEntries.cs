using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The log of questions marks code only by the start of its text, so that start is part of the format.</summary>
internal static class CodeEntries
{
    public const string Functions = "site functions";
    public const string Training = "training code";

    public static bool Include(LoggedQuestion question) =>
        question.Text.StartsWith(Functions, StringComparison.Ordinal) || IsOfTrainingCode(question);

    public static bool IsOfTrainingCode(LoggedQuestion question) => question.Text.StartsWith(Training, StringComparison.Ordinal);
}
