namespace DemoFl.Tables.Tests.Schemas;

/// <summary>The analyst's reason for a table that cannot be used. It quotes nothing of the owner's.</summary>
public sealed class TableFailureTests : FolderTests
{
    private const string Advice = "; its owner can see the details with `demofl data check`";

    private static readonly TableSchema Schema = new(
        [new("age", FieldType.Integer) { Minimum = 0, Maximum = 100 }, new("ecog", FieldType.Category) { Levels = ["0", "1"] }],
        null,
        null
    );

    [Theory]
    [InlineData("age,ecog\n50,3", "'ecog' has a category that the schema lacks", false)]
    [InlineData("age,ecog\n50,3\n120,1", "'age' has a number outside its bounds", false)]
    [InlineData("age,ecog\n-1,1", "'age' has a number outside its bounds", false)]
    [InlineData("age,ecog\nsecret,1", "'age' has a value that is not a number", false)]
    [InlineData("age,stage\nsecret,1", "'ecog' is absent", true)]
    public void ReasonOf_Misfit_NamesOneColumn(string table, string violation, bool isToldUnderPrivacy)
    {
        var failure = FailureOf(Folder.Write("table.csv", table));
        string reason = $"its table does not fit the schema: the column {violation}{Advice}";
        Assert.Equal(reason, TableFailure.ReasonOf(failure, isPrivate: false));
        Assert.Equal(isToldUnderPrivacy ? reason : null, TableFailure.ReasonOf(failure, isPrivate: true));
    }

    [Theory]
    [InlineData("age,ecog\n50,1\n60,1,secret")]
    [InlineData(null)]
    public void ReasonOf_MalformedOrAbsentFile_SaysOnlyThat(string? table)
    {
        var failure = FailureOf(table is null ? Folder["absent.csv"] : Folder.Write("table.csv", table));
        Assert.Equal(
            $"its table is malformed, or it or its mapping cannot be read{Advice}",
            TableFailure.ReasonOf(failure, isPrivate: false)
        );
        Assert.Null(TableFailure.ReasonOf(failure, isPrivate: true));
    }

    [Fact]
    public void ReasonOf_FailureOfSomethingElse_IsNull() =>
        Assert.Null(TableFailure.ReasonOf(new InvalidDataException(), isPrivate: false));

    private static Exception FailureOf(string path) =>
        Assert.ThrowsAny<Exception>(() =>
        {
            using var rows = SchemaRows.Open(path, Schema);
            while (rows.Read()) { }

            rows.Misfits.RequireNone(path);
        });
}
