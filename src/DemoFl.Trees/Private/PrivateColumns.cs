using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>The columns that get a <see cref="NoisyHistogram"/>: numeric features, then a numeric target. Immutable.</summary>
internal sealed class PrivateColumns
{
    /// <summary>Stands for the target among feature indices.</summary>
    public const int Target = -1;

    /// <summary>Keeps thresholds, leaf weights and gains finite in float32.</summary>
    private const double Largest = 1e15;

    private readonly (int Feature, SchemaField Field)[] _numeric;

    /// <exception cref="InvalidDataException">A column has no public bounds, or the loss is not supported.</exception>
    public PrivateColumns(TableTask task)
    {
        Inputs = new TreeInputs(task.Schema);
        _numeric =
        [
            .. Enumerable
                .Range(0, Inputs.Features.Length)
                .Where(feature => !Inputs.Features[feature].HasLevels)
                .Select(feature => (Feature: feature, Field: Inputs.FieldOf(feature)))
                .Append((Feature: Target, Field: task.Target))
                .Where(column => !column.Field.HasLevels),
        ];
        if (task.Objective is { IsRegression: true, Loss: not LossKind.Squared })
        {
            throw new InvalidDataException("Trees with an epsilon support regression only with the loss squared. Leave loss out.");
        }

        if (string.Join(", ", _numeric.Where(c => !IsBounded(c.Field)).Select(c => $"'{c.Field.Name}'")) is not "" and var names)
        {
            throw new InvalidDataException(
                $"Trees with an epsilon need public bounds for {names}. Give a number a minimum and a maximum within 1e15 in the schema, "
                    + "and leave \"day\" out of a date's parts."
            );
        }
    }

    public TreeInputs Inputs { get; }

    /// <summary>Number of counts in a histogram round.</summary>
    public int Length => _numeric.Length * NoisyHistogram.Cells;

    /// <summary>A party's counts. Replacing a row changes at most two cells per column, so each counts sensitivity / sqrt(2 k).</summary>
    public long[] Answer(PartyTable table)
    {
        var (answer, unit) = (new long[Length], (long)(GaussianRounds.Sensitivity / Math.Sqrt(2.0 * _numeric.Length)));
        foreach (var (index, (feature, field)) in _numeric.Index())
        {
            for (int row = 0; row < table.Targets.Length; row++)
            {
                float value = feature == Target ? table.Targets[row] : table.Values[row, feature];
                if (!float.IsNaN(value))
                {
                    answer[(index * NoisyHistogram.Cells) + NoisyHistogram.CellOf(field, value)] += unit;
                }
            }
        }

        return answer;
    }

    /// <summary>The histograms by feature index.</summary>
    public Dictionary<int, NoisyHistogram> Histograms(double[] counts, double deviation) =>
        _numeric
            .Zip(counts.Chunk(NoisyHistogram.Cells))
            .ToDictionary(column => column.First.Feature, column => new NoisyHistogram(column.First.Field, column.Second, deviation));

    private static bool IsBounded(SchemaField field) =>
        field is { Minimum: >= -Largest, Maximum: <= Largest } && field.Minimum < field.Maximum;
}
