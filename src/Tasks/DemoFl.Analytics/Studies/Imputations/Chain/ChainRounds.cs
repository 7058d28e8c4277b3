using System.Security.Cryptography;
using System.Text;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The cycles of data augmentation (Tanner and Wong, JASA 82, 1987). The sites impute, and sum every model on each imputation. The
/// coordinator draws new parameters, and stores only those. All draws follow from the data, so the same tables give the same imputations.
/// </summary>
internal sealed class ChainRounds(Study study, ChainDesign design)
{
    public const int MaxCycles = 120;

    /// <summary>The first cycles fit a column's model only to the rows that have it, a better start than any filled value.</summary>
    public const int WarmUp = 3;

    /// <summary>The calm cycles for each unit of <see cref="ModelStep.Memory"/>, after which 2 % of an earlier state remains.</summary>
    private const int CyclesPerMemory = 4;

    /// <summary>The calm cycles of any chain. The tails of a column settle more slowly than the slopes show.</summary>
    private const int MinCalmCycles = 24;

    /// <summary>The standard errors by which the mean of the imputations may move.</summary>
    private const double ErrorsOfTrend = 3;

    /// <summary>A movement by this share of a slope's standard error does not matter, however slow it is.</summary>
    private const double NegligibleErrors = 0.1;

    /// <summary>The decimals of a stored coefficient. Every round carries all earlier ones.</summary>
    private const int Decimals = 5;

    /// <summary>By cycle, and then by model. The first has the parameters with which a chain begins.</summary>
    private readonly List<ModelStep[]> _cycles =
    [
        Array.ConvertAll(design.Models, model => ModelStep.FirstOf(model, design.Imputation.Count)),
    ];

    /// <summary>The cycles so far.</summary>
    public int Cycles => _cycles.Count - 1;

    private int Count => design.Imputation.Count;

    /// <summary>Returns the function that gives a site's rows in each imputation; null if the analysis model is rejected.</summary>
    /// <exception cref="StudyRefusal">The chain does not converge.</exception>
    public async Task<Func<StudyRows, StudyRows[]>?> RunAsync()
    {
        if (design.Columns is [])
        {
            return rows => [.. Enumerable.Repeat(design.FilledAt(rows), Count)];
        }

        study.Sums.BeginFit();
        while (!HasConverged())
        {
            if (Cycles == MaxCycles)
            {
                throw new StudyRefusal(
                    $"the imputations have not converged in {MaxCycles} cycles, because nearly all information on a coefficient is "
                        + "missing; leave out a column that most rows lack, or use the complete cases"
                );
            }

            List<ModelStep> steps = [];
            while (steps.Count < design.Models.Length)
            {
                steps.AddRange(await StepAsync(NextBatch(steps.Count)));
            }

            _cycles.Add([.. steps]);
        }

        var recent = _cycles[^MinCalmCycles..].Select(steps => steps[^1].Progress);
        bool isRejected = recent.Count(progress => progress == Progress.Rejected) > MinCalmCycles / 2;
        return isRejected ? null : rows => ChainAt(rows).Complete();
    }

    private bool HasConverged()
    {
        int calm = _cycles.Skip(1 + WarmUp).Count(steps => Array.TrueForAll(steps, step => step.Progress != Progress.Travelling));

        // A few imputations can agree by chance, but a column's own model forgets no faster than its share of observed rows allows.
        var ofColumns = design.Columns.Where(column => !column.IsOfUnits).Select(column => (double)study.Counts.Rows / column.Rows);
        double memory = ofColumns.Append(_cycles[^1][^1].Memory).Max();
        return calm >= Math.Max(MinCalmCycles, CyclesPerMemory * memory);
    }

    /// <summary>The site's chain after the cycles so far. One that has gone another way in an earlier attempt begins again.</summary>
    private SiteChain ChainAt(StudyRows rows)
    {
        var current = rows.Prepared($"imputations {design.Key}", [], () => new SiteChain[] { new(rows, design) });
        if (!current[0].TryFollow(_cycles))
        {
            current[0] = new SiteChain(rows, design);
            current[0].TryFollow(_cycles);
        }

        return current[0];
    }

    /// <summary>The next model, and those after it that fit into the same round.</summary>
    private int[] NextBatch(int first)
    {
        int room = study.Sums.MaxValuesOfRound - LengthOf(first);
        int end = first + 1;
        for (; end < design.Models.Length && LengthOf(end) <= room; end++)
        {
            room -= LengthOf(end);
        }

        return [.. Enumerable.Range(first, end - first)];
    }

    /// <summary>See <see cref="SiteChain.SumsOf"/>.</summary>
    private int LengthOf(int model) => 1 + (Count * ChainSums.LengthOf(design.Models[model]));

