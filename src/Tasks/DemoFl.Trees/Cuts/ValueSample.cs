using DemoFl.Reporting;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// A few hundred unrounded rows of a party. The server cannot tell equal values from values that bins merge, so the party checks this and
/// warns its owner, and nobody else.
/// </summary>
/// <param name="path">The dataset's file.</param>
/// <param name="inputs">The features.</param>
internal sealed class ValueSample(string path, TreeInputs inputs)
{
    /// <summary>The gap between sampled rows is their index over this, so that the sample spans a file of any length.</summary>
    private const int Spacing = 32;

    /// <summary>Fewer distinct values can be the rounding errors of one.</summary>
    private const int LeastDistinct = 24;

    /// <summary>A column is too coarse in float32 if this many distinct values share a float on average.</summary>
    private const int ValuesPerFloat = 4;

    private readonly List<double[]> _rows = [];
    private long _next;

    /// <summary>Keeps a copy of some rows.</summary>
    public void Offer(int index, ReadOnlySpan<double> row)
    {
        if (index >= _next)
        {
            _rows.Add(row.ToArray());
            _next = index + 1L + (index / Spacing);
        }
    }

    /// <summary>Warns of columns that float32 merges.</summary>
    /// <param name="origins">The final origins; null while a column may still get one, unless its values are too small for that.</param>
    public void WarnOfRounding(IReadOnlyList<double>? origins = null)
    {
        for (int feature = 0; feature < inputs.Features.Length; feature++)
        {
            var values = DistinctOf(feature, value => origins is not null || Math.Abs(value) < FineOrder.LeastExtended);
            double origin = origins?.ElementAtOrDefault(feature) ?? 0;
            if (values.Count >= Math.Max(LeastDistinct, ValuesPerFloat * values.DistinctBy(value => (float)(value - origin)).Count()))
            {
                Warn(
                    TrainingCodes.TreeBinsRounded,
                    feature,
                    "its values lie too close together for float32. Subtract a constant from it at every site."
                );
            }
        }
    }

    /// <summary>Warns of columns whose values differ within two cells of private trees, unless the server has noticed that.</summary>
    public void WarnOfCrowdedCells(IEnumerable<KeyValuePair<int, NoisyHistogram>> histograms)
    {
        foreach (
            var (feature, histogram) in histograms.Where(column => column is { Key: not PrivateColumns.Target, Value.HasFewCells: false })
        )
        {
            double[] values = [.. _rows.Select(row => row[feature]).Where(value => !double.IsNaN(value))];
            var cells = values.ToLookup(histogram.CellOf);
            var fullest = Enumerable
                .Range(0, NoisyHistogram.Cells)
                .Select(i => cells[i].Concat(cells[i + 1]).ToArray())
                .MaxBy(c => c.Length)!;
            if (fullest.Length >= NoisyHistogram.CrowdedShare * values.Length && fullest.Distinct().Count() >= LeastDistinct)
            {
                Warn(
                    TrainingCodes.TreeBinsCrowded,
                    feature,
                    "most of its values lie within one bin. Set its minimum and maximum in the schema close to its values."
                );
            }
        }
    }

    private HashSet<double> DistinctOf(int feature, Func<double, bool> counts) =>
        [.. _rows.Select(row => row[feature]).Where(value => !double.IsNaN(value) && counts(value))];

    private void Warn(DiagnosticCode code, int feature, string advice)
    {
        string name = inputs.Features[feature].Name;
        TableRead.Warn(path, code.Of(name, $"too few bins for '{TextTable.Printable(name)}': {advice}"));
    }
}
