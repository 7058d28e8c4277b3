using System.Security.Cryptography;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Imputation by the median of a numeric column or the mode of a categorical one. Parties count on a public grid around the already
/// revealed mean, and each adds noise so that no cell exposes an individual.
/// </summary>
internal sealed class TableImputation
{
    /// <summary>
    /// Bins across mean ± one standard deviation, which always contains the median. One more bin on each side takes the tails.
    /// </summary>
    private const int Cells = 64;

    /// <summary>The median's bin is crowded if it holds a quarter of the values, and this many, which noise does not explain.</summary>
    private const int LeastCrowded = 40;

    private readonly int[] _medians;
    private readonly SchemaField[] _medianFields;
    private readonly (int First, int Count)[] _categories;

    public TableImputation(TableTask task)
    {
        var fields = task.Schema.Fields;
        var inputs = task.Inputs.All.Index().ToLookup(i => i.Item.Field, i => i.Index);
        var byMedian = task.Schema.Inputs.Where(f => fields[f].Fill == FillIn.Median);
        _medians = [.. byMedian.Select(f => inputs[f].First())];
        _medianFields = [.. _medians.Select(feature => fields[task.Inputs.All[feature].Field])];

        var byMode = task.Schema.Inputs.Where(f => fields[f] is { Fill: FillIn.MostFrequent, Type: FieldType.Category });
        _categories = [.. byMode.Select(f => (inputs[f].First(), fields[f].Levels.Length))];
    }

    /// <summary>The answer length in 64-bit words; 0 if no column needs this round.</summary>
    public int Length => (_medians.Length * (Cells + 2)) + _categories.Sum(c => c.Count);

    /// <summary>Computes one party's noisy counts.</summary>
    public long[] Measure(Dataset rows, ReadOnlySpan<float> layer)
    {
        long[] answer = new long[Length];
        float[] model = layer.ToArray();
        PreparationLayer.Split(model, out var centers, out var scales, out _, out _);
        for (int row = 0; row < rows.Count; row++)
        {
            var features = rows.FeaturesOf(row);
            for (int i = 0; i < _medians.Length; i++)
            {
                int feature = _medians[i];
                if (!float.IsNaN(features[feature]))
                {
                    // The z-score; the grid covers -1 to 1.
                    float zScore = Math.Clamp((features[feature] - centers[feature]) * scales[feature], -2, 2);
                    int cell = (int)Math.Floor((zScore + 1) * Cells / 2) + 1;
                    answer[(i * (Cells + 2)) + Math.Clamp(cell, 0, Cells + 1)]++;
                }
            }

            int at = _medians.Length * (Cells + 2);
            foreach (var (first, count) in _categories)
            {
                for (int category = 0; category < count; category++)
                {
                    answer[at++] += features[first + category] == 1 ? 1 : 0;
                }
            }
        }

        var noise = new RandomDraws(RandomNumberGenerator.Fill);
        return [.. answer.Select(count => count + SmallestCount.Noise.Draw(noise))];
    }

    /// <summary>Writes the imputation values into the model's preprocessing layer, and returns warnings of coarse medians.</summary>
    public List<Diagnostic> Apply(ReadOnlySpan<long> sum, Span<float> layer)
    {
        List<Diagnostic> warnings = [];
        PreparationLayer.Split(layer, out var centers, out var scales, out var fills, out _);
        for (int i = 0; i < _medians.Length; i++)
        {
            int feature = _medians[i],
                cell = MedianCell(sum.Slice(i * (Cells + 2), Cells + 2), out bool isCrowded);
            float zScore = ((cell - 0.5f) * 2 / Cells) - 1;
            fills[feature] = scales[feature] == 0 ? centers[feature] : centers[feature] + (zScore / scales[feature]);

            // A bin narrower than 1 holds one integer. An indicator lets the model correct the imputed value.
            var field = _medianFields[i];
            bool isOneValue = scales[feature] == 0 || (field.Type == FieldType.Integer && scales[feature] * Cells > 2);
            if (isCrowded && !isOneValue && !field.Indicator)
            {
                warnings.Add(
                    TrainingCodes.ImputedMedianCoarse.Of(
                        field.Name,
                        $"the median that is imputed for '{field.Name}' is coarse: over a quarter of the values lie in its bin, "
                            + "1/32 of a standard deviation wide; unless they are equal, use the column's logarithm, "
                            + "or set \"indicator\": true in the schema"
                    )
                );
            }
        }

        var counts = sum[(_medians.Length * (Cells + 2))..];
        foreach (var (first, count) in _categories)
        {
            fills.Slice(first, count).Clear();
            fills[first + ArgMax(counts[..count])] = 1;
            counts = counts[count..];
        }

        return warnings;
    }

    private static int MedianCell(ReadOnlySpan<long> counts, out bool isCrowded)
    {
        long all = 0,
            below = 0;
        foreach (long count in counts)
        {
            all += count;
        }

        int cell = 0;
        for (; cell < counts.Length - 1 && 2 * (below + counts[cell]) < all; cell++)
        {
            below += counts[cell];
        }

        isCrowded = counts[cell] >= Math.Max(LeastCrowded, all / 4);
        return Math.Clamp(cell, 1, Cells);
    }

    private static int ArgMax(ReadOnlySpan<long> counts)
    {
        int most = 0;
        for (int i = 1; i < counts.Length; i++)
        {
            most = counts[i] > counts[most] ? i : most;
        }

        return most;
    }
}
