namespace DemoFl.Tables.Tests.Values;

public sealed class CategoryTests : ValueTests
{
    [Theory]
    [InlineData("A+|A|A-|BBB|BBB-", null)]
    [InlineData("HER2|HER2-|HER2+|ER-/PR-|ER/PR", null)]
    [InlineData("<50|50-65|>65", null)]
    [InlineData("day -1|day 1|v1.2|v1-2", null)]
    [InlineData("10 mg|20 mg", null)]
    [InlineData("AA|Aa|aa", "separate categories")]
    [InlineData("Male|male|female", "separate categories")]
    [InlineData("yes|no|unknown", "'unknown' is a category here")]
    [InlineData("0|1|-9", "'-9' is a category here")]
    [InlineData("+|-|++|--", "'-' is a category here")]
    [InlineData("EU|NA|APAC", "'NA' is a category here")]
    [InlineData("SD|ND|TX", "'ND' is a category here")]
    [InlineData("K|Na|Cl", "'Na' is a category here")]
    [InlineData("done|not done", "'not done' is a category here")]
    public void Describe_DistinctCategories_ReadsEachAsItself(string cells, string? question)
    {
        string path = Column(cells, 12);
        var field = Describe(path).Fields[0];
        Assert.Equal(cells.Split('|'), Read(path, Describe(path)).Distinct().Select(c => field.Levels[(int)c]));
        Assert.True(
            question is null ? field.Question is null : field.Question!.Contains(question, StringComparison.Ordinal),
            field.Question
        );
    }

    [Theory]
    [InlineData("Zürich", "Zu\u0308rich")]
    [InlineData("Việt", "Vie\u0323\u0302t")]
    [InlineData("한", "\u1112\u1161\u11AB")]
    [InlineData("が", "か\u3099")]
    public void Describe_ComposedAndDecomposed_AreOneCategory(string composed, string decomposed)
    {
        string path = Column($"{decomposed}|{composed}|Bern", 12);
        Assert.Equal(["Bern", composed], Describe(path).Fields[0].Levels.AsEnumerable());
        Assert.Equal([1, 1, 0], Read(path, Describe(path))[..3]);
    }

    [Theory]
    [InlineData("YES|NO|NA")]
    [InlineData("F|M|NA")]
    [InlineData("north|south|-")]
    public void Describe_MarkerUnlikeTheCategories_IsMissing(string cells)
    {
        string path = Column(cells, 12);
        Assert.Equal(double.NaN, Read(path, Describe(path))[2]);
        Assert.True(TableCheck.Of(path, Describe(path)).Fits);
    }

    [Theory]
    [InlineData("'A', 'B'", "A-")]
    [InlineData("'I', 'II'", "IIIA")]
    [InlineData("'A', 'O'", "AB")]
    [InlineData("'HER2+', 'other'", "HER2-")]
    [InlineData("'<50', 'other'", ">50")]
    [InlineData("'0', '1'", "-1")]
    [InlineData("'EU', 'AS'", "NA")]
    [InlineData("'SD', 'TX'", "ND")]
    [InlineData("'+', '++'", "-")]
    [InlineData("'north', 'south'", "east")]
    public void Check_UnlistedCategory_IsAskedAboutUntilAnswered(string categories, string cell)
    {
        var schema = Schema($"'categories': [{categories}]");
        var check = TableCheck.Of(Column(cell, 3), schema);
        Assert.Empty(check.Proposals);
        Assert.Contains($"'{cell}' in 3 rows", Assert.Single(check.Findings).Text, StringComparison.Ordinal);
        Assert.True(TableCheck.Of(Column(cell, 3), schema, Mapping("{'fields': {'x': {'missing': ['" + cell + "']}}}")).Fits);
        Assert.Contains(cell, SchemaExtension.Of(Column(cell, 12), schema).Schema.Fields[0].Levels.AsEnumerable());
    }

    [Theory]
    [InlineData("north|north|east", 9, true)]
    [InlineData("north|north|east", 10, false)]
    [InlineData("south|east|west", 9, false)]
    public void Read_RareAs_AcceptsRareValuesUnlessNearlyAllAre(string cells, int times, bool fits)
    {
        string path = Column(cells, times);
        var schema = Schema("'categories': ['north', 'rest'], 'rareAs': 'rest'");
        Assert.Equal(fits, TableCheck.Of(path, schema).Fits);
        Assert.Equal(fits, Record.Exception(() => Assert.Equal([0, 0, 1], Read(path, schema)[..3])) is null);
    }

    [Fact]
    public void WithRareAsMissing_RareAndFrequentCategory_DropsOnlyTheRare()
    {
        var check = TableCheck.WithRareAsMissing(Column("east|west|west", 5), Schema("'categories': ['north']"));
        Assert.Equal(("east", false), (Assert.Single(check.Mapping.Of("x").Missing), check.Fits));
    }

    [Theory]
    [InlineData("PM2.5", "pm2_5", 1)]
    [InlineData("weeks 1-4", "weeks.1.4", 1)]
    [InlineData("Temperature (°C)", "Temperature （°C）", 1)]
    [InlineData("CRP (mg/L)", "CRP（mg/L）", 1)]
    [InlineData("CRP(mg/L)", "CRP（mg/L）", 1)]
    [InlineData("HER2-", "HER2", -1)]
    public void ColumnOf_RenamedColumn_IgnoresPointsButNotSigns(string name, string column, int expected)
    {
        using var table = TableReader.Open(Folder.Write("table.csv", $"y,{column}\n1,2\n3,4\n"));
        Assert.Equal(expected, SchemaRows.ColumnOf(table, name, mapped: null));
    }
}
