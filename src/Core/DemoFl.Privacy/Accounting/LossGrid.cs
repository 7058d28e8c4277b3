using System.Numerics;

namespace DemoFl.Privacy;

/// <summary>
/// A privacy loss distribution on a uniform grid. Every approximation is pessimistic: mass between two grid points is split so that its
/// probability under both neighbours is kept ("connect the dots", Doroshenko et al. 2022), and tails move up. Immutable.
/// </summary>
/// <param name="Step">The grid spacing, a power of two.</param>
/// <param name="First">The grid index of the first mass.</param>
/// <param name="Masses">The probabilities of consecutive grid points.</param>
/// <param name="InfiniteMass">The probability of an infinite loss.</param>
internal sealed record LossGrid(double Step, long First, double[] Masses, double InfiniteMass)
{
    /// <summary>Limits the cost of a convolution. It is direct, because an FFT's rounding errors would swamp a small delta.</summary>
    public const int MaxPoints = 4096;

    /// <summary>The fewest grid points per standard deviation, unless that takes more than <see cref="MaxPoints"/>.</summary>
    public const int Resolution = 32;

    private const double LowerTail = 1e-12,
        UpperTail = 1e-28;

    /// <summary>The losses with their probabilities.</summary>
    public (double Loss, double Probability)[] Points => [.. Masses.Select((mass, i) => (LossAt(i), mass))];

    /// <summary>The composition of this many independent releases, 1 or more, by repeated squaring.</summary>
    public LossGrid Repeat(long times)
    {
        if (times == 1)
        {
            return this;
        }

        var pairs = Compose(this).Repeat(times / 2);
        return times % 2 == 0 ? pairs : pairs.Compose(this);
    }

    /// <summary>The composition with another release: the convolution of the two distributions.</summary>
    public LossGrid Compose(LossGrid other)
    {
        if (Step != other.Step)
        {
            return Step < other.Step ? Coarsen().Compose(other) : Compose(other.Coarsen());
        }

        double[] sums = new double[Masses.Length + other.Masses.Length - 1];
        for (int i = 0; i < Masses.Length; i++)
        {
            AddScaled(other.Masses, Masses[i], sums.AsSpan(i));
        }

        var grid = new LossGrid(Step, First + other.First, sums, InfiniteMass + other.InfiniteMass).Trim();
        while (grid.Masses.Length > MaxPoints || grid.DeviationInSteps() > 2 * Resolution)
        {
            grid = grid.Coarsen();
        }

        return grid;
    }

    private static void AddScaled(ReadOnlySpan<double> values, double factor, Span<double> sums)
    {
        int i = 0;
        for (; i + Vector<double>.Count <= values.Length; i += Vector<double>.Count)
        {
            var scaled = new Vector<double>(values[i..]) * factor;
            var sum = new Vector<double>(sums[i..]) + scaled;
            sum.CopyTo(sums[i..]);
        }

        for (; i < values.Length; i++)
        {
            sums[i] += values[i] * factor;
        }
    }

    private double LossAt(int index) => (First + index) * Step;

    private double DeviationInSteps()
    {
        double mean = Masses.Select((mass, i) => mass * i).Sum();
        return Math.Sqrt(Masses.Select((mass, i) => mass * (i - mean) * (i - mean)).Sum());
    }

    private LossGrid Trim()
    {
        int low = 0;
        int high = Masses.Length - 1;
        double below = 0;
        double above = 0;
        while (low < high && below + Masses[low] < LowerTail)
        {
            below += Masses[low++];
        }

        while (low < high && above + Masses[high] < UpperTail)
        {
            above += Masses[high--];
        }

        double[] kept = Masses[low..(high + 1)];
        kept[0] += below;
        return new LossGrid(Step, First + low, kept, InfiniteMass + above);
    }

    /// <summary>Doubles the spacing.</summary>
    private LossGrid Coarsen()
    {
        long first = First >> 1;
        double upperShare = 1 / (1 + Math.Exp(-Step));
        double[] masses = new double[(Masses.Length / 2) + 2];
        for (int i = 0; i < Masses.Length; i++)
        {
            long below = ((First + i) >> 1) - first;
            double upper = long.IsOddInteger(First + i) ? upperShare * Masses[i] : 0;
            masses[below] += Masses[i] - upper;
            masses[below + 1] += upper;
        }

        return new LossGrid(2 * Step, first, masses, InfiniteMass);
    }
}
