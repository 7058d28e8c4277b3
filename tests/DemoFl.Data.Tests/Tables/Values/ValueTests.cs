using DemoFl.Tables.Tests.Schemas;

namespace DemoFl.Tables.Tests.Values;

/// <summary>Writes a column x beside a target y, and reads it by a schema. Cells are separated by bars.</summary>
public abstract class ValueTests : FolderTests
{
    private protected static TableSchema Schema(string properties) =>
        SchemaTests.Parse(
            $$"""{"fields": [{"name": "x", {{properties.Replace('\'', '"')}} }, {"name": "y", "type": "number"}], "target": "y"}"""
        );

    /// <summary>Infers a schema and passes it through its file form.</summary>
    private protected static TableSchema Describe(string path)
    {
        var schema = TableDescription.Of(path, "y");
        var parsed = SchemaTests.Parse(schema.ToFileJson());
        Assert.Equal(schema.ToJson(), parsed.ToJson());
        return parsed;
    }

    private protected static double[] Read(string path, TableSchema schema, TableMapping? mapping = null, int field = 0)
    {
        using var rows = SchemaRows.Open(path, schema, mapping);
        var values = new List<double>();
        while (rows.Read())
        {
            values.Add(rows[field]);
        }

        rows.Misfits.RequireNone(path);
        return [.. values];
    }

    protected string Column(string cells, int times = 1)
    {
        string[] all = cells.Split('|');
        return Folder.Write("table.csv", Rows.Of("x\ty", all.Length * times, i => $"{all[i % all.Length]}\t{i}"));
    }

    private protected TableMapping Mapping(string json) => TableMapping.Read(Folder.Write("mapping.json", json.Replace('\'', '"')));

    /// <summary>The proposed mapping, passed through its file.</summary>
    private protected TableMapping Proposed(string path, TableSchema schema) => Mapping(TableCheck.Of(path, schema).Mapping.ToJson());
}
