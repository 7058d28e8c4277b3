using System.Text;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Model;

/// <summary>Writes linear models of <c>outcome</c> from <c>dose</c>.</summary>
internal static class DoseModel
{
    /// <summary>Predicts "well" for a positive dose and "ill" for a negative one.</summary>
    public static string Classifier(TemporaryFolder folder) =>
        Write(folder, """{"name": "outcome", "type": "string", "categories": ["well", "ill"]}""");

    /// <summary>Predicts the dose.</summary>
    public static string Regressor(TemporaryFolder folder) => Write(folder, """{"name": "outcome", "type": "number"}""");

    /// <summary>Like <see cref="Classifier"/>, for doses of at most 2, where an ill patient counts three times.</summary>
    public static string BoundedAndWeighted(TemporaryFolder folder) =>
        Write(
            folder,
            """{"name": "outcome", "type": "string", "categories": ["well", "ill"]}""",
            """, "constraints": {"maximum": 2}""",
            [1, 3]
        );

    /// <summary>Like <see cref="Regressor"/>, fitted on the rows that meet a condition.</summary>
    public static string Filtered(TemporaryFolder folder, string filter) =>
        Write(folder, """{"name": "outcome", "type": "number"}""", filter: filter);

    private static string Write(TemporaryFolder folder, string target, string bounds = "", float[]? weights = null, string? filter = null)
    {
        string schema = $$"""{"fields": [{"name": "dose", "type": "number"{{bounds}} }, {{target}}], "target": "outcome"}""";
        var task = new TableTask(TableSchema.Parse(Encoding.UTF8.GetBytes(schema)), classWeights: [.. weights ?? []]).Where(filter);
        var model = task.Build(Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        parameters[model.FixedLength] = 1;
        var metadata = new Dictionary<string, string> { ["model"] = model.Name, [TableTask.Fact] = task.Text };
        Safetensors.Write(folder["dose.safetensors"], model.Layout, parameters, metadata);
        return folder["dose.safetensors"];
    }
}
