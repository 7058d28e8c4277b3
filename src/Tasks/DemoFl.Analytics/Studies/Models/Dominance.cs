namespace DemoFl.Analytics.Studies;

/// <summary>How a site's rows share the weight in a sum.</summary>
/// <param name="Rows">The number of rows.</param>
/// <param name="Largest">The weight of the heaviest person, with all their rows.</param>
/// <param name="Total">The weight of all rows.</param>
internal readonly record struct RowWeights(int Rows, double Largest, double Total)
{
    /// <param name="weights">Each row's weight.</param>
    /// <param name="persons">The rows by person; null if each row is a different person.</param>
    public static RowWeights Of(double[] weights, PersonRows? persons) =>
        new(weights.Length, ColumnMath.Max(persons?.TotalsOf(weights) ?? weights), ColumnMath.Sum(weights));

    /// <summary>Whether one person has most of the site's weight. A site with few rows relies on the others' to hide them.</summary>
    public bool AreDominated(int minRows) =>
        !double.IsFinite(Total) || (Rows >= Math.Max(2, minRows) && Largest > Dominance.MaxShare * Total);
}

/// <summary>Sums that a site withholds if one person would make up most of them.</summary>
internal static class Dominance
{
    /// <summary>The largest share of the weight in one person. Beyond it, the information would show that person.</summary>
    public const double MaxShare = 0.9;

    /// <summary>With this share of the squared row counts, a person reaches <see cref="MaxShare"/> at 4.2 standard deviations.</summary>
    private const double MaxSizeShare = 1.0 / 3;

    public static StudyRefusal RefusalOf(Study study) =>
        new(
            (
                study.Counts.HasRepeats
                    ? "one person dominates the weights of all sites, and the sums would expose them"
                    : "one row dominates the weights of all sites, and the sums would expose it"
            ) + "; transform skewed columns or check for separation"
        )
        {
            IsOfConvergence = true,
        };

    /// <summary>
    /// The rule of level strict for clustered errors, in which a person with k rows weighs k² times their squared residual. Ordinary values
    /// of a person with many rows would decide whether they dominate, and the refusal would reveal that. So row counts alone decide first.
    /// </summary>
    public static async Task RequireEvenPersonsAsync(Study study)
    {
        var round = new StudyRound.Counts(1, IsExact: true, rows => [HasLargePerson(study, rows) ? 1 : 0])
        {
            Redact = count => [Math.Sign(count[0])],
        };
        if (study.Counts.CountsPersons && await study.Sums.AskAsync(round) is [1])
        {
            await study.Sums.RequireApprovalAsync(
                "one person has so many rows that clustered errors could expose them; ask in a plan, or about one row for each person"
            );
        }
    }

    /// <summary>
    /// Sums several parts; empty if a site withholds them. A row that dominates its own site is then compared with the pooled weight of the
    /// other rows. Sites round that up to a power of two, since the exact rest would give away the row's own weight.
    /// </summary>
    /// <param name="study">The question.</param>
    /// <param name="lengths">The number of values of each part.</param>
    /// <param name="partsOf">A site's values and weights of each part.</param>
    /// <param name="redact">See <see cref="StudyRound.Reals.Redact"/>.</param>
    public static async Task<double[]> SumAsync(
        Study study,
        int[] lengths,
        Func<StudyRows, IEnumerable<(double[] Values, RowWeights Weights)>> partsOf,
        Func<double[], double[]>? redact = null
    )
    {
        double[] sums = await study.Sums.AskAsync(RoundOf(others: new double[lengths.Length]));
        if (sums is not [] || !study.Analysis.PoolsWeights)
        {
            return sums;
        }

        double[]? rest = await study.Sums.TrySumAsync(lengths.Length, RestsAt);
        return rest is null ? [] : await study.Sums.AskAsync(RoundOf(rest));

        StudyRound.Reals RoundOf(double[] others) => new(lengths.Sum(), rows =>
            {
                var parts = partsOf(rows).ToArray();
                return parts.Zip(others, (part, weight) => IsExposed(part.Weights, weight)).Contains(true)
                    ? null
                    : Finite(parts.SelectMany(part => part.Values));
            }) { Redact = redact };

        double[]? RestsAt(StudyRows rows) => Finite(partsOf(rows).Select(part => RestOf(part.Weights)));

        bool IsExposed(RowWeights site, double others) =>
            site.AreDominated(study.MinRows) && !(site.Largest <= MaxShare * (site.Largest + others));

        double RestOf(RowWeights site)
        {
            double others = site.AreDominated(study.MinRows) ? Math.Max(0, site.Total - site.Largest) : site.Total;
            return Math.Pow(2, Math.Ceiling(Math.Log2(others)));
        }
    }

    private static bool HasLargePerson(Study study, StudyRows rows)
    {
        if (rows.Persons is not { } persons)
        {
            return false;
        }

        // The other sites' squared counts are smallest if their persons have equally many rows.
        long otherRows = study.Counts.Rows - rows.Count;
        long otherPersons = study.Counts.Persons!.Value - persons.Count;
        double elsewhere = Math.Pow(otherRows, 2) / Math.Max(1, otherPersons);
        double here = persons.Groups.Sum(own => Math.Pow(own.Count, 2));
        return Math.Pow(persons.MostRows, 2) > MaxSizeShare * (here + elsewhere);
    }

    private static double[]? Finite(IEnumerable<double> values)
    {
        double[] all = [.. values];
        return Array.TrueForAll(all, double.IsFinite) ? all : null;
    }
}
