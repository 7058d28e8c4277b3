using System.Globalization;

namespace DemoFl.Tables.Tests.Schemas;

/// <summary>Differently formatted files read through one schema.</summary>
public sealed class SchemaRowsTests : FolderTests
{
    private static readonly TableSchema Schema = SchemaTests.Parse(
        """
        {
          "fields": [
            {"name": "id", "type": "string"},
            {"name": "temperature (°C)", "type": "number", "constraints": {"minimum": 30, "maximum": 45}},
            {"name": "ward", "type": "string", "categories": ["North", "South"]},
            {"name": "seen", "type": "date"},
            {"name": "sick", "type": "boolean"}
          ],
          "primaryKey": "id", "target": "sick"
        }
        """
    );

    [Fact]
    public void Read_ColumnsInOtherOrderAndSpelling_GivesTheSameValues()
    {
        string[] clean = Read("id,temperature (°C),ward,seen,sick\na,36.5,North,2026-01-31,no\nb,,South,2026-02-01,yes\n");
        Assert.Equal(["36.5|0|20484|0", "NaN|1|20485|1"], clean);
        Assert.Equal(
            clean,
            Read("SICK;Seen;note;Ward;Temperature (°C)\nFALSE;31.01.2026;x;north;36,5\nTrue;01.02.2026;y;SOUTH;NA\n", out var rows)
        );
        Assert.Equal(["note"], rows.Unused.AsEnumerable());
        Assert.Empty(rows.Misfits.All);
    }

    [Fact]
    public void Read_MappedColumns_AreInTheSchemasTerms()
    {
        string mapping = WriteText(
            "mapping.json",
            """
            {"fields": {
              "temperature (°C)": {"column": "temp_f", "factor": 0.5, "offset": -10, "missing": ["-9"]},
              "ward": {"codes": {"1": "North", "2": "South"}},
              "seen": {"dates": "month-first"}}}
            """
        );
        var read = TableMapping.Read(mapping);
        Assert.Equal(read.ToJson(), TableMapping.Read(WriteText("again.json", read.ToJson())).ToJson());
        Assert.Equal(
            ["36.5|0|20455|0", "NaN|1|20456|1"],
            Read("id,temp_f,ward,seen,sick\na,93,1,01/02/2026,0\nb,-9.0,2,01/03/2026,1\n", out _, read)
        );
    }

    [Fact]
    public void Read_WhatDoesNotFit_IsListedOnceAndWhole()
    {
        Read("temperature (°C),ward,seen,sick\n97,East,31/12/2025,no\n97,East,yesterday,no\nwarm,North,01/02/2026,perhaps\n", out var rows);
        var error = Assert.Throws<MisfitException>(() => rows.Misfits.RequireNone("ward.csv"));
        Assert.Contains(
            """
              'temperature (°C)' has '97' in 2 rows, first in line 2, above its maximum of 45
              'ward' has 'East' in 2 rows, first in line 2, but its categories are North, South
              'seen' has 'yesterday' in line 3, which is not a date such as 2026-12-31 or 31.12.2026
              'temperature (°C)' has 'warm' in line 4, which is not a number
              'sick' has 'perhaps' in line 4, but its categories are no, yes
            """.ReplaceLineEndings("\n"),
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Read_DaysThatMayBeMonths_FollowTheRestOfTheFile()
    {
        Assert.Equal(
            ["36|0|20486|0", "36|0|20484|0"],
            Read("temperature (°C),ward,seen,sick\n36,North,02/02/2026,0\n36,North,31/01/2026,0\n")
        );
        Assert.Equal(
            ["36|0|20485|0", "36|0|20484|0"],
            Read("temperature (°C),ward,seen,sick\n36,North,2/1/2026,0\n36,North,1/31/2026,0\n")
        );
        Read("temperature (°C),ward,seen,sick\n36,North,2/1/2026,0\n", out var rows);
        Assert.Equal(MisfitKind.DayOrMonth, Assert.Single(rows.Misfits.All).Kind);
    }

    [Fact]
    public void Open_WithoutAColumn_SaysWhich()
    {
        Read("temperature (°C),seen\n36,2026-01-31\n", out var rows);
        Assert.Equal("there is no column 'ward'", Assert.Single(rows.Misfits.All).ToString());
        Assert.False(rows.HasTarget);
    }

    private string WriteText(string name, string text)
    {
        File.WriteAllText(Folder[name], text);
        return Folder[name];
    }

    private string[] Read(string csv) => Read(csv, out _);

    private string[] Read(string csv, out SchemaRows rows, TableMapping? mapping = null)
    {
        rows = SchemaRows.Open(WriteText("table.csv", csv), Schema, mapping);
        using var table = rows;
        var lines = new List<string>();
        while (table.Read())
        {
            lines.Add(string.Join('|', Enumerable.Range(1, 4).Select(i => table[i].ToString("0.#####", CultureInfo.InvariantCulture))));
        }

        return [.. lines];
    }
}
