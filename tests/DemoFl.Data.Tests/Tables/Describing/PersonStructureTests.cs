using System.Globalization;

namespace DemoFl.Tables.Tests.Describing;

/// <summary>Columns are named v1, v2 and so on, unless a layout has NAME=KIND. A star marks the column that should be found.</summary>
public sealed class PersonStructureTests : FolderTests
{
    [Theory]
    [InlineData("*serial age sex lab", 200, 8)]
    [InlineData("row *serial age sex lab", 200, 8)]
    [InlineData("id=row *code blood weight", 60, 30)]
    [InlineData("lab visit age blood *hash", 200, 8)]
    [InlineData("*code born sex day lab", 200, 8)]
    [InlineData("*name age sex lab", 200, 8)]
    [InlineData("*float age sex lab", 200, 8)]
    [InlineData("*serial sex blood visit", 40, 6)]
    [InlineData("*serial age blood lab", 25, 10)]
    [InlineData("*serial age sex lab", 100, 2)]
    [InlineData("*serial age sex lab", 50, 150)]
    [InlineData("*hash age sex lab", 3_000, 8)]
    [InlineData("stay *serial age sex lab", 200, 12)]
    [InlineData("*serial ageing sex lab", 200, 8)]
    [InlineData("*serial age mistyped lab", 200, 8)]
    [InlineData("*serial patchy sex lab", 200, 8)]
    [InlineData("*serial income age sex lab", 200, 8)]
    [InlineData("ward specialty beds *code age sex lab", 200, 8)]
    [InlineData("postcode town poverty *serial age band sex lab", 400, 8)]
    [InlineData("*unit_no=serial age sex=sex lab", 200, 8)]
    public void Find_SeveralRowsOfAPerson_CountsByTheirColumn(string layout, int persons, int visits) => Check(layout, persons, visits);

    [Theory]
    [InlineData("serial age sex lab", 600)]
    [InlineData("age band senior year sex lab", 600)]
    [InlineData("ward specialty beds age sex lab", 600)]
    [InlineData("postcode town poverty age sex lab", 600)]
    [InlineData("postcode=postcode poverty rural age lab", 600)]
    [InlineData("postcode poverty rural age sex=sex lab", 600)]
    [InlineData("patient_id=serial postcode poverty rural lab", 600)]
    [InlineData("postcode poverty rural age=age lab", 600)]
    [InlineData("illness wording chapter age lab", 600)]
    [InlineData("day weekday rain age lab", 600)]
    [InlineData("income age sex blood weight lab", 9_000)]
    public void Find_OneRowForEachPerson_FindsNothing(string layout, int persons) => Check(layout, persons, visits: 1);

    /// <summary>Too few constant columns or persons are missed, and nameless postcodes with two attributes are a false alarm.</summary>
    [Theory]
    [InlineData("serial visit lab", 200, 8)]
    [InlineData("serial sex lab", 200, 8)]
    [InlineData("serial age sex lab", 15, 8)]
    [InlineData("*postcode poverty rural age sex lab", 600, 1)]
    public void Find_TheDocumentedLimits_AreMisjudged(string layout, int persons, int visits) => Check(layout, persons, visits);

    [Fact]
    public void Find_ARowNumberBesideANamedColumn_GoesByThatName() => Check("id=row *donor_id=code lab", 60, 8);

    [Fact]
    public void Find_TheOwnerDeniesACoarserColumn_GoesOnToThePersons() => Check("postcode poverty rural *serial age lab", 400, 8, "v1");

    [Theory]
    [InlineData(2_048)]
    [InlineData(2_049)]
    public void ToPersons_SeveralBlocksOfRows_KeepsEachRowsPerson(int rows)
    {
        int[] expected = [.. Enumerable.Range(0, rows).Select(row => row % 700)];
        using var table = TableReader.Open(Folder.Write("t.csv", $"eid,lab\n{string.Join('\n', expected.Select(id => $"{id},1"))}"));
        var column = new PersonColumn(table, 0);
        while (table.Read())
        {
            column.Add();
        }

        var persons = column.ToPersons();

        Assert.Equal(expected, Enumerable.Range(0, persons.Rows).Select(row => persons[row]));
    }

