namespace DemoFl.Analytics.Studies;

/// <summary>A site's columns and features with the values of one imputation at a time. Not thread-safe.</summary>
internal sealed class ChainRows
{
    private readonly ChainDesign _design;
    private readonly Dictionary<int, double[]> _incomplete;
    private readonly Dictionary<IncompleteColumn, int[][]> _gaps;
    private readonly Dictionary<ChainFeature, double[]> _features;

    public ChainRows(StudyRows rows, ChainDesign design, Random random)
    {
        _design = design;
        Random = random;
        Filled = design.FilledAt(rows);
        Filled.Cancellation = rows.Cancellation;
        Ones = [.. Enumerable.Repeat(1.0, rows.Count)];
        Units = design.HasUnits ? design.Survey.UnitsAt(rows) ?? SingleRows(rows.Count) : null;
        Groups = Units ?? design.Imputation.Model.Strata?.Of(rows);
        _incomplete = design.Columns.ToDictionary(column => column.Source.Field, column => Filled.ValuesOf(column.Source.Field).ToArray());
        _gaps = design.Columns.ToDictionary(column => column, column => FirstValues.GapsOf(rows, column, design));
        _features = design.Models.SelectMany(model => model.Features).Distinct().ToDictionary(feature => feature, Evaluate);
    }

    /// <summary>The rows with their first values, which never change.</summary>
    public StudyRows Filled { get; }

    public int Count => Filled.Count;

    public double[] Ones { get; }

    /// <summary>The persons or clusters; null if all rows are independent.</summary>
    public RowGroups? Units { get; }

    /// <summary>The groups that have intercepts: the units, or else the strata.</summary>
    public RowGroups? Groups { get; }

    /// <summary>The source of all draws at this site.</summary>
    public Random Random { get; }

    /// <summary>A field's current values.</summary>
    public double[] ValuesOf(int field) => _incomplete.GetValueOrDefault(field) ?? Filled.ValuesOf(field);

    /// <summary>A feature's current values.</summary>
    public double[] ValuesOf(ChainFeature feature) => _features[feature];

    /// <inheritdoc cref="FirstValues.GapsOf"/>
    public int[][] GapsOf(IncompleteColumn column) => _gaps[column];

    public bool IsImputed(ChainFeature feature) => feature.Values.Fields.Overlaps(_incomplete.Keys);

    /// <summary>The features that change with a column.</summary>
    public ChainFeature[] FeaturesOf(IncompleteColumn column) =>
        [.. _features.Keys.Where(feature => feature.Values.Fields.Contains(column.Source.Field))];

    /// <summary>The current value of each gap of each column.</summary>
    public double[][] Save() => Array.ConvertAll(_design.Columns, SavedOf);

    /// <summary>Puts the result of <see cref="Save"/> into the columns, but not into the features.</summary>
    public void Restore(double[][] saved)
    {
        foreach (var (column, own) in _design.Columns.Zip(saved))
        {
            double[] values = ValuesOf(column.Source.Field);
            int[][] gaps = GapsOf(column);
            for (int gap = 0; gap < gaps.Length; gap++)
            {
                foreach (int row in gaps[gap])
                {
                    values[row] = own[gap];
                }
            }
        }
    }

    /// <summary>The site's rows with a copy of the current values.</summary>
    public StudyRows ToRows(StudyRows original) =>
        original.With(_incomplete.ToDictionary(field => field.Key, field => field.Value.ToArray()));

    private static RowGroups SingleRows(int count) => RowGroups.By([.. Enumerable.Range(0, count).Select(row => (double)row)]);

    private double[] SavedOf(IncompleteColumn column)
    {
        double[] values = ValuesOf(column.Source.Field);
        return Array.ConvertAll(GapsOf(column), gap => values[gap[0]]);
    }

    private double[] Evaluate(ChainFeature feature)
    {
        double[] values = new double[Count];
        Filled.ColumnOf(feature.Values).CopyTo(0, values);
        foreach (int[] unit in feature.IsAveraged ? Units!.Rows : [])
        {
            double mean = unit.Average(row => values[row]);
            Array.ForEach(unit, row => values[row] = mean);
        }

        return Array.ConvertAll(values, feature.Standardised);
    }
}
