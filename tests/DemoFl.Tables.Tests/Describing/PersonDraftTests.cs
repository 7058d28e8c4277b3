namespace DemoFl.Tables.Tests.Describing;

public sealed class PersonDraftTests : FolderTests
{
    [Theory]
    [InlineData("visit_id,PatientID,ward", "PatientID")]
    [InlineData("id,mrn,user_id", "mrn")]
    [InlineData("case_id,id,ward", "id")]
    [InlineData("row,ward,patient_id", "patient_id")]
    [InlineData("row,ward_id,client_id", null)]
    [InlineData("row,district,diagnosis_code", null)]
    [InlineData("row,diagnosis_code,patient", null)]
    [InlineData("patient_id,user_id,ward", null)]
    [InlineData("student_id,subject_code,ward", null)]
    public void FindPersons_AUniqueColumnThenFortyAndFourValues_GoesByTheirNames(string header, string? expected)
    {
        string path = Folder.Write(
            "t.csv",
            $"{header},y\n{string.Concat(Enumerable.Range(0, 120).Select(i => $"{i},K{i % 40},{i % 4},1\n"))}"
        );

        Assert.Equal(expected, Find(path, PersonChoice.Undecided)?.Column);
    }

    [Fact]
    public void FindPersons_TheOwnersChoiceOrAnEpsilon_OverridesTheNames()
    {
        string path = Folder.Write("t.csv", "patient_id,pseudonym,y\n1,a,1\n1,a,1\n2,a,1\n,b,1\nNA,b,1\n");

        Assert.Equal(4, Find(path, PersonChoice.Undecided)!.Count);
        Assert.Equal(2, Find(path, new PersonChoice("Pseudonym"))!.Count);
        Assert.Null(Find(path, PersonChoice.EachRow));
        Assert.Null(Find(path, PersonChoice.Undecided, clamps: true));
        Assert.Throws<InvalidDataException>(() => Find(path, new PersonChoice("name")));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void DraftAndExtension_ValuesInManyRows_AreNamedOnlyForTenPersonsAndFitEitherWay(int persons, bool areNamed)
    {
        var common = Enumerable
            .Range(0, 900)
            .Select(i => $"P{i / 3},{(i % 2 == 0 ? "asthma,11" : "stroke,12")},{i % 70},2020-01-{10 + (i % 19)},{i}");
        var rare = Enumerable.Range(0, 4 * persons).Select(i => $"Q{i / 4},{(i % 7 == 0 ? "Gout" : "gout")},4711,dialysis,prison,{i}");
        var lines = common.Prepend("patient_id,illness,drug_code,level,day,y");
        string first = Folder.Write("first.csv", string.Join('\n', lines));
        string path = Folder.Write("t.csv", string.Join('\n', lines.Concat(rare)));
        string[] values = ["gout", "4711", "dialysis", "prison"];

        TableSchema[] schemas = [TableDescription.Of(path, "y"), SchemaExtension.Of(path, TableDescription.Of(first, "y")).Schema];

        foreach (var schema in schemas)
        {
            Assert.Equal(
                areNamed ? values : [],
                values.Where(value => schema.ToFileJson().Contains(value, StringComparison.OrdinalIgnoreCase))
            );
            using var rows = SchemaRows.Open(path, schema);
            while (rows.Read()) { }

            Assert.Empty(rows.Misfits.All);
        }
    }

    private static Persons? Find(string path, PersonChoice choice, bool clamps = false)
    {
        using var rows = SchemaRows.Open(path, new TableSchema([new SchemaField("y", FieldType.Number)], null, null));
        rows.Clamps = clamps;
        rows.TrackPersons(choice);
        while (rows.Read()) { }

        return rows.FindPersons();
    }
}
