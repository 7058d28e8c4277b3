namespace DemoFl.Tables.Tests.Values;

/// <summary>A node tells its owner of values and settings that are valid, but probably not meant.</summary>
public sealed class DoubtTests : ValueTests
{
    [Theory]
    [InlineData("'type': 'number'", "61|62|63|64|65|99", "has 99")]
    [InlineData("'type': 'number', 'unit': '%'", "0.1|0.25|0.4", "no value exceeds 1")]
    [InlineData("'type': 'date'", "2021-03-05|1900-01-01", "has 1900-01-01")]
    public void Read_DoubtfulValues_WarnsUntilTheOwnerConfirmsThem(string field, string cells, string doubt)
    {
        string path = Column(cells, times: 5);

        Assert.True(Warns(path, field, "{}", doubt));
        Assert.Contains(TableCheck.Of(path, Schema(field)).Notes, note => note.Contains(doubt, StringComparison.Ordinal));
        Assert.False(Warns(path, field, "{'asWritten': true}"));
    }

    [Theory]
    [InlineData("hour")]
    [InlineData("weekday")]
    public void Read_APartOfTimesInUtc_IsRefusedUntilTheOwnerConfirmsThem(string part)
    {
        string path = Column("2021-03-05T23:30:00Z", times: 5);
        string field = $"'type': 'datetime', 'parts': ['{part}']";

        var refusal = Assert.Throws<MisfitException>(() => Warns(path, field, "{}"));

        Assert.Contains("'x' has times in UTC", refusal.Told, StringComparison.Ordinal);
        Assert.Contains(TableCheck.Of(path, Schema(field)).Notes, note => note.Contains("has a time zone", StringComparison.Ordinal));
        Assert.False(Warns(path, field, "{'asWritten': true}"));
    }

    [Fact]
    public void Read_TimesInUtcUnderAnEpsilon_DecideNoRefusal()
    {
        string path = Column("2021-03-05T23:30:00Z", times: 5);
        using var warnings = new OwnerWarnings(path);
        using var rows = SchemaRows.Open(path, Schema("'type': 'datetime', 'parts': ['hour']"));
        rows.Clamps = true;
        rows.SurveyValues();

        Assert.Equal(5, Count(rows));
        Assert.True(warnings.Has("has times in UTC"));
    }

