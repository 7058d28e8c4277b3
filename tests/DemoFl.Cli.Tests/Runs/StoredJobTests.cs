using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;

namespace DemoFl.Cli.Tests.Runs;

public sealed class StoredJobTests : FolderTests
{
    [Theory]
    [InlineData("linear", "journal", ",")]
    [InlineData("linear", "agreement", "@")]
    [InlineData("trees", "journal", ".")]
    public void Make_RunStoredWithoutLaterProperties_KeepsItsJob(string model, string journal, string mark)
    {
        string stored = TextOf(model, "'unit': 'g'");
        Assert.NotEqual(stored, TextOf(model, "'unit': 'g', 'decimalChar': ','"));
        Directory.CreateDirectory(Folder["run"]);
        var created = new V1.RunCreated { SchemaVersion = Journal.SchemaVersion, Job = stored };
        Journal.Create(Folder["run", journal], new V1.JournalRecord { RunCreated = created }).Dispose();

        Assert.Equal(stored, TextOf(model, $"'unit': 'g', 'decimalChar': '{mark}'"));
        Assert.NotEqual(stored, TextOf(model, "'unit': 'kg', 'decimalChar': ','"));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Deadlines_OfARunThatBeganWithoutTheCap_StayFixedUnlessItIsNamed(bool beganWithCap, bool namesCap, bool areFixed)
    {
        var job = JobFile.Read(null, namesCap ? ["deadline-cap=1h"] : []);
        Assert.False(FixedDeadlines.Apply(Folder.Path, job));
        var created = new V1.RunCreated { SchemaVersion = Journal.SchemaVersion, Job = "job" };
        Journal.Create(Folder["journal"], new V1.JournalRecord { RunCreated = created }).Dispose();
        Folder.Write("begun-with.yaml", beganWithCap ? "deadline-cap: '6h'\n" : "rounds: '10'\n");

        Assert.Equal(areFixed, FixedDeadlines.Apply(Folder.Path, job));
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
        var job = await store.AddAsync("old", new Dictionary<string, string> { ["schema"] = Folder["schema.json"] }, default);
        Begin(job.Folder, desk.Make(job.Settings));
        File.Delete(Folder["schema.json"]);
        _ = unitNow is null ? null : TextOf("linear", $"'unit': '{unitNow}'");
        Assert.Equal(inputs, (await store.ChangeAsync(1, new JobResults(store, desk).Adopt))!.Inputs.Count);
    }

    [Fact]
    public void Bundle_OfAnOrdinaryJob_HasNoKeyThatEarlierReleasesReject() =>
        Assert.Equal(
            new Dictionary<string, string>
            {
                ["model"] = "trees",
                ["rounds"] = "5",
                ["schema"] = "on-the-server.json",
            },
            new JobBundle(
                JobFile.Read(null, ["task=trees", "rounds=5", "schema=on-the-server.json"]),
                "job"
            ).Submission.Settings.ToDictionary()
        );

    [Fact]
    public void Bundle_TableNamedAsSchema_IsNotSent() =>
        Assert.Throws<InvalidDataException>(() =>
            new JobBundle(JobFile.Read(null, [$"schema={Folder.Write("t.csv", "a,b\n1,2")}"]), "job")
        );

    [Fact]
    public void Read_SettingsForAClusterWithRelease3_LackOnlyUnnamedNewKeysAndHaveFixedDeadlines()
    {
        IJobDesk desk = new JobDesk();
        var settings = new Dictionary<string, string> { ["data"] = "generated:train=60,test=20,size=8", ["model"] = "softmax" };
        var parsed = desk.Read(settings);
        var usual = desk.Make(parsed.Settings);
        var released = desk.Make(parsed.ReleasedSettings);

        Assert.Superset(
            new HashSet<string> { "deadline-cap", "questions" },
            parsed.Settings.Keys.Except(parsed.ReleasedSettings.Keys).ToHashSet()
        );
        Assert.Equal((usual.Text, TimeSpan.FromHours(6), null), (released.Text, usual.Rules.DeadlineCap, released.Rules.DeadlineCap));
        settings["deadline-cap"] = "1h";
        Assert.Contains("deadline-cap", desk.Read(settings).ReleasedSettings.Keys);
    }

    private static void Begin(string folder, Relay.Job job) => RunFolder.Create(folder, job, ModelSnapshot.StartOf(job), clip: 1).Dispose();

    private string TextOf(string model, string properties)
    {
        string json = "{'fields': [{'name': 'x', 'type': 'number', " + properties + "}, {'name': 'y', 'type': 'number'}], 'target': 'y'}";
        string schema = Folder.Write("schema.json", json.Replace('\'', '"'));
        return new JobDesk().Make(new Dictionary<string, string> { ["model"] = model, ["schema"] = schema }, Folder["run"]).Text;
    }
}
