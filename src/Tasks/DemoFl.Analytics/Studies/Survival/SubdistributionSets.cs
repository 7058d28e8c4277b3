namespace DemoFl.Analytics.Studies;

/// <summary>
/// The risk sets of Fine and Gray (JASA 94, 1999). After a competing event a row stays at risk, weighted by the probability that it would
/// not have been censored since. That weight is a factor of the set over one of the row, so the sums stay linear in the rows. Immutable.
/// </summary>
internal sealed class SubdistributionSets : IRiskMembership
{
    private readonly RiskSets _sets;

    /// <summary>For each row, Kaplan-Meier's probability of not being censored before its time.</summary>
    private readonly double[] _uncensored;

    /// <summary>The inverse of that in the rows with a competing event, and 0 in the others.</summary>
    private readonly double[] _stays;

    /// <param name="sets">The sets of the event itself.</param>
    /// <param name="times">The rows' times, descending.</param>
    /// <param name="competing">1 for a competing event.</param>
    /// <param name="anyEvent">0 for a censored row.</param>
    public SubdistributionSets(RiskSets sets, double[] times, double[] competing, double[] anyEvent)
    {
        _sets = sets;
        _uncensored = new double[times.Length];
        double probability = 1;
        foreach (var (first, end) in SurvivalOutcome.Ties(times).Reverse())
        {
            // As in R's finegray, events come before the censoring that is tied with them.
            _uncensored.AsSpan(first..end).Fill(probability);
            double censored = end - first - ColumnMath.Sum(anyEvent.AsSpan(first..end));
            probability *= first / Math.Max(1, first + censored);
        }

        _stays = [.. competing.Zip(_uncensored, (happened, uncensored) => happened / uncensored)];
    }

    public double[] TotalsOfSets(double[] ofRows)
    {
        double[] totals = new double[_sets.Count];
        double staying = 0;
        for (int set = totals.Length - 1; set >= 0; set--)
        {
            var earlier = RowsOf(set + 1);
            staying += ColumnMath.Dot(_stays.AsSpan(earlier), ofRows.AsSpan(earlier));
            totals[set] = UncensoredAt(set) * staying;
        }

        double joined = 0;
        for (int set = 0; set < totals.Length; set++)
        {
            joined += ColumnMath.Sum(ofRows.AsSpan(RowsOf(set)));
            totals[set] += joined;
        }

        return totals;
    }

    public double[] TotalsOfRows(double[] ofSets)
    {
        double[] totals = new double[_stays.Length];
        double untilExit = 0;
        for (int set = ofSets.Length - 1; set >= 0; set--)
        {
            untilExit += ofSets[set];
            totals.AsSpan(RowsOf(set)).Fill(untilExit);
        }

        double afterExit = 0;
        for (int set = 0; set < ofSets.Length; set++)
        {
            afterExit += UncensoredAt(set) * ofSets[set];
            var earlier = RowsOf(set + 1);
            LikelihoodSums.AddTo(totals.AsSpan(earlier), afterExit, _stays.AsSpan(earlier));
        }

        return totals;
    }

    private double UncensoredAt(int set) => _uncensored[_sets.Joining(set).End - 1];

    /// <summary>The rows that join a set. After the last set, they are those that leave before all events.</summary>
    private Range RowsOf(int set)
    {
        var (first, end) = _sets.Joining(Math.Min(set, _sets.Count - 1));
        return set < _sets.Count ? first..end : end..;
    }
}
