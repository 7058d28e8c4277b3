using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;

namespace DemoFl.Cli.Tests.Runs;

public sealed class StoredJobTests : FolderTests
{
    [Fact]
    public void Resume_RunThatReadItsSchemaDifferently_IsRefused()
    {
        TextOf("linear", "'unit': 'g'");
        var values = JobFile.Read(null, ["model=linear", $"schema={Folder["schema.json"]}"]);
        Begin(Folder["run"], JobFactory.Make(values));
        TextOf("linear", "'unit': 'g', 'decimalChar': ','");

        var job = StoredJob.Make(Folder["run"], values, JobFactory.Make);

        var refusal = Assert.Throws<InvalidDataException>(() => RunFolder.Resume(Folder["run"], job, ModelSnapshot.StartOf(job)));
        Assert.Contains("belongs to another job", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_RunWhoseCopyOfTheSchemaHasAMisspeltProperty_Resumes()
    {
        string text = TextOf("linear", "'unit': 'g'");
        var values = JobFile.Read(null, ["model=linear", $"schema={Folder["schema.json"]}"]);
        Begin(Folder["run"], StoredJob.Make(Folder["run"], values, JobFactory.Make));
        string copy = Folder["run", "inputs", "schema.json"];
        File.WriteAllText(copy, File.ReadAllText(copy).Replace("\"unit\"", "\"missing\": [\"-9\"], \"unit\"", StringComparison.Ordinal));

        Assert.Throws<InvalidDataException>(() => Tables.TableSchema.Read(copy));
        Assert.Equal(text, StoredJob.Make(Folder["run"], values, JobFactory.Make).Text);
    }

    [Fact]
    public void Make_RestoredRunWhoseSchemaIsGone_ResumesWithItsCopy()
    {
        string text = TextOf("linear", "'unit': 'g'");
        var values = JobFile.Read(null, ["model=linear", $"schema={Folder["schema.json"]}"]);
        Begin(Folder["run"], StoredJob.Make(Folder["run"], values, JobFactory.Make));
        File.Delete(values.Schema);
        RunBackup.Create(Folder["run"], Folder["backup.tar"]);
        RunBackup.Restore(Folder["backup.tar"], Folder["again"]);
        Assert.Equal(text, StoredJob.Make(Folder["again"], values, JobFactory.Make).Text);
    }

    [Theory]
    [InlineData("g", 1)]
    [InlineData("kg", 0)]
    [InlineData(null, 0)]
    public async Task Adopt_JobOfRelease2_TakesItsSchemaOnlyIfUnchanged(string? unitNow, int inputs)
    {
        TextOf("linear", "'unit': 'g'");
        var store = JobStore.Open(Folder["hub"]);
        var desk = new JobDesk();
        var entry = new V1.JobEntry { Name = "old", Settings = { ["schema"] = Folder["schema.json"] } };
        var job = await store.AddAsync(entry, source: null, default);
        Begin(job.Folder, desk.Make(job.Settings));
        File.Delete(Folder["schema.json"]);
        _ = unitNow is null ? null : TextOf("linear", $"'unit': '{unitNow}'");
        Assert.Equal(inputs, (await store.ChangeAsync(1, new JobAdoption(store, desk).Adopt))!.Inputs.Count);
    }

    [Fact]
    public void Submission_FltrustWithoutData_IsRefusedUnlessItIsStored()
    {
        IJobDesk desk = new JobDesk();
        var sent = new JobBundle(JobFile.Read(null, ["rule=fltrust", "layout=plain"]), "job").Submission.Settings.ToDictionary();

        var refusal = Assert.Throws<JobRefusedException>(() => desk.ReadUpload(sent));

        Assert.StartsWith("rule is fltrust, which needs clean examples", refusal.Message, StringComparison.Ordinal);
        Assert.NotNull(desk.Make(sent).Rule);
    }

    [Fact]
    public void Bundle_TableNamedAsSchema_IsNotSent() =>
        Assert.Throws<InvalidDataException>(() =>
            new JobBundle(JobFile.Read(null, [$"schema={Folder.Write("t.csv", "a,b\n1,2")}"]), "job")
        );

    private static void Begin(string folder, Relay.Job job) => RunFolder.Create(folder, job, ModelSnapshot.StartOf(job), clip: 1).Dispose();

    private string TextOf(string model, string properties)
    {
        string json = "{'fields': [{'name': 'x', 'type': 'number', " + properties + "}, {'name': 'y', 'type': 'number'}], 'target': 'y'}";
        string schema = Folder.Write("schema.json", json.Replace('\'', '"'));
        return new JobDesk().Make(new Dictionary<string, string> { ["model"] = model, ["schema"] = schema }, Folder["run"]).Text;
    }
}
