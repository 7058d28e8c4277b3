namespace DemoFl.Tables;

/// <summary>Count, sum and sum of squares of the target over some rows.</summary>
internal readonly record struct TargetMeans(double Count, double Sum, double Squares)
{
    /// <summary>Critical value of F, for p of about 0.001.</summary>
    private const double CriticalF = 8;

    private const int FewRows = 50;

    /// <summary>Sum of squared residuals about the mean.</summary>
    private double ResidualSquares => Squares - (Sum * Sum / Count);

    public TargetMeans Add(double target) => double.IsFinite(target) ? new(Count + 1, Sum + target, Squares + (target * target)) : this;

    /// <summary>
    /// Lack-of-fit F-test: numbers are treated as category codes if one target mean per number fits significantly better than a line.
    /// </summary>
    /// <param name="groups">Each number with the target statistics of its rows.</param>
    public static bool ShowCodes(IReadOnlyCollection<(double Number, TargetMeans Target)> groups)
    {
        (double Number, TargetMeans Target)[] known = [.. groups.Where(g => g.Target.Count >= FieldDraft.LeastRows)];
        double rows = known.Sum(g => g.Target.Count);
        if (known.Length < 3 || rows < FewRows)
        {
            return false;
        }

        double x = known.Sum(g => g.Number * g.Target.Count) / rows,
            y = known.Sum(g => g.Target.Sum) / rows;
        double along = known.Sum(g => g.Target.Count * (g.Number - x) * (g.Number - x)),
            together = known.Sum(g => (g.Number - x) * (g.Target.Sum - (y * g.Target.Count)));
        double aroundLine = known.Sum(g => g.Target.Squares) - (rows * y * y) - (together * together / along),
            aroundMeans = known.Sum(g => g.Target.ResidualSquares);
        return (aroundLine - aroundMeans) / (known.Length - 2) > CriticalF * aroundMeans / (rows - known.Length);
    }
}
