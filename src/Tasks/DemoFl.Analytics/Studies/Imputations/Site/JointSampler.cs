namespace DemoFl.Analytics.Studies;

/// <summary>
/// Draws the values that a row or a unit lacks all at once, by Metropolis and Hastings. Two columns that are closely related, such as two
/// blood pressures, hold each other in place while only one of them changes at a time. Not thread-safe.
/// </summary>
internal sealed class JointSampler
{
    /// <summary>The proposals for each gap in a cycle.</summary>
    private const int Tries = 3;

    private readonly ChainRows _rows;
    private readonly Pattern[] _patterns;

    /// <param name="rows">The site's rows.</param>
    /// <param name="samplers">One for each column, in the order of their models.</param>
    public JointSampler(ChainRows rows, ColumnSampler[] samplers)
    {
        _rows = rows;
        var gaps = samplers.SelectMany(sampler => rows.GapsOf(ColumnOf(sampler)), (sampler, gap) => (Sampler: sampler, Rows: gap));
        var byPlace = gaps.GroupBy(gap => (gap.Rows[0], ColumnOf(gap.Sampler).IsOfUnits));
        var shared = byPlace.Where(own => own.Count() > 1);
        var byColumns = shared.GroupBy(own => string.Join(' ', own.Select(gap => ColumnOf(gap.Sampler).Source.Field)));
        _patterns = [.. byColumns.Select(PatternOf)];

        static Pattern PatternOf(IEnumerable<IEnumerable<(ColumnSampler Sampler, int[] Rows)>> alike)
        {
            ColumnSampler[] own = [.. alike.First().Select(gap => gap.Sampler)];
            var others = own.SelectMany(sampler => sampler.Readers).Except(own.Select(sampler => (SiteModel)sampler.Own));
            return new Pattern(own, [.. others], [.. alike.Select(gaps => gaps.First().Rows)]);
        }
    }

    /// <summary>Every <see cref="ColumnSampler"/> must have drawn in this cycle.</summary>
    public void Draw()
    {
        foreach (var pattern in _patterns)
        {
            foreach (int[] gap in pattern.Gaps)
            {
                double current = LogLikelihoodOf(pattern, gap);
                for (int tries = 0; tries < Tries; tries++)
                {
                    current = Step(pattern, gap, current);
                }
            }
        }
    }

    private static IncompleteColumn ColumnOf(ColumnSampler sampler) => sampler.Own.Model.Column!;

    /// <summary>Proposes each value from its own model, so that only the other models decide. Returns their log-likelihood.</summary>
    private double Step(Pattern pattern, int[] gap, double current)
    {
        var samplers = pattern.Samplers;
        Span<double> states = stackalloc double[samplers.Length];
        int changed = 0;
        bool isDefined = true;
        for (; isDefined && changed < samplers.Length; changed++)
        {
            var sampler = samplers[changed];
            states[changed] = sampler.Own.StateOf(gap);
            isDefined = sampler.TryPut(gap, sampler.Own.DrawState(gap, ofValue: null));
        }

        double proposed = isDefined ? LogLikelihoodOf(pattern, gap) : double.NegativeInfinity;
        if (Math.Log(1 - _rows.Random.NextDouble()) < proposed - current)
        {
            return proposed;
        }

        for (int column = changed - 1; column >= 0; column--)
        {
            samplers[column].TryPut(gap, states[column]);
        }

        return current;
    }

    private double LogLikelihoodOf(Pattern pattern, int[] gap)
    {
        bool isOfUnits = ColumnOf(pattern.Samplers[0]).IsOfUnits;
        double sum = 0;
        foreach (var model in pattern.Others)
        {
            sum += model.LogLikelihoodOf(gap);
            if (isOfUnits && model.Groups is { } groups)
            {
                sum += groups.LogPriorOf(_rows.Units!.IndexOf[gap[0]]);
            }
        }

        return sum;
    }

    /// <summary>The gaps that lack the same columns.</summary>
    /// <param name="Samplers">Those of the columns.</param>
    /// <param name="Others">The further models that read one of them.</param>
    /// <param name="Gaps">The rows of each gap.</param>
    private sealed record Pattern(ColumnSampler[] Samplers, SiteModel[] Others, int[][] Gaps);
}
