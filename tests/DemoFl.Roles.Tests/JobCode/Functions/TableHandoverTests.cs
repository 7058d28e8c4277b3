using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode.Tests;

public sealed class TableHandoverTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "patient_id", "type": "string"}, {"name": "arm", "type": "string", "categories": ["placebo", "drug", "none"]},
                    {"name": "age", "type": "integer"}, {"name": "died", "type": "boolean"}, {"name": "day", "type": "date"},
                    {"name": "seen", "type": "datetime"}, {"name": "note", "type": "string"}, {"name": "ward", "exclude": true}],
         "primaryKey": "patient_id"}
        """;

    private const string Rows = """
        patient_id,arm,age,died,day,seen,note,ward
        007,drug,61,yes,1970-01-03,2020-01-01T10:30:15,"a, b",x
        007,placebo,62,no,1971-01-01,1970-01-01T00:00:01,,x
        b,drug,,no,1970-01-01,1970-01-01T00:00:00,c,x
        c,drug,70,,1970-01-01,1970-01-01T00:00:00,d,x
        d,drug,30,no,1970-01-01,1970-01-01T00:00:00,e,x
        """;

    [Fact]
    public void Read_Cohort_HasTheSchemasTypesAndNoTextThatIsNotNamed()
    {
        var table = Read("where=age > 60", "complete=died", "derive=old = age > 61; half = age / 2");

        Assert.Equal((1, 4), (table.Persons, table.AllPersons));
        Assert.Equal(
            [
                "arm Category 1 0",
                "age Number 61 62",
                "died Boolean 1 0",
                "day Date 2 365",
                "seen Timestamp 1577874615 1",
                "old Boolean 0 1",
                "half Number 30.5 31",
            ],
            table.Value.Columns.Select(column => $"{column.Name} {column.Kind} {string.Join(' ', column.Numbers)}")
        );
        Assert.Equal(["placebo", "drug", "none"], table.Value.Columns[0].Levels);
    }

    [Fact]
    public void Read_TextColumns_AreHandedOverAsWritten()
    {
        var texts = Read("where=age > 60", "text-columns=patient_id,note").Value.Columns.Where(column => column.Kind == ColumnKind.Text);

        Assert.Equal(
            [
                ["007", "007", "c"],
                ["a, b", null, "d"],
            ],
            texts.Select(column => column.Texts)
        );
    }

    [Fact]
    public async Task Read_OwnersColumnOfPersonsAsAnOrdinaryNumber_IsRefused()
    {
        var job = JobOf("""{"fields": [{"name": "code", "type": "integer"}, {"name": "x", "type": "number"}]}""");
        string table = Folder.Write("t.csv", "code,x\n1,2\n2,3\n");
        await DataCommand.Create().RunAsync("check", table, "--schema", Folder["schema.json"], "--person", "code");

        var source = Datasets.TableOf(table, DatasetLimits.None);
        var refusal = Assert.Throws<NoAnswerException>(() => new TableHandover(RequestOf(job)).Read(source, default));
        Assert.Contains("'code' identifies persons", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void ReadSample_Filter_IsLeftOutAndNoLogIsWritten()
    {
        Assert.Equal(5, TableHandover.ReadSample(RequestOf(JobOf(Schema, "where=age > 99")), Folder.Write("t.csv", Rows)).Value.Rows);
        Assert.Empty(Directory.GetFiles(Folder.Path, "*.book*"));
    }

    [Theory]
    [InlineData(Schema, "where=weight > 1", "no such column")]
    [InlineData(Schema, "where=age + 1", "expected a condition")]
    [InlineData(Schema, "text-columns=ward", "neither the schema's key nor")]
    [InlineData(Schema, "text-columns=age", "neither the schema's key nor")]
    [InlineData("""{"fields": [{"name": "note", "type": "string"}]}""", "min-rows=10", "only keys and free text")]
    public void Create_KeysThatDoNotFitTheSchema_AreRefusedAtSubmission(string schema, string key, string words) =>
        Assert.Contains(
            words,
            Assert.ThrowsAny<FormatException>(() => JobFactory.Make(JobOf(schema, key))).Message,
            StringComparison.Ordinal
        );

    private static FunctionsRequest RequestOf(JobValues job) => FunctionsRequest.Find(JobFactory.Make(job).Description.Plan)!;

    private JobValues JobOf(string schema, params string[] keys) =>
        JobFile.Read(null, ["task=functions", $"schema={Folder.Write("schema.json", schema)}", .. keys]);

    private HandedTable Read(params string[] keys) =>
        new TableHandover(RequestOf(JobOf(Schema, keys))).Read(Datasets.TableOf(Folder.Write("t.csv", Rows), DatasetLimits.None), default);
}
