using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>The columns that get a <see cref="NoisyHistogram"/>: numeric features, then a numeric target. Immutable.</summary>
internal sealed class PrivateColumns
{
    /// <summary>Stands for the target among feature indices.</summary>
    public const int Target = -1;

    /// <summary>Counts per column in a histogram round. The last one is of missing values.</summary>
    public const int Cells = NoisyHistogram.Cells + 1;

    /// <summary>Keeps thresholds, leaf weights and gains finite in float32.</summary>
    private const double Largest = 1e15;

    private readonly (int Feature, SchemaField Field)[] _numeric;

    /// <exception cref="InvalidDataException">A column has no public bounds, or the loss is not supported.</exception>
    public PrivateColumns(TableTask task)
    {
        Inputs = new TreeInputs(task.Schema);
        var features = Enumerable.Range(0, Inputs.Features.Length).Where(feature => !Inputs.Features[feature].HasLevels);
        var columns = features.Select(feature => (Feature: feature, Field: Inputs.FieldOf(feature)));
        _numeric = [.. columns.Append((Feature: Target, Field: task.Target)).Where(column => !column.Field.HasLevels)];
        if (task.Objective is { IsRegression: true, Loss: not LossKind.Squared })
        {
            throw new InvalidDataException("Trees with an epsilon support regression only with the loss squared. Leave loss out.");
        }

        var unbounded = _numeric.Where(column => !IsBounded(column.Field));
        string names = string.Join(", ", unbounded.Select(column => $"'{column.Field.Name}'"));
        if (names.Length > 0)
        {
            throw new InvalidDataException(
                $"Trees with an epsilon need public bounds for {names}. Give a number a minimum and a maximum within 1e15 in the schema, "
                    + "and leave \"day\" out of a date's parts."
            );
        }
    }

    public TreeInputs Inputs { get; }

    /// <summary>The histograms before any count, by feature index, in the order of a round's counts.</summary>
    public ImmutableArray<KeyValuePair<int, NoisyHistogram>> Histograms =>
        [.. _numeric.Select(column => KeyValuePair.Create(column.Feature, EmptyHistogram(column.Field)))];

    /// <summary>Number of counts in a histogram round.</summary>
    public int Length => _numeric.Length * Cells;

    /// <summary>A party's counts. Replacing a row changes at most two cells per column, so each counts sensitivity / sqrt(2 k).</summary>
    public long[] Answer(PartyTable table, IReadOnlyDictionary<int, NoisyHistogram> histograms)
    {
        var answer = new long[Length];
        long unit = (long)(GaussianRounds.Sensitivity / Math.Sqrt(2.0 * _numeric.Length));
        foreach (var (index, (feature, _)) in _numeric.Index())
        {
            var histogram = histograms[feature];
            for (int row = 0; row < table.Targets.Length; row++)
            {
                double value = feature == Target ? table.Targets[row] : table.Values[row, feature];
                value += feature == Target ? 0 : table.Values.ResidualOf(row, feature);
                if ((double.IsNaN(value) ? NoisyHistogram.Cells : histogram.CellOf(value)) is { } cell)
                {
                    answer[(index * Cells) + cell] += unit;
                }
            }
        }

        return answer;
    }

    private static NoisyHistogram EmptyHistogram(SchemaField field)
    {
        double minimum = field.Minimum!.Value;
        double width = (field.Maximum!.Value - minimum) / NoisyHistogram.Cells;
        return new NoisyHistogram(minimum, width, field.Type == FieldType.Integer);
    }

    private static bool IsBounded(SchemaField field) =>
        field is { Minimum: >= -Largest, Maximum: <= Largest } && field.Minimum < field.Maximum;
}
