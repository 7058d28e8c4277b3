namespace DemoFl.Lab.Attack.Differencing;

/// <summary>Solves sums for each site's update by least squares, as if a site sent the same one in every round.</summary>
/// <param name="Isolated">The sites whose update some combination of the sums gives alone.</param>
/// <param name="Cosine">The best site's cosine between the estimate and its true mean update.</param>
internal sealed record Reconstruction(int Isolated, double Cosine)
{
    /// <summary>Selects the solution of least norm where the sums determine none.</summary>
    private const double Ridge = 1e-6;

    /// <param name="rounds">Each round's updates by site index. The estimates use only their sums.</param>
    /// <param name="sites">The number of sites.</param>
    public static Reconstruction Of(IReadOnlyList<Dictionary<int, double[]>> rounds, int sites)
    {
        double[][] sums = [.. rounds.Select(round => Sum(round.Values))];
        double[][] inverse = PseudoInverse(rounds, sites);
        int isolated = 0;
        double best = 0;
        foreach (int site in rounds.SelectMany(round => round.Keys).Distinct())
        {
            double[] estimate = Sum(sums.Zip(inverse[site], Scaled));
            double[] truth = Sum(rounds.Where(round => round.ContainsKey(site)).Select(round => round[site]));
            double ownShare = inverse[site].Where((_, round) => rounds[round].ContainsKey(site)).Sum();
            isolated += ownShare > 0.999 ? 1 : 0;
            best = Math.Max(best, CosineOf(estimate, truth));
        }

        return new Reconstruction(isolated, best);
    }

    /// <summary>(A'A + ridge)^-1 A' of the participation matrix A, by Gauss-Jordan elimination: a weight for each site and round.</summary>
    private static double[][] PseudoInverse(IReadOnlyList<Dictionary<int, double[]>> rounds, int sites)
    {
        double[][] columns = new double[sites][];
        for (int site = 0; site < sites; site++)
        {
            columns[site] = [.. rounds.Select(round => round.ContainsKey(site) ? 1.0 : 0)];
        }

        // The augmented matrix [A'A + ridge | A'].
        double[][] rows = new double[sites][];
        for (int site = 0; site < sites; site++)
        {
            double[] own = columns[site];
            rows[site] = [.. columns.Select(other => Dot(own, other)), .. own];
            rows[site][site] += Ridge;
        }

        for (int pivot = 0; pivot < sites; pivot++)
        {
            double scale = rows[pivot][pivot];
            rows[pivot] = Array.ConvertAll(rows[pivot], value => value / scale);
            foreach (int row in Enumerable.Range(0, sites).Except([pivot]))
            {
                double factor = rows[row][pivot];
                rows[row] = [.. rows[row].Zip(rows[pivot], (own, other) => own - (factor * other))];
            }
        }

        return Array.ConvertAll(rows, row => row[sites..]);
    }

    private static double[] Sum(IEnumerable<double[]> vectors) => vectors.Aggregate(Add);

    private static double[] Add(double[] left, double[] right)
    {
        double[] sum = new double[left.Length];
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] = left[i] + right[i];
        }

        return sum;
    }

    private static double[] Scaled(double[] vector, double factor) => Array.ConvertAll(vector, value => value * factor);

    private static double CosineOf(double[] left, double[] right)
    {
        double norms = Math.Sqrt(Dot(left, left) * Dot(right, right));
        return Dot(left, right) / Math.Max(double.Epsilon, norms);
    }

    private static double Dot(double[] left, double[] right) => left.Zip(right, (a, b) => a * b).Sum();
}
