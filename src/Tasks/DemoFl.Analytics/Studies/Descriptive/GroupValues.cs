using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The values of a number in one group, whose quartiles are to be found.</summary>
/// <param name="Variable">A numeric variable.</param>
/// <param name="Group">One cell: the group's rows.</param>
/// <param name="Moments">The group's moments.</param>
internal sealed record GroupValues(RowExpression Variable, Tabulation Group, GroupMoments Moments)
{
    /// <summary>By Cantelli's inequality, the quartiles are within this distance of the mean.</summary>
    public double Radius => 2 * Moments.StandardDeviation;

    /// <summary>The quartiles' ranks, counted from 1. A fraction interpolates between two values, as by default in R and NumPy.</summary>
    public double[] Positions => [Position(quartile: 1), Position(quartile: 2), Position(quartile: 3)];

    /// <summary>One cell: the group's rows that have a value.</summary>
    public Tabulation Known => Group.Where(Variable, "known", value => !double.IsNaN(value));

    /// <summary>A point of the grid of multiples of 10^exponent. Division gives the nearest double, as parsing a cell does.</summary>
    public static double GridPoint(double index, int exponent) =>
        exponent < 0 ? index / Math.Pow(10, -exponent) : index * Math.Pow(10, exponent);

    private double Position(int quartile) => 1 + ((Moments.Count - 1) * quartile / 4.0);
}
