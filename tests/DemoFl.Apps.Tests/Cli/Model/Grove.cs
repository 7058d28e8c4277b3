using DemoFl.Tables;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Model;

/// <summary>A small boosted-tree model and its training table.</summary>
internal static class Grove
{
    private const string Schema = """
        {"fields": [{"name": "id", "type": "string"}, {"name": "<dose>", "type": "number"}, {"name": "ward", "type": "string", "categories": ["=A1", "B"]},
        {"name": "sick", "type": "string", "categories": ["no", "yes"]}], "primaryKey": "id", "target": "sick"}
        """;

    /// <summary>A patient is sick if the dose exceeds 50 in ward B.</summary>
    public static string Table(TemporaryFolder folder) =>
        folder.Write(
            "grove.csv",
            $"id,<dose>,ward,sick\n{string.Concat(Enumerable.Range(0, 200).Select(i => $"p{i},{i % 100},{(i < 100 ? "=A1" : "B")},{(i >= 100 && i % 100 > 50 ? "yes" : "no")}\n"))}"
        );

    /// <summary>Writes the model as a run would.</summary>
    public static string Write(TemporaryFolder folder)
    {
        var task = new TableTask(TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(Schema)));
        string table = Table(folder),
            path = folder[TreesFile.Json];
        using var rows = SchemaRows.Open(table, task.Schema);
        TreeModels.Write(
            path,
            PooledTrees.Grow(
                task,
                new TreeSettings
                {
                    Rounds = 10,
                    Depth = 2,
                    LearningRate = 0.5,
                    HeldOut = 0,
                },
                rows,
                table,
                threads: 1
            )
        );
        return path;
    }
}
