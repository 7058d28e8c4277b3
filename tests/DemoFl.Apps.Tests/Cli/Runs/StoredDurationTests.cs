using DemoFl.Cli.Tests.Errors;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Runs;

/// <summary>A model gets a typed duration in the unit that it was trained on, which for release 3 is seconds.</summary>
public sealed class StoredDurationTests : FolderTests
{
    private const string Schema = """{"fields":[{"name":"x","type":"number","unit":"days"},{"name":"y","type":"number"}],"target":"y"}""";
    private const string Release3Task = $$"""{"schema":{{Schema}},"loss":"Squared","agreed":true}""";

    private static readonly NextStep.End StoredEnd = new(true, "the stored reason");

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

    [Theory]
    [InlineData(true, "3", true)]
    [InlineData(true, "2", false)]
    [InlineData(false, "3", false)]
    public void ResumedRun_ThatReadSeconds_EndsOnlyIfItHasFinishedItsRounds(bool succeeded, string rounds, bool ends)
    {
        WriteReport(succeeded, rounds);

        if (ends)
        {
            Assert.Equal(StoredEnd, Resume(Release3Task).Definition.NextAfter(null!));
        }
        else
        {
            Assert.Throws<InvalidDataException>(() => Resume(Release3Task));
        }
    }

    [Theory]
    [InlineData("exact-release-3", true)]
    [InlineData("coopetitive-release-2", true)]
    [InlineData("private-release-3", true)]
    [InlineData("exact-release-8", false)]
    public void ResumedTrees_ThatHaveFinished_EndAsReportedIfTheyHaveFixedBins(string name, bool hasFixedBins)
    {
        var values = JobFile.Read(null, ["model=trees", "rounds=3", $"schema={Folder.Write("schema.json", Schema)}"]);
        var begun = StoredJob.Make(Folder["run"], values, JobFactory.Make);
        RunFolder.Create(Folder["run"], begun, ModelSnapshot.StartOf(begun), clip: 1).Dispose();
        byte[] state = File.ReadAllBytes(Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Trees", "Stored", $"{name}.state"));
        File.WriteAllBytes(Folder["run", RunFiles.Checkpoints, "round-000009.state"], state);
        WriteReport(succeeded: true, rounds: "3");
        var progress = JobFolder.ProgressIn(Folder["run"])! with { Model = new ModelSnapshot(new SubjectState(state)) };

        var next = StoredJob.Make(Folder["run"], values, JobFactory.Make).Definition.NextAfter(progress);

        Assert.Equal(hasFixedBins, next == StoredEnd);
    }

    [Theory]
    [InlineData(true, 129_600)]
    [InlineData(false, 1.5)]
    public void ResumedLedger_ReadsDurationsAsItsModelWasTrained(bool isOfRelease3, double expected)
    {
        const string Classes = """
            {"fields":[{"name":"x","type":"number","unit":"days","constraints":{"minimum":0,"maximum":200000}},
            {"name":"y","type":"boolean"}],"target":"y"}
            """;
        var values = JobFile.Read(null, ["layout=ledger", $"schema={Folder.Write("schema.json", Classes)}"]);
        var task = LedgerJob.TaskOf(values)!;
        var facts = new Dictionary<string, string> { [TableTask.Fact] = isOfRelease3 ? TableTask.HashedPartOf(task.Text) : task.Text };
        CheckpointFile.Write(Folder[LedgerModel.FileName], new([new("weights", [1])]), () => new float[1], facts);
        Directory.CreateDirectory(Folder["ledger"]);
        Folder.Write("ledger/terms.json", "{}");

        var resumed = LedgerJob.TaskOf(StoredJob.ForLedger(Folder.Path, values))!;

        Assert.Equal(expected, DayAndAHalfIn(resumed));
        Assert.Equal(task.Hash, resumed.Hash);
    }

    private void WriteReport(bool succeeded, string rounds)
    {
        Directory.CreateDirectory(Folder["run", RunFiles.Checkpoints]);
        var settings = new Dictionary<string, string> { ["rounds"] = rounds };
        new RunReport
        {
            Job = settings,
            Succeeded = succeeded,
            Reason = StoredEnd.Reason,
        }.Write(Folder["run", RunReport.FileName]);
    }

    /// <summary>Resumes a run whose checkpoint has this task; the job's own for null.</summary>
    private Relay.Job Resume(string? stored)
    {
        var values = JobFile.Read(null, ["model=linear", "rounds=3", $"schema={Folder.Write("schema.json", Schema)}"]);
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