    [Theory]
    [InlineData(';', "45.250|52.300", 100_000)]
    [InlineData('\t', "45.250|52.300", null)]
    [InlineData(',', "45.250|52.300", 100_000)]
    [InlineData(',', "980|1.250", null)]
    public void Read_APointThatMaySeparateThousands_IsRefused(char separator, string cells, int? maximum)
    {
        string path = Numbers(separator, cells);
        var schema = Bounded(0, maximum);

        Assert.True(AsksForMark(TableCheck.Of(path, schema).Notes));
        Assert.Contains("decimal=comma", Assert.Throws<MisfitException>(() => Read(path, schema)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_APointBetweenCommasThatNothingDecides_IsDecimalAndTheOwnerIsAsked()
    {
        string path = Numbers(',', "45.300|52.100");

        Assert.Equal([45.3, 52.1], Read(path, Bounded(0, null)));
        Assert.True(AsksForMark(TableCheck.Of(path, Bounded(0, null)).Notes));
        Assert.True(AsksForMark(TableDescription.WithNotes(path, "y", new()).Notes));
    }

    [Theory]
    [InlineData('\t', "1.005|1.030", 1, 1.1, 1.005, 1.03)]
    [InlineData(';', "45.250|52.300", 0, 100, 45.25, 52.3)]
    [InlineData(';', "2|1.125", 0, 100, 2.0, 1.125)]
    [InlineData(';', "1,005|1,030", 1, 1.1, 1.005, 1.03)]
    [InlineData(',', "45.250|52.300", 0, 100, 45.25, 52.3)]
    [InlineData(',', "45.300|52.100", 1_000, 100_000, 45_300.0, 52_100.0)]
    [InlineData('|', "-45.300|-52.100", -100_000, -1_000, -45_300.0, -52_100.0)]
    public void Read_BoundsRuleOutOneMark_TakesTheOther(char separator, string cells, double low, double high, params double[] expected)
    {
        string path = Numbers(separator, cells);

        Assert.Equal(expected, Read(path, Bounded(low, high)));
        Assert.False(AsksForMark(TableCheck.Of(path, Bounded(low, high)).Notes));
    }

    [Fact]
    public void Read_WithASchemaDraftedFromTheSameDoubt_IsRefused()
    {
        string path = Folder.Write("t.csv", Rows.Of("x;y", 60, i => $"{1 + (i % 4)}.{650 + (5 * i)};{i}"));

        var drafted = TableDescription.Of(path, "y");

        Assert.Contains("decimal=comma", Assert.Throws<MisfitException>(() => Read(path, drafted)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_OneOutlierAmongThousands_DoesNotMakeThemDecimals() =>
        Assert.Throws<MisfitException>(() => Read(Numbers(',', "45.300|52.100|120.500"), Bounded(0, 100_000)));

    [Fact]
    public void Read_TwoDigitYearInTheNearFuture_Warns()
    {
        string date = FormattableString.Invariant($"05/03/{DateTime.UtcNow.AddYears(2):yy}");

        Assert.True(Warns(Column(date), "'type': 'date', 'format': '%d/%m/%y'", "{}", "which is read as a date in the future"));
    }

    [Theory]
    [InlineData("'type': 'number', 'constraints': {'maximum': 999}", "61|64|70|72|75|999")]
    [InlineData("'type': 'date', 'format': '%d/%m/%y'", "05/03/81|05/03/21")]
    [InlineData("'type': 'date'", "2067-03-05")]
    [InlineData("'type': 'datetime'", "2021-01-05T23:30:00+00:00|2021-07-05T23:30:00+01:00")]
    [InlineData("'type': 'datetime'", "2021-03-05T00:00:00Z")]
    [InlineData("'type': 'datetime', 'parts': ['day']", "2021-03-05T23:30:00Z")]
    public void Read_ValuesThatAreMeant_IsSilent(string field, string cells) => Assert.False(Warns(Column(cells, times: 5), field, "{}"));

    [Fact]
    public void Censored_InTheSchema_AppliesToEverySite()
    {
        const string Shared = "'type': 'number', 'censored': 'half'";
        string path = Column("<0.5|2");
        var announced = Schemas.SchemaTests.Parse(Schema(Shared).ToJson());

        Assert.Equal([0.25, 2], Read(path, announced));
        Assert.Equal([0.25, 2], Read(path, announced, Mapping("{'fields': {'x': {'censored': 'limit'}}}")));
        Assert.True(Warns(path, "'type': 'number'", "{'censored': 'half'}", "its own rule"));
        Assert.False(Warns(path, "'type': 'number'", "{'censored': 'limit'}"));
        Assert.False(Warns(path, Shared, "{'censored': 'half'}"));
    }

    [Theory]
    [InlineData(false, 20, "skipped as totals")]
    [InlineData(true, 21, "but read as data")]
    public void Read_TotalsRow_CountsUnderAnEpsilon(bool hasEpsilon, int expected, string warning)
    {
        string path = Folder.Write("t.csv", Rows.Of("name,x,y", 20, i => $"n{i},{i},2") + "Total,190,40\n");
        using var warnings = new OwnerWarnings(path);
        using var rows = SchemaRows.Open(path, Schema("'type': 'number'"));
        rows.Clamps = hasEpsilon;

        Assert.Equal(expected, Count(rows));
        Assert.True(warnings.Has(warning));
    }

    [Theory]
    [InlineData("Host=db.example", true)]
    [InlineData("Server=localhost,db.example", true)]
    [InlineData("Host=db.example;SSL Mode=VerifyFull", false)]
    [InlineData("Host=db.example;sslmode=Prefer", false)]
    [InlineData("Host=localhost:5433,127.0.0.1,::1,/run/postgresql", false)]
    public void Connection_ToAnotherMachineWithoutSslMode_IsUnverified(string connection, bool expected) =>
        Assert.Equal(expected, PostgresSession.IsUnverified(connection));

    private static bool AsksForMark(IEnumerable<string> notes) => notes.Any(note => note.Contains("decimal=", StringComparison.Ordinal));

    private static TableSchema Bounded(double minimum, double? maximum) =>
        new([new SchemaField("x", FieldType.Number) { Minimum = minimum, Maximum = maximum }], null, null);

    private string Numbers(char separator, string cells)
    {
        string[] written = cells.Split('|');
        return Folder.Write("t.csv", Rows.Of($"x{separator}y", written.Length, i => $"{written[i]}{separator}{i}"));
    }

    private static int Count(SchemaRows rows)
    {
        int count = 0;
        while (rows.Read())
        {
            count++;
        }

        return count;
    }

    private bool Warns(string path, string field, string mapping, string text = "")
    {
        using var warnings = new OwnerWarnings(path);
        using var rows = SchemaRows.Open(path, Schema(field), Mapping(Mapping($"{{'fields': {{'x': {mapping} }} }}").ToJson()));
        rows.SurveyValues();
        Count(rows);
        return warnings.Has(text);
    }
}
