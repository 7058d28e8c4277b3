namespace DemoFl.Market;

/// <summary>Checks before consent that an owner's rows suit both roles, so that they cannot stop a paid sale.</summary>
internal static class RowCheck
{
    /// <exception cref="InvalidDataException">The rows are too few, or too far from the order's centres and scales.</exception>
    public static void Require(ModelColumns columns, PreparedRows rows)
    {
        int inputs = columns.Names.Count;
        if (rows.Rows.Count < 2 * inputs)
        {
            throw new InvalidDataException(
                $"A model of {inputs} inputs needs {2 * inputs} rows or more of each owner, "
                    + $"but your dataset has {rows.Rows.Count} complete rows."
            );
        }

        if (!(Math.Sqrt(rows.Labels.Average(y => y * y)) < Sale.LabelSize))
        {
            throw OutOfRange(columns.Schema.Fields[columns.Schema.Target!.Value].Name);
        }

        double largest = WeightSums.LargestFactor(RegressionOrder.RowBits);
        foreach (var (i, name) in columns.Names.Index())
        {
            if (!rows.Rows.All(row => Math.Abs(row[i]) <= largest))
            {
                throw OutOfRange(name);
            }
        }
    }

    private static InvalidDataException OutOfRange(string column) =>
        new(
            $"Your values of '{column}' are too far from this order's centre and scale. Check their unit and outliers, "
                + "or ask the buyer to order again now that your dataset is listed."
        );
}
