using DemoFl.Tables;

namespace DemoFl.Market;

/// <summary>The diabetes dataset, preprocessed and partitioned among owners.</summary>
internal static class DiabetesOwners
{
    /// <summary>An order for a diabetes model; the buyer fills in the remaining fields.</summary>
    public static ModelRequest Request(ModelColumns columns, int steps) =>
        new()
        {
            Market = default,
            Buyer = default,
            BuyerName = "buyer",
            Title = "How diabetes goes on",
            Purpose = "research",
            Schema = columns.Schema.ToJson(),
            Usual = columns.Usual,
            Money = TriedSale.Money,
            Deadline = DateTimeOffset.UtcNow.AddDays(1),
            Key = default,
            Steps = steps,
            Checks = 1,
            RampsMomentum = true,
        };

    /// <summary>The model's columns, from the schema and the whole dataset's centres and scales.</summary>
    /// <param name="features">The features; none for all ten. A sale's cost grows with their square.</param>
    public static ModelColumns Columns(params string[] features)
    {
        string path = Path.GetTempFileName();
        try
        {
            DiabetesTable.Write(path, _ => true);
            var schema = TableDescription.Of(path, DiabetesTable.Target);
            var fields = schema.Fields.Where(f => features is [] || features.Contains(f.Name) || f.Name == DiabetesTable.Target);
            schema = new TableSchema([.. fields], DiabetesTable.Target);
            return new ModelColumns(schema, ModelColumns.UsualIn(path, schema));
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Partitions the rows by seed. The scrambled owner's labels are shuffled.</summary>
    public static PreparedRows[] Deal(ModelColumns columns, int owners, int seed, int? scrambled = null)
    {
        int[] order = [.. Enumerable.Range(0, 442)];
        new Random(seed).Shuffle(order);
        string path = Path.GetTempFileName();
        try
        {
            return
            [
                .. Enumerable
                    .Range(0, owners)
                    .Select(owner =>
                    {
                        DiabetesTable.Write(path, row => order[row] % owners == owner, isScrambled: owner == scrambled);
                        return columns.Read(path);
                    }),
            ];
        }
        finally
        {
            File.Delete(path);
        }
    }
}
