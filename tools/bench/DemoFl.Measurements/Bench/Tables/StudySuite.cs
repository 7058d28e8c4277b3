namespace DemoFl.Measurements.Bench.Tables;

/// <summary>Federated accuracy on real multi-owner datasets against a scikit-learn linear model on the pooled data.</summary>
internal sealed class StudySuite : ISuite
{
    public string Name => "table-owners";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (OwnersTables.FindFolder() is not { } data)
        {
            return [];
        }

        List<Row> rows = [];
        foreach (var tables in isQuick ? OwnersTables.All[..1] : OwnersTables.All)
        {
            var folder = Directory.CreateTempSubdirectory("demofl-tables-");
            try
            {
                double reached = await new TableStudy(tables, data, folder.FullName).RunAsync(CancellationToken.None);
                double most = tables.Wanted / tables.Pooled;
                rows.Add(
                    Row.Compare(
                        $"table-{tables.Name}",
                        tables.IsError ? "RMSE" : "AUC",
                        [reached],
                        [tables.Pooled],
                        tables.IsError ? Budget.AtMost(most) : Budget.AtLeast(most)
                    )
                );
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }

        return rows;
    }
}
