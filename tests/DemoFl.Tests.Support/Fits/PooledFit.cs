namespace DemoFl.Tests;

/// <summary>Synthetic tables, and scikit-learn's LogisticRegression(tol=1e-10) or Ridge() on their pooled, standardised rows.</summary>
internal static class PooledFit
{
    /// <summary>Weights, then intercepts, by the number of classes. Two logits share each logistic coefficient.</summary>
    private static readonly Dictionary<int, double[]> Pooled = new()
    {
        [0] = [-1.3418, 2.1348, 0],
        [2] = [0.8716 / 2, -4.0746 / 2, -0.8716 / 2, 4.0746 / 2, 6.2333 / 2, -6.2333 / 2],
        [3] = [0.7713, -3.2771, -0.9573, 1.3300, 0.1860, 1.9471, 5.2535, -1.0337, -4.2198],
    };

    /// <summary>Writes schema.json and 0.csv to 2.csv, for 2 or 3 classes, or 0 for a numeric target.</summary>
    public static void WriteTables(TemporaryFolder folder, int classes)
    {
        string names = string.Join(", ", Enumerable.Range(0, classes).Select(c => $"\"{c}\""));
        string type = classes == 0 ? "\"number\"" : $"\"string\", \"categories\": [{names}]";
        folder.Write(
            "schema.json",
            $$"""
            {"target": "y", "fields": [{"name": "a", "type": "number"}, {"name": "b", "type": "number"}, {"name": "y", "type": {{type}} }]}
            """
        );
        int ClassOf(int score) =>
            score switch
            {
                > 205 => classes - 1,
                > 190 => 1,
                _ => 0,
            };
        var rows =
            from i in Enumerable.Range(0, 900)
            let a = i * 37 % 101
            let b = a + (i * 13 % 29)
            let score = (3 * b) - (2 * a) + (i * 7 % 53)
            orderby score
            select $"{a},{b},{(classes == 0 ? score : ClassOf(score))}";
        foreach (var (owner, lines) in rows.Chunk(350).Index())
        {
            folder.Write($"{owner}.csv", $"a,b,y\n{string.Join('\n', lines)}\n");
        }
    }

    public static void AssertEqual(int classes, string model, double tolerance = 0.02) =>
        Assert.All(Safetensors.Read(model).Values[^Pooled[classes].Length..], (weight, i) =>
            Assert.Equal(Pooled[classes][i], weight, tolerance)
        );
}
