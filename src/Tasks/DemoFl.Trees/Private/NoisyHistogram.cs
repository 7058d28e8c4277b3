namespace DemoFl.Trees;

/// <summary>
/// A numeric column's distribution, from noisy counts in equal cells between the schema's bounds. Public bounds are often far too wide, and
/// thresholds drawn uniformly between them would miss the data. If a few adjacent cells hold nearly all rows, later rounds count an
/// <see cref="Inner"/> histogram of those cells. That choice is post-processing, and costs no budget. Immutable.
/// </summary>
/// <param name="Minimum">The start of the first cell.</param>
/// <param name="Width">The width of a cell.</param>
/// <param name="IsInteger">Whether the column has only integer values.</param>
internal sealed record NoisyHistogram(double Minimum, double Width, bool IsInteger)
{
    public const int Cells = 32;

    /// <summary>A count within this many standard deviations of zero is taken for noise.</summary>
    public const double Significance = 2.5;

    /// <summary>Adjacent cells are crowded if they hold this share of the column.</summary>
    public const double CrowdedShare = 0.85;

    /// <summary>Crowded cells are divided once their counts reach this many standard deviations of the noise.</summary>
    private const double CrowdedDeviations = 10;

    /// <summary>Values of ordinary magnitude that stay crowded in this many nested histograms are taken to be equal.</summary>
    private const int DepthOfEqual = 4,
        OrdinaryMagnitude = 65_536;

    /// <summary>The numbers of adjacent cells that can be crowded.</summary>
    private static readonly int[] Spans = [1, 2, 4];

    /// <summary>The share of each cell. If no count is significant, the distribution is uniform.</summary>
    public double[] Shares { get; init; } = [.. Enumerable.Repeat(1.0 / Cells, Cells)];

    private double[] Counts { get; init; } = new double[Cells];

    private int Rounds { get; init; }

    /// <summary>The crowded cells; a count of 0 for none.</summary>
    private (int First, int Count) Crowded { get; init; }

    private NoisyHistogram? Inner { get; init; }

    private bool IsInner { get; init; }

    private int Depth => 1 + (Inner?.Depth ?? 0);

    private NoisyHistogram Innermost => Inner?.Innermost ?? this;

    /// <summary>Whether most values remain in one or two cells, in which they may differ.</summary>
    public bool HasFewCells =>
        Innermost is { Crowded.Count: 1 or 2, IsDivisible: true } last
        && (Depth < DepthOfEqual || Math.Abs(last.Minimum) >= OrdinaryMagnitude);

    /// <summary>The value to subtract so that float32 resolves the column; usually 0.</summary>
    public double Origin
    {
        get
        {
            var last = Innermost;
            bool looksConstant = last.IsInner && last.Crowded.Count > 0;
            bool hasLargeIntegers = IsInteger && last.Minimum > 1 << 24;
            if (looksConstant && !hasLargeIntegers)
            {
                return 0;
            }

            return FineOrder.OriginOf(last.Minimum, last.Minimum + (Cells * last.Width));
        }
    }

    /// <summary>The column's mean and standard deviation, with values spread evenly within each cell.</summary>
    public (double Mean, double Deviation) Moments
    {
        get
        {
            // An inner histogram that is crowded itself shows equal values, whose spread would understate that of the column.
            if (Inner is { Innermost.Crowded.Count: 0, Moments: var (mean, deviation) })
            {
                return MomentsWithInner(mean, deviation);
            }

            double centre = Shares.Select((share, cell) => share * (cell + 0.5)).Sum();
            double variance = 0;
            for (int cell = 0; cell < Shares.Length; cell++)
            {
                double distance = cell + 0.5 - centre;
                variance += Shares[cell] * distance * distance;
            }

            return (Minimum + (centre * Width), Math.Sqrt(variance + (1.0 / 12)) * Width);
        }
    }

    private bool IsDivisible => !IsInteger || Width > 1;

    /// <summary>A value's cell in the next round's counts; null if it lies outside the innermost histogram.</summary>
    public int? CellOf(double value)
    {
        int cell = Math.Clamp((int)((value - Minimum) / Width), 0, Cells - 1);
        if (Inner is null)
        {
            return cell;
        }

        return IsCrowded(cell) ? Inner.CellOf(value) : null;
    }

