namespace DemoFl.Tables.Tests.Values;

public sealed class DateTests : ValueTests
{
    /// <summary>5 March 2021.</summary>
    private const int Day = 18_691;

    [Theory]
    [InlineData("05MAR2021|5-Mar-2021|March 5th, 2021|Friday, 5 March 2021|5. März 2021|5 de marzo de 2021|2021-Mar-05", 0)]
    [InlineData("2021-03-05 18:00:00+00:00|2021-03-05T18:00:00.000000000-0800|2021-03-05 18:00:00+01|20210305T180000Z", 0.75)]
    [InlineData("05MAR2021:18:00:00|Fri, 05 Mar 2021 18:00:00 GMT|Fri Mar  5 18:00:00 CET 2021|2021-03-05T18:00+01:00[Europe/Paris]", 0.75)]
    [InlineData("2021-03-05 6:00 PM|Mar 5, 2021, 6 p.m.|05.03.2021 06:00:00\u202Fpm|2021-03-05T18", 0.75)]
    [InlineData("2021-03-05 12:00 AM|2021-03-04 24:00:00", 0)]
    public void Describe_AnyNotation_ReadsTheLocalTime(string cells, double time) =>
        Assert.All(Read(Column(cells), Describe(Column(cells))), days => Assert.Equal(Day + time, days));

    [Theory]
    [InlineData("2021-03-05 25:00:00")]
    [InlineData("2021-03-05 10")]
    [InlineData("2021-03-05 13:00 AM")]
    [InlineData("31FEB2021")]
    [InlineData("05/03/21")]
    [InlineData("2021-03-20|05/03/2021")]
    public void Read_InvalidOrAmbiguous_IsRefused(string cells) =>
        Assert.Throws<MisfitException>(() => Read(Column(cells), Schema("'type': 'date'")));

    [Theory]
    [InlineData("%m/%d/%Y", "03/05/2021|2021-03-05", 0)]
    [InlineData("%m.%d.%Y", "03.05.2021", 0)]
    [InlineData("%d%m%Y", "05032021", 0)]
    [InlineData("%d-%b-%y %I.%M %p", "05-Mar-21 6.00 PM", 0.75)]
    public void Read_FormatInSchemaOrMapping_IsFollowed(string format, string cells, double time)
    {
        var mapping = Mapping("{'fields': {'x': {'format': '" + format + "'}}}");
        Assert.Equal([Day + time], Read(Column(cells), Schema($"'type': 'date', 'format': '{format}'")).Distinct());
        Assert.Equal([Day + time], Read(Column(cells), Schema("'type': 'date', 'format': '%d/%m/%Y'"), mapping).Distinct());
    }

    [Fact]
    public void Describe_TwoDigitYears_AsksForTheFormat() =>
        Assert.Contains("two digits", Describe(Column("05/03/21|5-Mar-21")).Fields[0].Question, StringComparison.Ordinal);

    [Theory]
    [InlineData("9999-12-31", 2_932_896, double.NaN)]
    [InlineData("31DEC9999", 2_932_896, double.NaN)]
    [InlineData("01.01.1900", -25_567, -25_567)]
    [InlineData("0000-00-00", double.NaN, double.NaN)]
    public void DescribeAndCheck_Placeholder_CountsAsWrittenAndIsNamed(string code, double drafted, double proposed)
    {
        string path = Column($"2021-03-05|{code}");
        var plain = Schema("'type': 'date'");
        var draft = Describe(path);
        Assert.Contains(code, draft.Fields[0].Question, StringComparison.Ordinal);
        Assert.Equal([Day, drafted], Read(path, draft, Proposed(path, draft)));
        Assert.Equal([Day, proposed], Read(path, plain, Proposed(path, plain)));
        Assert.Equal(double.IsNaN(proposed), TableCheck.Of(path, plain).Notes.IsEmpty);
    }

    [Fact]
    public void Describe_DayOrMonthFirst_LeavesTheColumnOutAndAsks()
    {
        var field = Describe(Column("01/02/2021|01/03/2021")).Fields[0];
        Assert.Equal(FieldType.Text, field.Type);
        Assert.StartsWith("No date shows", field.Question, StringComparison.Ordinal);
    }

    [Fact]
    public void PlaceOf_EveryFullHour_IsThatHour() =>
        Assert.All(Enumerable.Range(0, 24), hour =>
            Assert.Equal(hour, DateLevels.PlaceOf(DatePart.Hour, Read(Column($"2021-03-05 {hour}:00"), Schema("'type': 'date'"))[0]))
        );

    [Fact]
    public void Describe_SerialNumbers_AsksWhetherTheyAreDates() =>
        Assert.Contains("serial dates", Describe(Column("44260|45000")).Fields[0].Question, StringComparison.Ordinal);

    [Fact]
    public void Read_DottedDateOutsideAMonthFirstFormat_IsNotReadDayFirst()
    {
        var schema = Schema("'type': 'date', 'format': '%m.%d.%Y'");
        Assert.Throws<MisfitException>(() => Read(Column("03.05.2021 18:00"), schema));
        Assert.Equal([Day + 0.75], Read(Column("2021-03-05 18:00"), schema));
    }

    [Fact]
    public void Read_MonthFirstMapping_AppliesToDottedDates()
    {
        var mapping = Mapping("{'fields': {'x': {'dates': 'month-first'}}}");
        Assert.Equal([Day, Day + 15, Day], Read(Column("03.05.2021|03.20.2021|5. März 2021"), Schema("'type': 'date'"), mapping));
    }
}
