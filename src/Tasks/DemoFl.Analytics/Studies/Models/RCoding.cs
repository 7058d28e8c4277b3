namespace DemoFl.Analytics.Studies;

/// <summary>The rule of R's <c>model.matrix</c> (Chambers and Hastie, Statistical Models in S, section 2.4.1).</summary>
internal static class RCoding
{
    /// <summary>For each term of a formula and each of its variables, whether a factor there leaves out its reference category.</summary>
    /// <param name="formula">The terms.</param>
    /// <param name="hasBaseline">Whether strata or a baseline hazard take the intercept's place.</param>
    public static bool[][] Of(ModelFormula formula, bool hasBaseline)
    {
        // Without an intercept, the first factor of all terms keeps its reference.
        bool lacksConstant = !formula.HasIntercept && !hasBaseline;
        List<int[]> earlier = [.. formula.TermsOfStrata];
        List<bool[]> coding = [];
        foreach (int[] term in formula.Terms)
        {
            bool[] dropsReference = new bool[term.Length];
            foreach (var (at, index) in term.Index())
            {
                var variable = formula.Variables[index];
                if (!variable.HasLevels || formula.IsNumberInR(variable))
                {
                    // The indicator of 1 is the number itself.
                    dropsReference[at] = true;
                    continue;
                }

                int[] margin = [.. term.Where(other => other != index)];
                bool hasMargin = margin is [] || earlier.Exists(known => margin.All(known.Contains));
                dropsReference[at] = hasMargin && !lacksConstant;
                lacksConstant = false;
            }

            earlier.Add(term);
            coding.Add(dropsReference);
        }

        return [.. coding];
    }
}
