namespace DemoFl.Analytics.Studies;

/// <summary>A column of an imputation model: a standardised number, or the indicator of a category.</summary>
/// <param name="Input">The index among <see cref="Imputation.Inputs"/>.</param>
/// <param name="Level">The category; null for a number.</param>
internal readonly record struct ChainFeature(int Input, int? Level);

/// <summary>The rows that have an input, over all sites.</summary>
internal sealed record InputSummary(long Rows, int Sites, double Mean, double Deviation);

/// <summary>The model of one incomplete column: a linear one, or else a multinomial logistic one.</summary>
/// <param name="Input">Its index among <see cref="Imputation.Inputs"/>.</param>
/// <param name="Categories">Those that can be imputed, the reference first; empty for a number.</param>
/// <param name="Predictors">The columns after the intercept.</param>
internal sealed record ChainTarget(int Input, int[] Categories, ChainFeature[] Predictors)
{
    public bool IsLinear => Categories is [];

    public int Equations => Math.Max(1, Categories.Length - 1);

    /// <summary>The coefficients of all equations, each of which begins with its intercept.</summary>
    public int Width => Equations * (1 + Predictors.Length);
}

/// <summary>The models of a chain, which follow from three rounds about the observed values.</summary>
/// <param name="Imputation">The inputs.</param>
/// <param name="Summaries">One for each input.</param>
/// <param name="Targets">The incomplete columns, in the order in which they are imputed.</param>
internal sealed record ChainDesign(Imputation Imputation, InputSummary[] Summaries, ChainTarget[] Targets)
{
    /// <summary>Equal for chains that have the same models, of the same observed values as far as their sums tell.</summary>
    public string Key => string.Join('\n', [Seed, .. Summaries.Select(summary => $"{summary}")]);

    /// <summary>Seeds the draws. It lacks the moments, whose last bits differ between processors.</summary>
    public string Seed
    {
        get
        {
            var models = Targets.Select(target => $"{string.Join(',', target.Categories)} {string.Join(',', target.Predictors)}");
            return string.Join('\n', [Imputation.Key, .. Summaries.Select(summary => $"{summary.Rows}"), .. models]);
        }
    }

    /// <exception cref="StudyRefusal">A column has too few values for its model.</exception>
    public static async Task<ChainDesign> OfAsync(Study study, Imputation imputation)
    {
        var inputs = imputation.Inputs;
        var counted = await CountAsync(study, inputs);
        double[] sums = await study.Sums.SumAsync(2 * inputs.Length, MomentsAt);
        InputSummary[] summaries = [.. counted.Zip(sums.Chunk(2), WithMoments)];
        int[] incomplete = [.. Enumerable.Range(0, inputs.Length).Where(input => summaries[input].Rows < study.Counts.Rows)];
        ChainFeature[] categories = [.. inputs.SelectMany((input, index) => CategoriesOf(index, input.Levels))];
        var round = new StudyRound.Counts(incomplete.Length * categories.Length, IsExact: true, CountCategories)
        {
            Redact = counts => Array.ConvertAll(counts, count => study.SmallCells.IsEnough(count) ? 1L : 0),
        };
        double[] verdicts = round.Values == 0 ? [] : await study.Sums.AskAsync(round);
        var targets = incomplete.Select((input, i) => TargetOf(input, Frequent(i)));
        var design = new ChainDesign(imputation, summaries, [.. targets]);
        Array.ForEach(design.Targets, target => design.RequireValues(study, target));
        return design;

        double[] MomentsAt(StudyRows rows) => [.. inputs.SelectMany(input => MomentsOf(rows, input))];

        ChainFeature[] Frequent(int target)
        {
            int first = target * categories.Length;
            return [.. categories.Where((_, i) => verdicts[first + i] == 1)];
        }

        IEnumerable<long> CountCategories(StudyRows rows)
        {
            double[][] values = Array.ConvertAll(inputs, input => input.ValuesAt(rows));
            foreach (int target in incomplete)
            {
                foreach (var category in categories)
                {
                    double[] levels = values[category.Input];
                    yield return rows.CountUnits(row => levels[row] == category.Level && !double.IsNaN(values[target][row]), study.MinRows);
                }
            }
        }

        // A category with few of the target's values would have a coefficient that shows them. It counts as the reference.
        ChainTarget TargetOf(int target, ChainFeature[] frequent)
        {
            var byInput = frequent.ToLookup(category => category.Input);
            var others = Enumerable.Range(0, inputs.Length).Where(input => input != target);
            var predictors = others.SelectMany(input => inputs[input].Levels > 0 ? byInput[input].Skip(1) : [NumberOf(input)]);
            var levels = byInput[target].Select(category => category.Level!.Value);
            return new ChainTarget(target, [.. levels], [.. predictors]);
        }

        static ChainFeature NumberOf(int input) => new(input, Level: null);
    }

