namespace DemoFl.Analytics.Studies;

/// <summary>
/// Guards a logistic model against small strata. With an intercept for every n rows, its coefficients are about n / (n - 1) times too
/// large, however many strata there are. Matched pairs get the square of the odds ratio.
/// </summary>
internal static class SmallStrata
{
    /// <summary>The mean size below which the bias exceeds a tenth.</summary>
    private const int RefusedBelow = 10;

    /// <summary>The mean size below which the bias exceeds 4 %.</summary>
    private const int WarnedBelow = 25;

    /// <summary>Refuses or warns, by two numbers that the question has already revealed.</summary>
    /// <param name="study">The question.</param>
    /// <param name="strata">The strata.</param>
    /// <param name="count">Their number at all sites.</param>
    /// <param name="trials">The trials at all sites, if a row has several; otherwise null.</param>
    /// <exception cref="StudyRefusal">The strata are too small.</exception>
    public static void Check(Study study, SiteStrata strata, long count, double? trials = null)
    {
        double size = (trials ?? study.Counts.Rows) / count;
        if (size >= WarnedBelow || !strata.Keys.Any())
        {
            return;
        }

        string finding =
            $"strata of {strata.Name} have {size:0.#} {(trials is null ? "rows" : "trials")} on average, "
            + "and an intercept for each of such small strata exaggerates "
            + "odds ratios. Use fewer strata. For matched sets with one case each, the task cox gives the conditional estimate: "
            + "keep the terms, and write the outcome as Surv(2 - case, case), where case is 1 or 0";

        // A weight may stand for many rows.
        if (size < RefusedBelow && study.State.Question.Weights is null)
        {
            throw new StudyRefusal($"the {finding}");
        }

        study.Diagnostics.Add(StudyCodes.StrataSmall.Of(strata.Name, $"The {finding}."));
    }
}
