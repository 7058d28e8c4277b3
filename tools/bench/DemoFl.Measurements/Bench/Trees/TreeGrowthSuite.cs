using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>The CPU time of <see cref="TreesSuite"/>'s model on a larger table, beside linear growth from the usual one.</summary>
internal sealed class TreeGrowthSuite(string name, int rowFactor, int columnFactor) : ISuite
{
    private const int Pairs = 3;

    public string Name => name;

    public Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int rows = isQuick ? 2_000 : TreesSuite.Rows;
        var usual = new SyntheticRows(TreesSuite.Columns);
        var larger = new SyntheticRows(TreesSuite.Columns * columnFactor);
        var usualTable = TableOf(usual, rows);
        var largerTable = TableOf(larger, rows * rowFactor);

        // Warms the compiler up.
        _ = TreesSuite.CpuOf(usual.Task, usualTable);
        var taken = InTurn.Run(
            warmUps: 0,
            isQuick ? 1 : Pairs,
            () => TreesSuite.CpuOf(larger.Task, largerTable),
            () => rowFactor * columnFactor * TreesSuite.CpuOf(usual.Task, usualTable)
        );
        var row = Row.Compare(name, "CPU-s", taken[0], taken[1], Budget.AtMost(1.1));
        return Task.FromResult<IReadOnlyList<Row>>([row]);
    }

    private static PartyTable TableOf(SyntheticRows source, int rows)
    {
        var folder = Directory.CreateTempSubdirectory("demofl-trees-");
        try
        {
            string path = Path.Combine(folder.FullName, "train.csv");
            source.Write(path, rows);
            return source.Read(path);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
