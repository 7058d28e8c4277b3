namespace DemoFl.Learning;

/// <summary>
/// A non-IID partition with equal party sizes (Hsu, Qi and Brown, 2019). Each party's class proportions are drawn from Dir(A * prior),
/// where the prior is the overall class distribution.
/// </summary>
internal static class EqualDirichlet
{
    /// <param name="data">The dataset that supplies the labels.</param>
    /// <param name="order">The examples, shuffled.</param>
    /// <param name="sizes">The number of examples per party; they sum to the total.</param>
    /// <param name="alpha">The concentration A: 0.1 leaves a party with one class or two, 100 with all.</param>
    /// <param name="random">The generator, continued from the shuffle.</param>
    public static int[][] Split(Dataset data, int[] order, int[] sizes, double alpha, SeededRandom random)
    {
        var byLabel = order.GroupBy(data.LabelOf).OrderBy(group => group.Key);
        var classes = byLabel.Select(group => new Stack<int>(group)).ToArray();
        var concentrations = Array.ConvertAll(classes, members => alpha * members.Count / order.Length);
        var proportions = Array.ConvertAll(sizes, _ => GammaSampler.Dirichlet(random, concentrations));
        var shares = Array.ConvertAll(sizes, size => new int[size]);

        // Round-robin, so that an exhausted class skews all parties and not only the last.
        for (var turn = 0; turn < sizes.Max(); turn++)
        for (var party = 0; party < sizes.Length; party++)
            if (turn < sizes[party])
                shares[party][turn] = classes[Draw(proportions[party], classes, random)].Pop();
        return shares;
    }

    /// <summary>Draws a class by the party's proportions, renormalised over the classes that have examples left.</summary>
    private static int Draw(double[] proportions, Stack<int>[] classes, SeededRandom random)
    {
        while (true)
        {
            var total = proportions.Sum();
            if (total <= 0)
            {
                // All of the party's classes are exhausted: sample in proportion to the remaining examples.
                for (var i = 0; i < proportions.Length; i++)
                    proportions[i] = classes[i].Count;
                continue;
            }

            var drawn = IndexAt(proportions, random.NextDouble() * total);

            // Rounding may lead past the end.
            if (drawn < 0)
                drawn = Array.FindLastIndex(proportions, proportion => proportion > 0);
            if (classes[drawn].Count > 0)
                return drawn;
            proportions[drawn] = 0;
        }
    }

    /// <summary>The first index at which the cumulative proportions exceed the position; -1 if there is none.</summary>
    private static int IndexAt(double[] proportions, double position)
    {
        for (int i = 0; i < proportions.Length; i++)
        {
            position -= proportions[i];
            if (position < 0)
            {
                return i;
            }
        }

        return -1;
    }
}
