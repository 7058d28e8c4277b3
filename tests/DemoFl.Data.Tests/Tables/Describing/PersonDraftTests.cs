using System.Globalization;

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

    [Theory]
    [InlineData("mrn", "{0}")]
    [InlineData("Subject", "{0}")]
    [InlineData("PID", "{0}")]
    [InlineData("customer", "C{0}")]
    [InlineData("USUBJID", "AB-01-{0:D3}")]
    [InlineData("LopNr", "{0}")]
    public void FindPersons_ACommonName_CountsByIt(string name, string format) =>
        Assert.Equal(100, Find(Visits(name, format, values: 100), PersonChoice.Undecided)!.Count);

    [Theory]
    [InlineData("patient", "P{0:D4}", 6)]
    [InlineData("patient", "type {0}", null)]
    [InlineData("hospital_number", "10{0}", null)]
    [InlineData("student", "{0}.000000", null)]
    [InlineData("pid", "4711", null)]
    [InlineData("patient", "4711", 1)]
    public void FindPersons_FewValues_CountOnlyAsSerialNumbersOfPersons(string name, string format, int? expected) =>
        Assert.Equal(expected, Find(Visits(name, format, values: 6), PersonChoice.Undecided)?.Count);

    [Theory]
    [InlineData("who", "K-{0:D4}", 100, true)]
    [InlineData("driver_id", "{0}", 100, true)]
    [InlineData("who", "K-{0:D4}", 297, false)]
    [InlineData("who", "K-{0:D4}", 20, false)]
    [InlineData("product_id", "K-{0:D4}", 100, false)]
    [InlineData("icd10", "C{0:D3}", 100, false)]
    [InlineData("cause", "{1}{0:D3}", 100, false)]
    [InlineData("remark", "\u3000", 100, false)]
    [InlineData("income", "{0}000", 100, false)]
    [InlineData("seen", "19{0:D2}-01-01", 100, false)]
    public void Describe_AnUnknownName_IsProposedOnlyForRepeatedIdentifiers(string name, string format, int values, bool isProposed)
    {
        string path = Visits(name, format, values);
        bool Proposes(PersonChoice choice) =>
            TableDescription
                .WithNotes(path, "y", new() { Person = choice })
                .Notes.Any(note => note.Contains("--person", StringComparison.Ordinal));

        Assert.Equal(isProposed, Proposes(PersonChoice.Undecided));
        Assert.False(Proposes(PersonChoice.EachRow));
        Assert.False(Proposes(PersonChoice.Undecided with { Denied = [name] }));
        Assert.Null(Find(path, PersonChoice.Undecided));
    }

    [Fact]
    public void FindPersons_RepeatedHashesWithoutAnAttribute_CountAndAreNotListed()
    {
        var random = new Random(1);
        string path = Folder.Write(
            "t.csv",
            Rows.Of("token,dose,y", 1_200, i => $"{i % 120:x8}{7:x24},{random.Next(50)},{random.Next(900)}")
        );

        var schema = TableDescription.WithNotes(path, "y", new() { Person = PersonChoice.Undecided }).Schema;

        Assert.Equal(120, Find(path, PersonChoice.Undecided)?.Count);
        Assert.DoesNotContain($"{7:x24}", schema.ToJson(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sex", true)]
    [InlineData("arm", true)]
    [InlineData("sex", false)]
    [InlineData("age", false)]
    public void FindPersons_CodesLikeIdentifiers_CountOnlyWithAConstantAttribute(string attribute, bool isConstant)
    {
        var random = new Random(1);
        int[] drawn = [.. Enumerable.Range(0, 300).Select(_ => random.Next(2))];
        FormattableString RowOf(int i) => $"C{500 + (i % 40)},{drawn[isConstant ? i % 40 : i]},{random.Next(900)}";
        string path = Folder.Write("t.csv", Rows.Of($"topography,{attribute},y", 300, RowOf));

        var notes = TableDescription.WithNotes(path, "y", new() { Person = PersonChoice.Undecided }).Notes;

        Assert.Equal(isConstant ? 40 : null, Find(path, PersonChoice.Undecided)?.Count);
        Assert.Equal(isConstant, notes.Any(note => note.Contains("--person", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("patient", false)]
    [InlineData("id", true)]
    public void Describe_AUniqueColumnOfPersons_ProposesNoOther(string unique, bool isProposed)
    {
        string path = Folder.Write(
            "t.csv",
            $"{unique},gp_id,y\n{string.Concat(Enumerable.Range(0, 120).Select(i => $"{i},{i % 40},{i % 2}\n"))}"
        );

        var notes = TableDescription.WithNotes(path, "y", new() { Person = PersonChoice.Undecided }).Notes;

        Assert.Equal(isProposed, notes.Any(note => note.Contains("--person", StringComparison.Ordinal)));
    }

    [Fact]
    public void Describe_TheOwnerNamesTheColumn_NoModelWarnsThatItIsUnused()
    {
        var draft = TableDescription.Of(Visits("who", "K{0}", values: 100), "y", new() { Person = new("who") });

        var schema = TableSchema.Read(Folder.Write("schema.json", draft.ToFileJson()));

        Assert.DoesNotContain(OpenQuestions.WarningsForModel(schema), warning => warning.Text.Contains("'who'", StringComparison.Ordinal));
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

    private string Visits(string name, string format, int values)
    {
        string CellOf(int value) => string.Format(CultureInfo.InvariantCulture, format, value, (char)('A' + (value % 20)));
        return Folder.Write(
            "t.csv",
            $"{name},y\n{string.Concat(Enumerable.Range(0, 300).Select(i => $"{CellOf(i % values)},{i % 47}.5\n"))}"
        );
    }
}
