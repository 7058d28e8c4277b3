namespace DemoFl.Learning;

/// <summary>Builds a party's design matrix X in blocks of rows, with the intercept first and numeric columns standardised.</summary>
internal sealed class RegressionMatrix(RegressionPlan plan, RegressionRows rows)
{
    private readonly RegressionScales _scales = new(plan);
    private readonly double[][] _values = [.. plan.Columns.Select(column => rows.Table[column.Term.Field])];

    /// <summary>Writes a block of rows, column by column.</summary>
    public void Write(int first, int length, double[][] x)
    {
        Array.Fill(x[0], 1, 0, length);
        foreach (var (index, column) in plan.Columns.Index())
        {
            var (values, into) = (_values[index], x[index + 1]);
            for (int i = 0; i < length; i++)
            {
                double value = values[rows.Used[first + i]];
                into[i] =
                    !column.Term.HasLevels ? (value - _scales.Centers[index]) * _scales.Factors[index]
                    : column.Levels.Contains((int)column.Term.ValueOf(value)) ? 1
                    : 0;
            }
        }
    }
}