    private static IEnumerable<ChainFeature> CategoriesOf(int input, int levels) =>
        Enumerable.Range(0, levels).Select(level => new ChainFeature(input, level));

    /// <summary>
    /// Counts each input's rows and sites. All sites receive the moments that follow, so those need enough of both, or the owners' consent.
    /// </summary>
    private static async Task<InputSummary[]> CountAsync(Study study, ImputationInput[] inputs)
    {
        var round = new StudyRound.Counts(2 * inputs.Length, IsExact: true, rows => inputs.SelectMany(input => CountsOf(rows, input)));
        double[] counts = await study.Sums.AskAsync(round);
        InputSummary[] summaries = [.. counts.Chunk(2).Select(WithoutMoments)];
        int fewestSites = int.MaxValue;
        foreach (var (input, summary) in inputs.Zip(summaries).Where(pair => pair.Second.Rows < study.Counts.Rows))
        {
            RequireImputable(study, input, summary);
            fewestSites = Math.Min(fewestSites, summary.Sites);
        }

        await study.InformingSites.RequireConsentAsync(fewestSites);
        return summaries;
    }

    private static void RequireImputable(Study study, ImputationInput input, InputSummary summary)
    {
        if (input.Column is null)
        {
            throw new StudyRefusal(
                $"'{input.Name}' cannot be imputed, because the outcome, the strata, the weights or a rule for its blanks would change; "
                    + "name it in complete"
            );
        }

        if (summary.Sites < Math.Min(2, study.State.Parties.Length))
        {
            throw RefusalOf(input, "fewer than two sites have values of it");
        }

        if (summary.Rows < study.MinRows)
        {
            throw RefusalOf(input, $"its values are too few for a model ({study.SmallCells.Minimum})");
        }
    }

    private static StudyRefusal RefusalOf(ImputationInput input, string problem) =>
        new($"'{input.Name}' cannot be imputed, because {problem}; leave it out, or use fewer columns");

    private static long[] CountsOf(StudyRows rows, ImputationInput input)
    {
        int known = input.ValuesAt(rows).Count(value => !double.IsNaN(value));
        return [known, Math.Sign(known)];
    }

    private static double[] MomentsOf(StudyRows rows, ImputationInput input)
    {
        // The sum of the indices of categories could count a rare one.
        double[] numbers = input.Levels > 0 ? [] : Array.FindAll(input.ValuesAt(rows), value => !double.IsNaN(value));
        return [ColumnMath.Sum(numbers), ColumnMath.Dot(numbers, numbers)];
    }

    private static InputSummary WithoutMoments(double[] counts) => new((long)counts[0], (int)counts[1], Mean: 0, Deviation: 1);

    private static InputSummary WithMoments(InputSummary counted, double[] sums)
    {
        double mean = sums[0] / counted.Rows;
        double variance = (sums[1] / counted.Rows) - (mean * mean);
        return counted with { Mean = mean, Deviation = variance > 0 ? Math.Sqrt(variance) : 1 };
    }

    private void RequireValues(Study study, ChainTarget target)
    {
        var input = Imputation.Inputs[target.Input];
        long rows = Summaries[target.Input].Rows;
        if (rows < DesignMatrix.RowsPerCoefficient * (1 + target.Predictors.Length))
        {
            throw RefusalOf(input, $"its {rows:N0} values are too few for a model of {target.Predictors.Length} predictors");
        }

        if (input.Levels > 0 && target.Categories.Length < 2)
        {
            throw RefusalOf(input, $"it lacks two categories with enough rows ({study.SmallCells.Minimum})");
        }
    }
}
