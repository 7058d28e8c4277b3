using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// The person of one site who lies farthest from the others in a column. If she holds nearly all of the column's sum of squares over all
/// sites, a weight is fitted to her alone.
/// </summary>
/// <param name="Value">Her most extreme value.</param>
/// <param name="Squares">The sum of her squared distances from the others' mean.</param>
/// <param name="OthersSquares">The same for the other persons' values.</param>
/// <param name="Others">The number of their values.</param>
internal sealed record DominantPerson(double Value, double Squares, double OthersSquares, int Others)
{
    /// <summary>The leverage at which the linear test takes a person as isolated.</summary>
    private const double Dominance = 0.9;

    /// <summary>A pooled standard deviation may have noise, so it clears a person only if her share is below this.</summary>
    private const double OrdinaryShare = 0.2;

    /// <summary>Null if fewer than two persons have a value.</summary>
    public static DominantPerson? Find(double[] column, Persons? persons)
    {
        int[] rows = [.. Enumerable.Range(0, column.Length).Where(row => !double.IsNaN(column[row]))];
        if (rows is [])
        {
            return null;
        }

        double mean = rows.Average(row => column[row]);
        double[] squares = new double[persons?.Count ?? column.Length];
        Array.ForEach(rows, row => squares[PersonOf(row)] += Square(column[row] - mean));
        int farthest = Array.IndexOf(squares, squares.Max());
        double[] own = [.. rows.Where(row => PersonOf(row) == farthest).Select(row => column[row])];
        double[] others = [.. rows.Where(row => PersonOf(row) != farthest).Select(row => column[row])];
        if (own is [] || others is [])
        {
            return null;
        }

        double centre = others.Average();
        double extreme = own.MaxBy(value => Math.Abs(value - centre));
        double ownSquares = own.Sum(value => Square(value - centre));
        return new(extreme, ownSquares, others.Sum(value => Square(value - centre)), others.Length);

        int PersonOf(int row) => persons?[row] ?? row;
    }

    /// <summary>Whether she dominates the column over all sites.</summary>
    /// <param name="sites">The size of all sites together, as a multiple of this one's.</param>
    /// <param name="stdDev">The pooled standard deviation; null if the model has none.</param>
    public bool Dominates(double sites, double? stdDev)
    {
        if (Squares == 0 || Squares / (Squares + OthersSquares) < Dominance)
        {
            return false;
        }

        // Her share if the other sites' values vary as those of the other persons here do.
        double amongLike = Squares / (Squares + (sites * OthersSquares));
        if (stdDev is not { } pooled)
        {
            return amongLike >= Dominance && OthersSquares > 0 && Others >= SmallestCount.Usual;
        }

        double share = Squares / (sites * (Others + 1) * Square(pooled));
        return share >= Dominance || (amongLike >= Dominance && share >= OrdinaryShare);
    }

    private static double Square(double value) => value * value;
}
