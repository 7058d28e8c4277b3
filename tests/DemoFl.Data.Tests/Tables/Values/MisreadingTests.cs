namespace DemoFl.Tables.Tests.Values;

/// <summary>A job refuses a table whose values fit the schema but would make its result wrong. Each remedy works.</summary>
public sealed class MisreadingTests : ValueTests
{
    private const string Number = "'type': 'number'";
    private const string Date = "'type': 'date'";
    private const string Weights = "61|62|63|64|65|66|67|68|69|70|71";

    [Theory]
    [InlineData("-999")]
    [InlineData("999")]
    [InlineData("-1")]
    public void Read_CodeWhoseQuestionIsOpen_IsRefusedUntilItIsAnswered(string code)
    {
        string path = Column($"{Weights}|{code}", times: 5);
        var draft = Describe(path);
        var field = draft.Fields[0];

        Assert.Matches("open question about missing-value codes in the column 'x'", Told(path, draft));
        Assert.Equal(66, Mean(ReadForJob(path, With(draft, field with { Missing = [code] }))));
        Assert.Equal(66, Mean(ReadForJob(path, draft, $"{{'missing': ['{code}']}}")));
        Assert.DoesNotContain(double.NaN, ReadForJob(path, With(draft, field with { Question = null })));
        Assert.DoesNotContain(double.NaN, ReadForJob(path, draft, "{'asWritten': true}"));
    }

    [Fact]
    public void Read_CodeWhoseQuestionIsReworded_IsRefused()
    {
        var schema = Schema(Number + ", 'constraints': {'minimum': -999}, 'question': 'Ask South about this'");

        Assert.Matches("open question", Told(Column($"{Weights}|-999"), schema));
    }

    [Fact]
    public void Read_ZeroWhoseQuestionIsOpen_IsRefusedOnlyWhereItIsNoLikelyValue()
    {
        string path = Column($"{Weights}|0", times: 5);
        var draft = Describe(path);
        var ofBody = With(draft, draft.Fields[0] with { Name = "cholesterol" });
        using var rows = SchemaRows.Open(path, ofBody, Mapping("{'fields': {'cholesterol': {'column': 'x'}}}"));

        Assert.Matches("open question", Assert.Throws<MisfitException>(() => ValuesOf(rows)).Told);
        Assert.Equal(60.5, Mean(ReadForJob(path, draft)));
        Assert.Equal(60.5, Mean(ReadForJob(path, draft, hasEpsilon: true)));
        Assert.Matches("open question", Told(Column("0", times: 5), draft));
    }

    [Fact]
    public void Read_CodeBeyondTheBoundsUnderAnEpsilon_IsMissingInsteadOfClamped()
    {
        var schema = Schema(Number + ", 'constraints': {'minimum': 0, 'maximum': 90}");

        double[] values = ReadForJob(Column("-999|-9|999|-1|99|1000"), schema, hasEpsilon: true);

        Assert.Equal([double.NaN, double.NaN, double.NaN, 0, 90, 90], values);
    }

    [Fact]
    public void Read_OpenQuestionUnderAnEpsilon_IsRefusedWhateverTheRowsHave()
    {
        var draft = Describe(Column($"{Weights}|-999", times: 5));
        var answered = With(draft, draft.Fields[0] with { Question = null });

        Assert.Matches("open question", Told(Column($"{Weights}|-999"), draft, hasEpsilon: true));
        Assert.Matches("open question", Told(Column(Weights), draft, hasEpsilon: true));
        Assert.Equal(66, Mean(ReadForJob(Column(Weights), draft)));
        Assert.Equal(66, Mean(ReadForJob(Column(Weights), answered, hasEpsilon: true)));
    }

    [Theory]
    [InlineData("e3", "0.001")]
    [InlineData("e-2", "100")]
    public void Read_TableInAnotherUnitWhoseQuestionIsOpen_IsRefused(string exponent, string factor)
    {
        var draft = Describe(Column(Weights, times: 5));
        string other = Column(Weights.Replace("|", $"{exponent}|", StringComparison.Ordinal) + exponent, times: 5);
        var extended = SchemaExtension.Of(other, draft).Schema;

        Assert.Matches("open question about another unit", Told(other, extended));
        Assert.Equal(66, Mean(ReadForJob(other, extended, $"{{'factor': {factor}}}")), 9);
    }