    /// <summary>Adds a round's counts.</summary>
    /// <param name="counts">The noisy counts.</param>
    /// <param name="deviation">The standard deviation of their noise.</param>
    /// <param name="isLast">Whether no further round counts this column.</param>
    public NoisyHistogram With(long[] counts, double deviation, bool isLast)
    {
        if (Inner is not null)
        {
            return this with { Inner = Inner.With(counts, deviation, isLast) };
        }

        double[] sums = Counts.Select((count, cell) => count + counts[cell]).ToArray();
        double noise = deviation * Math.Sqrt(Rounds + 1);
        double[] kept = Array.ConvertAll(sums, count => Math.Max(0, count - (Significance * noise)));
        kept = WithThinRows(kept, sums, noise);
        double all = kept.Sum();
        var crowded = FindCrowded(kept, all);
        bool isClear = sums.Skip(crowded.First).Take(crowded.Count).Sum() >= CrowdedDeviations * noise;
        return this with
        {
            Counts = sums,
            Rounds = Rounds + 1,
            Shares = Array.ConvertAll(kept, count => all > 0 ? count / all : 1.0 / Cells),
            Crowded = crowded,
            Inner =
                !isLast && isClear && IsDivisible
                    ? new(Minimum + (crowded.First * Width), Width * crowded.Count / Cells, IsInteger) { IsInner = true }
                    : null,
        };
    }

    public double Quantile(double share)
    {
        int cell = 0;
        double rest = share;
        for (; cell < Cells && rest >= Shares[cell]; cell++)
        {
            rest -= Shares[cell];
        }

        if (Inner is not null && IsCrowded(cell))
        {
            double shareBefore = Shares[..Crowded.First].Sum();
            double shareWithin = Shares.Skip(Crowded.First).Take(Crowded.Count).Sum();
            return Inner.Quantile((share - shareBefore) / shareWithin);
        }

        double position = cell < Cells ? cell + (rest / Shares[cell]) : Cells;
        return Minimum + (position * Width);
    }

    /// <summary>The fewest adjacent cells that hold <see cref="CrowdedShare"/> of all counts; a count of 0 if there are none.</summary>
    private static (int First, int Count) FindCrowded(double[] counts, double all)
    {
        foreach (int span in Spans)
        {
            int fullest = Enumerable.Range(0, Cells - span + 1).MaxBy(first => SumOf(first, span));
            if (SumOf(fullest, span) > CrowdedShare * all)
            {
                return (fullest, span);
            }
        }

        return (0, 0);

        double SumOf(int first, int span) => counts[first..(first + span)].Sum();
    }

    /// <summary>
    /// Adds the rows that are spread too thinly to be significant in any cell: as many as those cells show together, and enough that
    /// a cell which is barely significant, perhaps by chance, does not get the whole column.
    /// </summary>
    private static double[] WithThinRows(double[] kept, double[] sums, double noise)
    {
        double[] thin = [.. sums.Where((_, cell) => kept[cell] == 0)];
        double shownTogether = thin.Sum() - (Significance * noise * Math.Sqrt(thin.Length));
        double againstChance = (2 * Significance * noise) - kept.Sum();
        double rows = Math.Max(0, Math.Max(shownTogether, againstChance));
        double[] weights = Array.ConvertAll(sums, count => Math.Clamp(1 + (count / noise), 0.1, 1 + Significance));
        double totalWeight = weights.Sum();
        return [.. kept.Zip(weights, (count, weight) => count + (rows * weight / totalWeight))];
    }

    /// <summary>The moments of a mixture of the cells, in which the crowded ones have the inner histogram's.</summary>
    private (double Mean, double Deviation) MomentsWithInner(double innerMean, double innerDeviation)
    {
        double mean = Shares.Select((share, cell) => share * MeanOf(cell)).Sum();
        double variance = 0;
        for (int cell = 0; cell < Shares.Length; cell++)
        {
            double within = IsCrowded(cell) ? innerDeviation * innerDeviation : Width * Width / 12;
            double between = Math.Pow(MeanOf(cell) - mean, 2);
            variance += Shares[cell] * (within + between);
        }

        return (mean, Math.Sqrt(variance));

        double MeanOf(int cell) => IsCrowded(cell) ? innerMean : Minimum + ((cell + 0.5) * Width);
    }

    private bool IsCrowded(int cell) => cell >= Crowded.First && cell < Crowded.First + Crowded.Count;
}
