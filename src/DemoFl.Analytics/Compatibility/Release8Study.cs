namespace DemoFl.Analytics.Studies;

/// <summary>The study rules of release 8, for its stored runs and fitted formulas.</summary>
internal static class Release8Study
{
    public const int Revision = 4;

    public static readonly StudyRules Rules = StudyRules.Current with
    {
        Coding = CodingOf,
        RefusesMisreadings = false,
        FlowsZeroWeights = false,
        MergesUnorderedReference = false,
    };

    public static StudyRules RulesOf(StudyState state) => state.Revision == Revision ? Rules : StudyRules.Current;

    /// <summary>
    /// A factor drops its reference category if the model already spans the term without it. Otherwise it spans that, too. A column of
    /// 0 and 1 is a factor.
    /// </summary>
    public static bool[][] CodingOf(ModelFormula formula, bool hasBaseline)
    {
        List<int[]> spanned = formula.HasIntercept || hasBaseline ? [Array.Empty<int>()] : [];
        List<bool[]> coding = [];
        foreach (int[] term in formula.Terms)
        {
            bool[] dropsReference = new bool[term.Length];
            foreach (var (at, variable) in term.Index())
            {
                int[] margin = [.. term.Where(other => other != variable)];
                dropsReference[at] = spanned.Exists(known => known.SequenceEqual(margin));
                if (formula.Variables[variable].HasLevels)
                {
                    spanned.Add(margin);
                }
            }

            spanned.Add(term);
            coding.Add(dropsReference);
        }

        return [.. coding];
    }
}
