namespace DemoFl.Analytics.Studies;

/// <summary>The weight with which each row is in each of some <see cref="RiskSets"/>.</summary>
internal interface IRiskMembership
{
    /// <summary>For each set, the sum of its rows' values.</summary>
    double[] TotalsOfSets(double[] ofRows);

    /// <summary>For each row, the sum of its sets' values.</summary>
    double[] TotalsOfRows(double[] ofSets);
}
