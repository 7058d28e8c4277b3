namespace DemoFl.Analytics.Studies;

/// <summary>The rules on the number of sites that have rows in a question. No party learns which they are.</summary>
internal static class SitesWithRows
{
    /// <summary>The number's field in a result.</summary>
    public const string Field = "sitesWithRows";

    /// <summary>The number below which a question is refused.</summary>
    public static int NeededBy(Study study) => study.IsStrict ? study.MinSites : 0;

    /// <summary>The warning about a column that whole sites lack.</summary>
    public static Diagnostic WithoutValues(string column, long emptySites, int asked) =>
        StudyCodes.SitesWithoutValues.Of(
            column,
            $"'{column}' has no values at {emptySites} of the {asked} sites, so its figures describe only the others."
        );

    /// <summary>Warns of sites without rows. Of two sites with rows, each could subtract its own sums from the answer.</summary>
    /// <exception cref="StudyRefusal">Too few sites have rows for level strict.</exception>
    public static void Check(Study study, long count)
    {
        int asked = study.State.Parties.Length;
        string finding = $"{count} of the {asked} sites {(count == 1 ? "has" : "have")} usable rows";
        if (count < NeededBy(study))
        {
            throw new StudyRefusal(
                $"only {finding}, and level strict needs {study.MinSites} (k-min) to hide a site's own numbers; "
                    + "widen the filter, leave out the column that a site lacks, or ask in a plan"
            );
        }

        if (count < asked)
        {
            study.Diagnostics.Add(
                StudyCodes.SitesWithoutRows.Of(
                    $"Only {finding}. Elsewhere, every row fails the filter or lacks a value that the question needs"
                        + $"{study.Cohort.OneArmRemark}."
                )
            );
        }
    }
}
