namespace DemoFl.Diagnostics;

/// <summary>The one warning of release 5 that needs its code: a run that resumes and succeeds withdraws it.</summary>
internal static class StoredWarnings
{
    private const string FitInterrupted = "the fit was interrupted, so its last model may be a poor trial step of L-BFGS.";

    /// <summary>Null for any other text.</summary>
    public static Diagnostic? Recognise(string text) =>
        text.StartsWith(FitInterrupted, StringComparison.Ordinal) ? TrainingCodes.FitInterrupted.Of(text) : null;
}
