namespace DemoFl.Privacy;

/// <summary>
/// The minimum cell size test. It uses only noisy counts, so every node can compute it without seeing a small exact count. Thread-safe.
/// </summary>
/// <param name="least">The minimum row count m behind any revealed exact value.</param>
/// <param name="parties">The number of parties, each of which adds independent noise to every count.</param>
internal sealed class SmallestCount(int least, int parties)
{
    /// <summary>The default m.</summary>
    public const int Usual = 10;

    /// <summary>At most one in this many counts below m passes the test.</summary>
    private const double Rarity = 100_000;

    /// <summary>
    /// At most one in this many empty cells is taken as non-empty. Thousands are tested, and each false positive coarsens a grid.
    /// </summary>
    private const double EmptyCellRarity = 10_000_000;

    private readonly Dictionary<(int, double), long> _bounds = [];

    /// <summary>The number of parties that add noise to every count.</summary>
    public int Parties => parties;

    /// <summary>The noise that each party adds to each count.</summary>
    public static DiscreteLaplace Noise { get; } = new(1, 1);

    /// <summary>The standard deviation of an aggregated noisy count.</summary>
    public double Deviation => Math.Sqrt(2 * parties * Math.Exp(-Noise.Epsilon)) / (1 - Math.Exp(-Noise.Epsilon));

    /// <summary>Whether counts have no noise, as at level audited, so that the threshold is m itself.</summary>
    internal bool IsExact { get; init; }

    /// <summary>The threshold for a noisy count, or for a sum of several, whose noise adds up.</summary>
    public long Threshold(int counts = 1) => least + (IsExact ? 0 : Bound(counts, Rarity));

    /// <summary>Whether a noisy count shows at least m rows, with high probability.</summary>
    public bool IsReachedBy(long noised, int counts = 1) => noised >= Threshold(counts);

    /// <summary>Whether a noisy count shows a non-empty cell, with high probability.</summary>
    public bool IsSomebody(long noised, int counts = 1) => noised >= Bound(counts, EmptyCellRarity);

    private long Bound(int counts, double rarity)
    {
        lock (_bounds)
        {
            if (!_bounds.TryGetValue((counts, rarity), out long bound))
            {
                bound = Noise.Bound(checked(parties * counts), rarity);
                _bounds[(counts, rarity)] = bound;
            }

            return bound;
        }
    }
}