    [Fact]
    public void Read_QuestionThatAnAnalystAimsAtARow_TellsNothingAboutIt()
    {
        string path = Column($"{Weights}|335");

        Assert.Contains(335, ReadForJob(path, Asking("Is 335 a value, or a missing-value code?")));
        Assert.Equal(Told(path, Beyond("33.4")), Told(path, Beyond("33.6")));

        TableSchema Beyond(string bound) => Asking($"All of one table\\u0027s values lie far beyond {bound}, and count as written");
        TableSchema Asking(string question) => Schema($"{Number}, 'question': '{question}'");
    }

    [Fact]
    public void Read_FractionsInAColumnOfPercent_AreRefusedUntilTheyAreConverted()
    {
        var schema = Schema(Number + ", 'unit': '%'");
        string path = Column("0." + Weights.Replace("|", "|0.", StringComparison.Ordinal));

        Assert.Matches("seems to have fractions", Told(path, schema));
        Assert.Equal(66, Mean(ReadForJob(path, schema, "{'factor': 100}")), 9);
        Assert.Equal(0.66, Mean(ReadForJob(path, schema, "{'asWritten': true}")), 9);
    }

    [Fact]
    public void Read_CodeInManyRowsAboveAGap_IsRefused() =>
        Assert.Matches("missing-value code", Told(Column("41|42|44|47|50|52|55|58|99", times: 10), Schema(Number)));

    [Theory]
    [InlineData(Number, Weights + "|-999", "{}", "missing-value code")]
    [InlineData(Number, Weights + "|-9", "{}", "missing-value code")]
    [InlineData(Number, Weights + "|9999", "{'factor': 0.4536}", "missing-value code")]
    [InlineData(Date, "2021-03-05|9999-12-31", "{}", "missing-value code")]
    [InlineData(Date + ", 'question': 'Is 1900-01-01 a date, or a placeholder?'", "05.03.2021|01.01.1900", "{}", "open question")]
    [InlineData(Date + ", 'format': '%d/%m/%y'", "05/03/81|05/03/68", "{}", "two-digit years")]
    public void Read_EvidentMisreading_IsRefusedWithoutNamingTheCell(string field, string cells, string mapping, string cause)
    {
        string path = Column(cells);
        string told = Told(path, Schema(field), mapping);

        Assert.Matches(cause, told);
        Assert.DoesNotMatch("[0-9]", told);
        Assert.DoesNotContain(double.NaN, ReadForJob(path, Schema(field), "{'asWritten': true}"));
    }

    [Theory]
    [InlineData(Weights + "|99", false)]
    [InlineData(Weights + "|-1", false)]
    [InlineData("-12|-9|-3|0|4|15", false)]
    [InlineData(Weights + "|-999", true)]
    public void Read_MereSuspicionOrAnEpsilon_IsNotRefused(string cells, bool hasEpsilon) =>
        Assert.DoesNotContain(double.NaN, ReadForJob(Column(cells), Schema(Number), hasEpsilon: hasEpsilon));

    [Fact]
    public void Read_PointsThatMayGroupThousands_AreRefusedUntilTheMarkIsStated()
    {
        string path = Folder.Write("t.csv", "x;y\n1.250;1\n2.500;2\n");

        Assert.Matches("decimal mark", Told(path, Schema(Number)));
        Assert.Equal([1.25, 2.5], ReadForJob(path, Schema(Number), options: new(Mark: DecimalMark.Point)));
        Assert.Equal([1250, 2500], ReadForJob(path, Schema(Number), options: new(Mark: DecimalMark.Comma)));
    }

