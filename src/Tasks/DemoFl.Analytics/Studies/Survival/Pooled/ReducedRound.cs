namespace DemoFl.Analytics.Studies;

/// <summary>Exact counts and sums of weights, of which the coordinator stores only some lists of numbers that it computes.</summary>
/// <param name="Values">The number of counts.</param>
/// <param name="Count">Computes a site's counts.</param>
/// <param name="Reduce">Takes the total counts and weights, and returns finite numbers.</param>
internal sealed record ReducedRound(int Values, Func<StudyRows, IEnumerable<long>> Count, Func<double[], double[], double[][]> Reduce)
    : StudyRound(Values, IsExact: true)
{
    /// <summary>The sums of weights; null for none.</summary>
    public Reals? Weights { get; init; }

    public override int Words => Values + (Weights?.Words ?? 0);

    /// <summary>The lists in a stored sum, each of which follows its length.</summary>
    /// <exception cref="InvalidDataException">The sum is not such a round's.</exception>
    public static Queue<double[]> ListsIn(double[] stored)
    {
        var lists = new Queue<double[]>();
        int start = 0;
        while (start < stored.Length)
        {
            if (stored[start] < 0 || stored[start] >= stored.Length - start)
            {
                throw StudyState.Invalid();
            }

            int end = start + 1 + (int)stored[start];
            lists.Enqueue(stored[(start + 1)..end]);
            start = end;
        }

        return lists;
    }

    public override bool Fits(double[] stored) => true;

    public override long[] Answer(StudyRows rows) => [.. Count(rows), .. Weights?.Answer(rows) ?? []];

    public override double[] Decode(long[] sum)
    {
        double[] counts = Array.ConvertAll(sum[..Values], count => (double)count);
        double[] weights = Weights?.Decode(sum[Values..]) ?? [];
        bool isWithheld = Weights is not null && weights is [];
        return isWithheld ? [] : [.. Reduce(counts, weights).SelectMany(list => list.Prepend(list.Length))];
    }
}