    /// <summary>A number that looks random, and depends only on a thing and its property.</summary>
    private static int Draw(int thing, int property, int count)
    {
        ulong bits = unchecked((ulong)((thing * 64L) + property) * 0x9E3779B97F4A7C15);
        bits = unchecked((bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9);
        return (int)((bits >> 33) % (ulong)count);
    }

    private static object CellOf(string kind, int person, int visit, int row)
    {
        int age = 30 + Draw(person, 1, 60);
        int ward = Draw(person, 2, 14);
        int area = Draw(person, 3, 90);
        int day = Draw(row, 4, 120);
        return kind switch
        {
            "row" => row,
            "visit" => visit,
            "serial" => 204_000 + (37 * person),
            "float" => $"{person}.0",
            "code" => $"K-{person:D4}",
            "hash" => $"{Draw(person, 5, int.MaxValue):x8}f{person:x}",
            "name" => $"Mc{(char)('a' + (person / 26))}{(char)('a' + (person % 26))}",
            "stay" => Draw((person * 10) + (visit / 3), 6, int.MaxValue),
            "age" => age,
            "ageing" => age + (visit / 2),
            "patchy" => Draw(row, 7, 3) == 0 ? "" : age,
            "band" => $"{age / 10}0s",
            "senior" => age >= 65,
            "year" => 2020 - age,
            "born" => $"{2020 - age}-0{1 + Draw(person, 8, 9)}-{10 + Draw(person, 9, 19)}",
            "sex" => "fm"[Draw(person, 10, 2)],
            "mistyped" => "fm"[Draw(Draw(row, 11, 60) == 0 ? row : person, 10, 2)],
            "blood" => "ABO"[Draw(person, 12, 3)],
            "weight" => 55 + Draw(person, 13, 45) + (Draw(row, 14, 20) / 10.0),
            "income" => 100 * Draw(person, 15, 2_000),
            "ward" => $"W{ward}",
            "specialty" => "abcde"[Draw(ward, 16, 5)],
            "beds" => Draw(ward, 17, 40),
            "postcode" => 10_000 + (113 * area),
            "town" or "chapter" => $"T{Draw(area / 9, 18, 1_000)}",
            "poverty" => Draw(area, 19, 10),
            "rural" => Draw(area, 20, 2),
            "illness" => $"C{area:D2}",
            "wording" => $"disease {Draw(area, 21, int.MaxValue)}",
            "day" => new DateOnly(2021, 1, 1).AddDays(day).ToString("O", CultureInfo.InvariantCulture),
            "weekday" => day % 7,
            "rain" => Draw(day, 22, 30),
            _ => Draw(row, 23, 300) / 10.0,
        };
    }

    /// <summary>Reads the table sorted by person, and sorted by visit.</summary>
    private void Check(string layout, int persons, int visits, params string[] denied)
    {
        string[] columns = layout.Split(' ');
        string[][] parts = Array.ConvertAll(columns, column => column.TrimStart('*').Split('='));
        string[] names = [.. parts.Select((part, i) => part is [var name, _] ? name : $"v{i + 1}")];
        var byPerson = Enumerable
            .Range(0, persons)
            .SelectMany(p => Enumerable.Range(0, 1 + Draw(p, 24, visits)), (p, v) => (Person: p, Visit: v));
        foreach (var rows in new[] { byPerson, byPerson.OrderBy(row => row.Visit) })
        {
            var cells = rows.Select(
                (of, row) => parts.Select(part => FormattableString.Invariant($"{CellOf(part[^1], of.Person, of.Visit, row)}"))
            );
            using var table = TableReader.Open(
                Folder.Write("t.csv", string.Join('\n', cells.Prepend(names).Select(row => string.Join(',', row))))
            );
            var reader = new PersonReader(table, PersonChoice.Undecided with { Denied = denied });
            while (table.Read())
            {
                reader.Add();
            }

            Assert.Equal(names.Where((_, i) => columns[i][0] == '*').SingleOrDefault(), reader.Find()?.Column);
        }
    }
}