    private async Task<IEnumerable<ModelStep>> StepAsync(int[] batch)
    {
        var round = new StudyRound.Reals(batch.Sum(LengthOf), SumsAt)
        {
            Redact = sums => [.. batch.Zip(Parts.Of(sums, batch.Select(LengthOf)), NextStep).SelectMany(stored => stored)],
        };
        double[] stored = await study.Sums.AskAsync(round);
        var models = Array.ConvertAll(batch, model => design.Models[model]);
        int[] lengths = Array.ConvertAll(models, model => ModelStep.LengthOf(model, Count));
        if (stored.Length != lengths.Sum())
        {
            string names = Prose.List(models.Select(model => $"'{model.Name}'"), limit: 5);
            throw new StudyRefusal($"the imputation finds no fit for the models of {names}; use fewer columns, or the complete cases");
        }

        return models.Zip(Parts.Of(stored, lengths), (model, own) => new ModelStep(model, own));

        double[]? SumsAt(StudyRows rows)
        {
            double[] sums = [.. batch.SelectMany(ChainAt(rows).SumsOf)];
            return Array.TrueForAll(sums, double.IsFinite) ? sums : null;
        }
    }

    /// <summary>At the coordinator: the values of a model's next <see cref="ModelStep"/>; none if the sums allow no step.</summary>
    private double[] NextStep(int index, double[] sums)
    {
        var model = design.Models[index];
        var before = _cycles[^1][index];
        var parts = sums[1..].Chunk(ChainSums.LengthOf(model)).Select(own => ChainSums.In(own, model));
        ModelPosterior[] fits;
        try
        {
            fits = [.. parts.Select((own, imputation) => new ModelPosterior(model, before.DrawOf(imputation).Mode, own))];
        }
        catch (ArgumentException)
        {
            return [];
        }

        byte[] seed = SHA256.HashData(Encoding.UTF8.GetBytes($"{design.Seed}\n{Cycles} {index}"));
        var random = new Random(BitConverter.ToInt32(seed));
        var draws = Array.ConvertAll(fits, fit => fit.Draw(random));

        double memory = index == design.Models.Length - 1 ? MemoryOf(draws) : 1;
        var step = ModelStep.Of(model, SiteVarianceOf(before, squares: sums[0]), ProgressOf(model, fits), memory, draws);
        double[] stored = Array.ConvertAll(step.Stored, value => Math.Round(value, Decimals));
        return Array.TrueForAll(stored, double.IsFinite) ? stored : [];
    }

    private static Progress ProgressOf(ChainModel model, ModelPosterior[] fits)
    {
        // In a stationary chain, the decrement is at most about twice the number of coefficients.
        if (fits.Select(fit => fit.Decrement).Median() >= 10 + (3 * model.Width))
        {
            return Progress.Travelling;
        }

        return 2 * fits.Count(fit => fit.IsRejected) > fits.Length ? Progress.Rejected : Progress.Calm;
    }

    /// <summary>The sites' intercepts were drawn too, so their mean square estimates their variance. It is rounded to hide each.</summary>
    private double SiteVarianceOf(ModelStep before, double squares)
    {
        var model = before.Model;
        double meanSquare = squares / ((model.Column?.Sites ?? study.Counts.Sites) * Count * model.Equations);
        return Cycles == 0 ? before.SiteVariance : Math.Pow(2, Math.Clamp(Math.Round(Math.Log2(meanSquare)), -12, 4));
    }

    /// <summary>The last model's <see cref="ModelStep.Memory"/>, over the later half of the cycles.</summary>
    private double MemoryOf(ModelDraw[] latest)
    {
        var steps = _cycles.Skip(Cycles / 2).Select(cycle => cycle[^1]);
        ModelDraw[][] recent = [.. steps.Select(DrawsOf), latest];
        var slopes = Enumerable.Range(1, design.Models[^1].Features.Length);
        return slopes.Select(slope => MemoryOf(recent, slope)).Append(1).Max();

        ModelDraw[] DrawsOf(ModelStep step) => [.. Enumerable.Range(0, Count).Select(step.DrawOf)];
    }

    private double MemoryOf(ModelDraw[][] cycles, int slope)
    {
        double[][] estimates = Array.ConvertAll(cycles, draws => Array.ConvertAll(draws, draw => draw.Mode[slope]));
        double error = cycles.SelectMany(draws => draws).Select(draw => draw.Drawn[slope] - draw.Mode[slope]).RootMeanSquare();
        double negligible = (NegligibleErrors * error) + Math.Pow(10, -Decimals);
        double between = estimates.Skip(1).Average(own => own.Variance());

        // A trend that all imputations share is not in their variance. The chain then still remembers its start.
        double trend = estimates[^1].Average() - estimates[0].Average();
        if (Math.Abs(trend) > negligible + (ErrorsOfTrend * Math.Sqrt(2 * between / Count)))
        {
            return MaxCycles;
        }

        double changes = estimates.Zip(estimates.Skip(1), Changes).Average(own => own.Variance());
        return 2 * between / (changes + (negligible * negligible));

        static IEnumerable<double> Changes(double[] before, double[] after) => after.Zip(before, (a, b) => a - b);
    }
}
