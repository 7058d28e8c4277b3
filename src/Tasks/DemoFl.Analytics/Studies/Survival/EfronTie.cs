using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Efron's terms for the d events of one time. Before the k-th, counted from 0, each of their rows has left the risk set with probability
/// f = k / d. Let q be the set's whole risk over what then remains, and let u and v be the sums of risk times covariates over the set and
/// over the events, both divided by the whole risk. The mean covariates of the k-th term are then q (u - f v), so a few sums over k give
/// everything else.
/// </summary>
/// <param name="Risk">The risk set's whole risk.</param>
/// <param name="Weight">The events' mean weight.</param>
/// <param name="Q">The sum of q.</param>
/// <param name="QF">The sum of q f.</param>
/// <param name="QQ">The sum of q².</param>
/// <param name="QQF">The sum of q² f.</param>
/// <param name="QQFF">The sum of q² f².</param>
internal readonly record struct EfronTie(double Risk, double Weight, double Q, double QF, double QQ, double QQF, double QQFF)
{
    /// <summary>A product takes the place of many logarithms, until it is about to underflow.</summary>
    private const double SmallestProduct = 1e-200;

    /// <summary>The ties of all event times, and their part of the deviance.</summary>
    /// <param name="sets">The risk sets.</param>
    /// <param name="risks">Each row's weight times its relative hazard.</param>
    /// <param name="weights">The weight of each row's event.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static (EfronTie[] Ties, double Deviance) AllOf(RiskSets sets, double[] risks, double[] weights)
    {
        var ties = new EfronTie[sets.Count];
        double[] events = sets.Events;
        double[]? underDelayedEntry = sets.Membership?.TotalsOfSets(risks);
        double joined = 0;
        double deviance = 0;
        for (int set = 0; set < ties.Length; set++)
        {
            double tied = 0;
            double tiedWeight = 0;
            double tiedRisk = 0;
            var (first, end) = sets.Joining(set);
            for (int row = first; row < end; row++)
            {
                joined += risks[row];
                tied += events[row];
                tiedWeight += events[row] * weights[row];
                tiedRisk += events[row] * risks[row];
            }

            ties[set] = Of((int)tied, tiedWeight / tied, underDelayedEntry?[set] ?? joined, tiedRisk, out double logRisks);
            deviance += 2 * ties[set].Weight * logRisks;
        }

        return (ties, deviance);
    }

    /// <summary>One time's tie, and the sum of the logarithms of its d remaining risks.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static EfronTie Of(int events, double weight, double risk, double tiedRisk, out double logRisks)
    {
        // The first term has f = 0 and q = 1.
        double sumQ = 1;
        double sumQF = 0;
        double sumQQ = 1;
        double sumQQF = 0;
        double sumQQFF = 0;
        double product = 1;
        double step = 1.0 / events;
        double tiedShare = tiedRisk / risk;
        logRisks = events * Math.Log(risk);
        for (int k = 1; k < events; k++)
        {
            double f = k * step;
            double remaining = 1 - (f * tiedShare);
            double q = 1 / remaining;
            sumQ += q;
            sumQF += q * f;
            sumQQ += q * q;
            sumQQF += q * q * f;
            sumQQFF += q * q * f * f;
            product *= remaining;
            if (product < SmallestProduct || k == events - 1)
            {
                logRisks += Math.Log(product);
                product = 1;
            }
        }

        return new EfronTie(risk, weight, sumQ, sumQF, sumQQ, sumQQF, sumQQFF);
    }
}