    [Fact]
    public void Read_LastRowLabelledAsASummary_IsRefusedUnlessItIsDeclaredData()
    {
        string rows = Rows.Of("name,x,y", 20, i => $"n{i},{i},2");
        string path = Folder.Write("t.csv", rows + "Total,75,7\n");
        using var kept = SchemaRows.Open(path, Schema(Number), Mapping("{'keepTotals': true, 'fields': {}}"));

        Assert.Matches("labelled as a summary", Told(path, Schema(Number)));
        Assert.Equal(21, ValuesOf(kept).Length);
        Assert.Equal(21, ReadForJob(Folder.Write("u.csv", rows + "Total knee,75,7\n"), Schema(Number)).Length);
    }

    [Theory]
    [InlineData("'Mild', 'Severe'", "None")]
    [InlineData("'1-2', '3-5'", "None")]
    [InlineData("'EU', 'AS'", "NA")]
    [InlineData("'+', '++'", "-")]
    public void Read_MarkerThatCouldBeACategory_IsRefusedUntilItIsDeclared(string categories, string marker)
    {
        string path = Column(marker);
        var undeclared = Schema($"'categories': [{categories}]");
        var missing = Schema($"'categories': [{categories}], 'missingValues': ['{marker}']");

        Assert.Matches("'x' has a marker that may be a category or a missing value", Told(path, undeclared));
        Assert.False(TableCheck.Of(path, undeclared).Fits);
        Assert.Equal([2], ReadForJob(path, Schema($"'categories': [{categories}, '{marker}']")));
        Assert.Equal([double.NaN], ReadForJob(path, missing));
        Assert.Equal([double.NaN], ReadForJob(path, undeclared, $"{{'missing': ['{marker}']}}"));
        Assert.Equal([double.NaN], ReadForJob(path, undeclared, hasEpsilon: true));
    }

    [Theory]
    [InlineData("None")]
    [InlineData("NONE")]
    public void Read_NoneInAnotherLetterCase_IsThatCategory(string cell) =>
        Assert.Equal([1], ReadForJob(Column(cell), Schema("'categories': ['mild', 'none']")));

    [Theory]
    [InlineData("'I', 'II', 'IV'")]
    [InlineData("'A', 'AB'")]
    [InlineData("'AA', 'AG'")]
    public void Read_NaAmongClinicalCodes_IsMissing(string categories) =>
        Assert.Equal([double.NaN], ReadForJob(Column("NA"), Schema($"'categories': [{categories}]")));

    [Theory]
    [InlineData(Number + ", 'missingRanges': [{'minimum': 97}]", "{}", "96|97|98.5|1000")]
    [InlineData("'type': 'integer', 'missingRanges': [{'maximum': -1}, {'minimum': 8, 'maximum': 9}]", "{}", "10|-1|-2.5|9")]
    [InlineData("'categories': ['1', '2'], 'missingRanges': [{'minimum': 7}]", "{}", "1|7|8|99")]
    [InlineData("'categories': ['1', '9']", "{'missing': ['9']}", "1|9|9.0|9")]
    [InlineData(Date + ", 'missingValues': ['9999-12-31']", "{}", "2021-03-05|31.12.9999|9999-12-31 23:59:59|9999-12-31")]
    public void Read_DeclaredMissingValues_AreMissing(string field, string mapping, string cells) =>
        Assert.Equal([false, true, true, true], ReadForJob(Column(cells), Schema(field), mapping).Select(double.IsNaN));

