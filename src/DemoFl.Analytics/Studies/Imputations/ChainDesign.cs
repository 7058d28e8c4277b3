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

/// <summary>The models of a chain, which follow from two rounds about the observed values.</summary>
/// <param name="Imputation">The inputs.</param>
/// <param name="Summaries">One for each input.</param>
/// <param name="Targets">The incomplete columns, in the order in which they are imputed.</param>
internal sealed record ChainDesign(Imputation Imputation, InputSummary[] Summaries, ChainTarget[] Targets)
{
    private const int SumsOfInput = 4;

    /// <summary>Equal for chains that have the same models, of the same observed values as far as their sums tell.</summary>
    public string Key
    {
        get
        {
            var models = Targets.Select(target => $"{string.Join(',', target.Categories)} {string.Join(',', target.Predictors)}");
            return string.Join('\n', [Imputation.Key, .. Summaries.Select(summary => $"{summary}"), .. models]);
        }
    }

    /// <exception cref="StudyRefusal">A column has too few values for its model.</exception>
    public static async Task<ChainDesign> OfAsync(Study study, Imputation imputation)
    {
        var inputs = imputation.Inputs;
        double[] sums = await study.Sums.SumAsync(SumsOfInput * inputs.Length, rows =>
            [.. inputs.SelectMany(input => SumsOf(rows, input))]
        );
        InputSummary[] summaries = [.. sums.Chunk(SumsOfInput).Select(SummaryOf)];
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

    private static double[] SumsOf(StudyRows rows, ImputationInput input)
    {
        // The sum of the indices of categories could count a rare one.
        double[] known = Array.FindAll(input.ValuesAt(rows), value => !double.IsNaN(value));
        double[] numbers = input.Levels > 0 ? [] : known;
        return [known.Length, Math.Sign(known.Length), ColumnMath.Sum(numbers), ColumnMath.Dot(numbers, numbers)];
    }

    private static InputSummary SummaryOf(double[] sums)
    {
        double rows = Math.Max(1, sums[0]);
        double mean = sums[2] / rows;
        double variance = (sums[3] / rows) - (mean * mean);
        return new InputSummary((long)sums[0], (int)sums[1], mean, variance > 0 ? Math.Sqrt(variance) : 1);
    }

    private void RequireValues(Study study, ChainTarget target)
    {
        var input = Imputation.Inputs[target.Input];
        var summary = Summaries[target.Input];
        int needed = Math.Max(study.MinRows, DesignMatrix.RowsPerCoefficient * (1 + target.Predictors.Length));
        string? problem = summary switch
        {
            _ when summary.Sites < Math.Min(2, study.State.Parties.Length) => "fewer than two sites have values of it",
            _ when summary.Rows < needed =>
                $"its {summary.Rows:N0} values are too few for a model of {target.Predictors.Length} predictors",
            _ when input.Levels > 0 && target.Categories.Length < 2 =>
                $"it lacks two categories with enough rows ({study.SmallCells.Minimum})",
            _ => null,
        };
        if (problem is not null)
        {
            throw new StudyRefusal($"'{input.Name}' cannot be imputed, because {problem}; leave it out, or use fewer columns");
        }
    }
}
