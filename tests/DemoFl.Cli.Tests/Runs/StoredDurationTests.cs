using DemoFl.Cli.Tests.Errors;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Runs;

/// <summary>A model gets a typed duration in the unit that it was trained on, which for release 3 is seconds.</summary>
public sealed class StoredDurationTests : FolderTests
{
    private const string Schema = """{"fields":[{"name":"x","type":"number","unit":"days"},{"name":"y","type":"number"}],"target":"y"}""";
    private const string Release3Task = $$"""{"schema":{{Schema}},"loss":"Squared","agreed":true}""";

    [Theory]
    [InlineData(true, 129_600)]
    [InlineData(false, 1.5)]
    public void StoredModel_ReadsDurationsAsItWasTrained(bool isOfRelease3, double expected)
    {
        var task = TableTask.Parse(isOfRelease3 ? Release3Task : TableTask.Read(Folder.Write("schema.json", Schema)).Text);

        Assert.Equal(expected, DayAndAHalfIn(task));
        Assert.Equal(expected, DayAndAHalfIn(TableTask.Parse(task.Text)));
        Assert.Equal(Protocol.Hash256.Of(System.Text.Encoding.UTF8.GetBytes(Release3Task)), task.Hash);
    }

    [Fact]
    public void ResumedRun_ConvertsDurations()
    {
        var resumed = Resume(stored: null);

        Assert.Equal(1.5, DayAndAHalfIn(TableTask.Parse(resumed.Table!.Text)));
    }

    [Theory]
    [InlineData(Release3Task)]
    [InlineData($$"""{"schema":{{Schema}},"loss":"Squared","agreed":true,"durations":"unit"}""")]
    public void ResumedRun_ThatReadSecondsOrHeldOutRows_IsRefused(string stored)
    {
        var refusal = Assert.Throws<InvalidDataException>(() => Resume(stored));

        ErrorTable.AssertSays(
            "The run cannot resume: it began with DemoFl 0.4.0 or earlier, which read durations or held out rows differently. "
                + "Its models are kept. Start it again with job retry, or in a new folder.",
            2,
            refusal.Message
        );
    }

    /// <summary>Resumes a run whose checkpoint has this task; the job's own for null.</summary>
    private Relay.Job Resume(string? stored)
    {
        var values = JobFile.Read(null, ["model=linear", $"schema={Folder.Write("schema.json", Schema)}"]);
        var begun = StoredJob.Make(Folder["run"], values, JobFactory.Make);
        begun = stored is null ? begun : begun with { Table = TableTask.Parse(stored) };
        RunFolder.Create(Folder["run"], begun, ModelSnapshot.StartOf(begun), clip: 1).Dispose();
        string checkpoint = Path.Combine(
            Directory.CreateDirectory(Folder["run", RunFiles.Checkpoints]).FullName,
            CheckpointSeries.NameOf(1)
        );
        CheckpointFile.Write(checkpoint, begun.Parameters, () => new float[begun.Parameters.Length], begun.Facts);
        return StoredJob.Make(Folder["run"], values, JobFactory.Make);
    }

    private double DayAndAHalfIn(TableTask task)
    {
        const string Cells =
            "<row><c t='inlineStr'><is><t>x</t></is></c><c t='inlineStr'><is><t>y</t></is></c></row>"
            + "<row><c s='1'><v>1.5</v></c><c><v>1</v></c></row>";
        using var rows = SchemaRows.Open(Workbook.Write(Folder["new.xlsx"], "", ["[h]:mm:ss"], ("Data", Cells)), task.Schema, null);
        Assert.True(rows.Read());
        return rows[0];
    }
}