    [Theory]
    [InlineData(Number + ", 'missing_values': ['-9']", "", "must be called \"missingValues\"")]
    [InlineData(Number + ", 'missing': ['-9']", "", "must be called \"missingValues\"")]
    [InlineData(Number, ", 'missingValue': ['-9']", "must be called \"missingValues\"")]
    [InlineData(Number + ", 'missingRanges': [{}]", "", "empty entry in missingRanges")]
    [InlineData("'categories': ['1', '9'], 'missingValues': ['9']", "", "'9' both as a category")]
    public void Read_SchemaWhoseDeclarationWouldBeLost_IsRefused(string field, string top, string cause)
    {
        string path = Folder.Write("s.json", $"{{'fields': [{{'name': 'x', {field}}}]{top}}}".Replace('\'', '"'));

        Assert.Contains(cause, Assert.Throws<InvalidDataException>(() => TableSchema.Read(path)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{'fields': {'x': {'missingValues': ['0']}}}", "missing")]
    [InlineData("{'fields': {'x': {'Factor': 2}}}", "factor")]
    [InlineData("{'fields': {}, 'keep_totals': true}", "keepTotals")]
    public void Read_MappingWithAMisspeltProperty_IsRefused(string json, string meant) =>
        Assert.Matches($"must be called \"{meant}\"", Assert.Throws<InvalidDataException>(() => Mapping(json)).Message);

    [Theory]
    [InlineData("x,y,z\n---,---,---\n1,2,a\n3,4,b\n")]
    [InlineData("x,y,z\n-,-,-\n1,2,a\n3,4,b\n")]
    [InlineData("x,y,z\n1,2,a\n--,--,--\n3,4,b\n")]
    [InlineData("x,y,z\n-,-,\n1,2,a\n3,4,b\n")]
    [InlineData("x,y,z\n--,-,--\n1,2,a\n3,4,b\n\n(2 rows affected)\n")]
    [InlineData("x;y;z\n===;===;===\n1;2;a\n3;4;b\n===;===;===\n")]
    [InlineData("| x | y | z |\n|:--|--:|:-:|\n| 1 | 2 | a |\n| 3 | 4 | b |\n")]
    [InlineData(" x | y | z\n---+---+---\n 1 | 2 | a\n 3 | 4 | b\n(2 rows)\n")]
    [InlineData("+---+---+---+\n| x | y | z |\n+---+---+---+\n| 1 | 2 | a |\n| 3 | 4 | b |\n+---+---+---+\n")]
    [InlineData("x,y,z\n1,2,a\nx,y,z\n3,4,b\n")]
    [InlineData("x,y,z\nYour age,Serum urea,Ward\n1,2,a\n3,4,b\n")]
    public void Read_RulersAndFurtherHeaders_AreNoRows(string table) =>
        Assert.Equal([1, 3], ReadForJob(Folder.Write("t.csv", table), Schema(Number)));

    [Fact]
    public void Read_DashesAboveWords_AreNoRow() =>
        Assert.Equal(["sex|ward", "f|a"], Cells.Of(Folder.Write("t.csv", "sex,ward\n-,-\nf,a\n")));

    [Fact]
    public void Read_FirstRowOfNegativeFindings_IsData() =>
        Assert.Equal(["er|pr|age", "||", "+||50"], Cells.Of(Folder.Write("t.csv", "er,pr,age\n-,-,\n+,-,50\n")));

    private static TableSchema With(TableSchema schema, SchemaField first) => schema.WithFields([first, schema.Fields[1]]);

    private static double Mean(double[] values) => values.Where(double.IsFinite).Average();

    private static double[] ValuesOf(SchemaRows rows)
    {
        rows.SurveyValues();
        List<double> values = [];
        while (rows.Read())
        {
            values.Add(rows[0]);
        }

        return [.. values];
    }

    private string Told(string path, TableSchema schema, string mapping = "{}", bool hasEpsilon = false) =>
        TableFailure.ReasonOf(Assert.Throws<MisfitException>(() => ReadForJob(path, schema, mapping, hasEpsilon)), hasEpsilon)!;

    /// <summary>Reads as a node does, which gets the schema in its canonical form.</summary>
    private double[] ReadForJob(
        string path,
        TableSchema schema,
        string mapping = "{}",
        bool hasEpsilon = false,
        TableOptions? options = null
    )
    {
        var announced = Schemas.SchemaTests.Parse(schema.ToJson());
        using var rows = SchemaRows.Open(path, announced, Mapping($"{{'fields': {{'x': {mapping} }} }}"), options);
        rows.Clamps = hasEpsilon;
        double[] values = ValuesOf(rows);
        if (!hasEpsilon)
        {
            rows.Misfits.RequireNone(path);
        }

        return values;
    }
}
