using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>One stratum's cumulative baseline hazard with Efron's steps, as in R's <c>survfit</c>. It never leaves its site.</summary>
/// <param name="sets">The risk sets.</param>
/// <param name="ties">Their terms.</param>
/// <param name="weights">The case weights.</param>
/// <param name="risks">Each row's weight times its relative hazard.</param>
/// <param name="meanSteps">By column and set: the hazard's step times the mean of the covariate.</param>
internal sealed class BaselineHazard(RiskSets sets, EfronTie[] ties, double[] weights, double[] risks, double[][] meanSteps)
{
    /// <summary>Whether any row is followed for that long.</summary>
    public bool Reaches(double time) => IsNotAfter(time, sets.LastTime);

    public double At(double time) => SetsUpTo(time).Sum(StepAt);

    /// <summary>Minus the derivatives of <see cref="At"/> by the coefficients.</summary>
    public double[] SlopesAt(double time)
    {
        int later = ties.Length - SetsUpTo(time).Count();
        return Array.ConvertAll(meanSteps, steps => ColumnMath.Sum(steps.AsSpan(later)));
    }

    /// <summary>Each row's influence on <see cref="At"/> if the coefficients are fixed: its martingale, over the risk at each time.</summary>
    public double[] InfluencesAt(double time)
    {
        double[] steps = new double[ties.Length];
        double[] corrections = new double[ties.Length];
        double[] influences = new double[risks.Length];
        foreach (int set in SetsUpTo(time))
        {
            var tie = ties[set];
            steps[set] = tie.Weight * tie.QQ / tie.Risk / tie.Risk;
            corrections[set] = tie.Weight * tie.QQF / tie.Risk / tie.Risk;
            var (first, end) = sets.Joining(set);
            double ofEvent = tie.Q / tie.Risk / sets.EventsAt(set);
            for (int row = first; row < end; row++)
            {
                influences[row] = weights[row] * sets.Events[row] * ofEvent;
            }
        }

        double[] expected = sets.SumsAtRisk(steps, corrections);
        ColumnMath.Multiply(expected, risks, expected);
        LikelihoodSums.AddTo(influences, -1, expected);
        return influences;
    }

    private static bool IsNotAfter(double time, double other) => time <= other || Rounding.AreEqual(time, other, TiedTimes.Tolerance);

    private double StepAt(int set) => ties[set].Weight * ties[set].Q / ties[set].Risk;

    private IEnumerable<int> SetsUpTo(double time)
    {
        return Enumerable.Range(0, ties.Length).Where(set => IsNotAfter(sets.TimeOf(set), time));
    }
}
