using DemoFl.Coordinator.Tests.Storage;
using DemoFl.Relay.Backups;
using Google.Protobuf;

namespace DemoFl.Coordinator.Tests.Backups;

/// <summary>A restored job service has all its jobs.</summary>
public sealed class ServiceBackupTests : IDisposable
{
    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    public ServiceBackupTests()
    {
        StoredRun.Make(_folder["hub/jobs/0001"], "adam");
        Directory.CreateDirectory(_folder["hub/jobs/0002"]);
        File.WriteAllText(_folder["hub/jobs/0001/job.json"], "{ \"number\": 1 }");
        File.WriteAllText(_folder["hub/jobs/0002/job.json"], "{ \"number\": 2 }");
        File.WriteAllText(_folder["hub/admin.token"], "secret");
    }

    private string Backup => _folder["far/away/today.tar"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Restore_OfABackup_HasTheJobsTheirRunsAndNoToken()
    {
        Assert.True(ServiceBackup.IsOf(_folder["hub"]));
        Assert.False(ServiceBackup.IsOf(_folder["hub/jobs/0001"]));
        var made = ServiceBackup.Create(_folder["hub"], Backup);
        Assert.True(ServiceBackup.Is(Backup));
        Assert.Equal([("0001", 3), ("0002", null)], made.Select(j => (j.Name, j.Run?.CommittedRounds)));
        Assert.Equal(made.Select(j => j.Run?.Model), ServiceBackup.Verify(Backup).Select(j => j.Run?.Model));

        ServiceBackup.Restore(Backup, _folder["again"]);
        foreach (
            string file in new[]
            {
                "jobs/0001/job.json",
                "jobs/0002/job.json",
                $"jobs/0001/{StoredRun.Newest}",
                $"jobs/0001/{StoredRun.Moments}",
            }
        )
        {
            Assert.Equal(File.ReadAllBytes(_folder[$"hub/{file}"]), File.ReadAllBytes(_folder[$"again/{file}"]));
        }

        Assert.Equal(["jobs"], Directory.EnumerateFileSystemEntries(_folder["again"]).Select(Path.GetFileName));
        Assert.Equal(["today.tar"], Directory.EnumerateFileSystemEntries(_folder["far/away"]).Select(Path.GetFileName));
    }

    [Fact]
    public void Restore_OfAServerWithASignedRoster_HasItsNewestVersion()
    {
        Directory.CreateDirectory(_folder["hub/rosters"]);
        File.WriteAllText(_folder["hub/rosters/cardio-01.roster"], "version 4");
        ServiceBackup.Create(_folder["hub"], Backup);

        ServiceBackup.Restore(Backup, _folder["again"]);

        Assert.Equal("version 4", File.ReadAllText(_folder["again/rosters/cardio-01.roster"]));
    }

    /// <summary>Not even root can make a file beside a descriptor.</summary>
    [UnixFact]
    public void Verify_BackupInAReadOnlyPlace_ReadsIt()
    {
        ServiceBackup.Create(_folder["hub"], Backup);
        using var handle = File.OpenHandle(Backup);

        Assert.Equal(["0001", "0002"], ServiceBackup.Verify($"/dev/fd/{handle.DangerousGetHandle()}").Select(job => job.Name));
    }

    [Fact]
    public void Restore_OfADamagedOne_IsRefusedAndLeavesNothing()
    {
        ServiceBackup.Create(_folder["hub"], Backup);
        byte[] whole = File.ReadAllBytes(Backup);
        int refused = 0,
            record = whole.AsSpan().IndexOf("{ \"number\": 2 }"u8);
        foreach (int at in Enumerable.Range(0, whole.Length / 97).Select(i => i * 97).Append(record + 12))
        {
            byte[] damaged = [.. whole];
            damaged[at] ^= 0x55;
            File.WriteAllBytes(Backup, damaged);
            if (!ServiceBackup.Is(Backup))
            {
                continue;
            }

            if (Record.Exception(() => ServiceBackup.Restore(Backup, _folder["again"])) is { } refusal)
            {
                Assert.IsType<InvalidDataException>(refusal);
                Assert.Empty(Directory.EnumerateFileSystemEntries(_folder["again"]));
                refused++;
                continue;
            }

            // The damage hit padding or a timestamp, so no content is lost.
            Assert.All(["jobs/0002/job.json", $"jobs/0001/{StoredRun.Newest}"], f =>
                Assert.Equal(File.ReadAllBytes(_folder[$"hub/{f}"]), File.ReadAllBytes(_folder[$"again/{f}"]))
            );
            Directory.Delete(_folder["again"], recursive: true);
        }

        Assert.True(refused > 50, $"{refused}");

        File.WriteAllBytes(Backup, whole[..(whole.Length / 2)]);
        Assert.Throws<InvalidDataException>(() => ServiceBackup.Verify(Backup));
    }

    [Fact]
    public void Restore_OntoANewVolume_HasTheAuditLogAndKeepsLostAndFound()
    {
        _folder.Write("hub/audit.1.jsonl", "older\n");
        _folder.Write("hub/audit.jsonl", "newer\n");
        ServiceBackup.Create(_folder["hub"], Backup);
        Directory.CreateDirectory(_folder["volume/lost+found"]);

        ServiceBackup.Restore(Backup, _folder["volume"]);

        Assert.Equal(["audit.1.jsonl", "audit.jsonl", "jobs", "lost+found"], NamesIn("volume"));
        Assert.Equal("older\nnewer\n", File.ReadAllText(_folder["volume/audit.1.jsonl"]) + File.ReadAllText(_folder["volume/audit.jsonl"]));
    }

    [Fact]
    public void Restore_AfterAKilledOne_ReplacesOnlyWhatThatLeft()
    {
        ServiceBackup.Create(_folder["hub"], Backup);
        Directory.CreateDirectory(_folder["again/restore-incomplete.files/jobs/0001"]);
        _folder.Write("again/restore-incomplete", "audit.jsonl\njobs\n");
        _folder.Write("again/audit.jsonl", "moved before the kill");
        _folder.Write("again/server.key", "the operator's");
        Assert.Throws<IOException>(() => ServiceBackup.Restore(Backup, _folder["again"]));
        Assert.Contains("restore-incomplete", NamesIn("again"));

        File.Move(_folder["again/server.key"], _folder["server.key"]);
        Assert.Equal(2, ServiceBackup.Restore(Backup, _folder["again"]).Count);
        Assert.Equal(["jobs"], NamesIn("again"));
    }

    [Fact]
    public void Create_BesideAKilledAndARunningBackup_DeletesOnlyTheKilledOne()
    {
        Directory.CreateDirectory(_folder["far/away/.demofl-partial-killed"]);
        Directory.CreateDirectory(_folder["far/away/.demofl-partial-runs"]);
        _folder.Write("far/away/.demofl-partial-killed.lock", "");
        using var running = File.Open(_folder["far/away/.demofl-partial-runs.lock"], FileMode.Create, FileAccess.Write, FileShare.None);

        ServiceBackup.Create(_folder["hub"], Backup);

        Assert.Equal([".demofl-partial-runs", ".demofl-partial-runs.lock", "today.tar"], NamesIn("far/away"));
    }

    [Theory]
    [InlineData("0001/result.txt")]
    [InlineData("0001/report.json")]
    [InlineData("0001/job.json")]
    [InlineData("0002/job.json")]
    public void Create_WithAFileThatIsCut_NamesItAndWritesNothing(string file)
    {
        Finish();
        _folder.Write("hub/jobs/0001/report.json", """{"rounds":[]}""");
        _folder.Write($"hub/jobs/{file}", File.ReadAllBytes(_folder[$"hub/jobs/{file}"])[..5]);

        var refusal = Assert.Throws<InvalidDataException>(() => ServiceBackup.Create(_folder["hub"], Backup));

        Assert.Contains(_folder[$"hub/jobs/{file}"], refusal.Message, StringComparison.Ordinal);
        Assert.Empty(NamesIn("far/away"));
    }

    [Fact]
    public void Restore_OfAFinishedJob_KeepsItsHashesAndUpdatesThatOfTheBestModel()
    {
        Finish();
        ServiceBackup.Create(_folder["hub"], Backup);
        ServiceBackup.Restore(Backup, _folder["again"]);

        var parser = new JsonParser(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));
        var results = parser.Parse<V1.JobEntry>(File.ReadAllText(_folder["again/jobs/0001/job.json"])).Results;
        Assert.Equal(3, results.Count(file => JobFolder.Holds(_folder["again/jobs/0001"], file)));
    }

    /// <summary>Release 3 copied results without a check. One of them must not cost the other jobs.</summary>
    [Fact]
    public void Backup_OfAnEarlierReleaseWithADamagedResult_FailsVerificationAndIsRestored()
    {
        Finish();
        _folder.Write("hub/jobs/0001/result.txt", "the");
        string[] files = [StoredRun.Journal, StoredRun.Newest, StoredRun.Moments, StoredRun.Best, "job.json", "result.txt"];
        BackupFile.Write(_folder["0001.tar"], [.. files.Select(name => RunImage.Read(_folder["hub/jobs/0001"], name))]);
        BackupFile.Write(_folder["old.tar"], [new ImageEntry("jobs/0001.tar", File.ReadAllBytes(_folder["0001.tar"]))]);

        var refusal = Assert.Throws<InvalidDataException>(() => ServiceBackup.Verify(_folder["old.tar"]));

        Assert.StartsWith($"{_folder["old.tar"]}: its entry jobs/0001/result.txt is damaged", refusal.Message, StringComparison.Ordinal);
        Assert.Single(ServiceBackup.Restore(_folder["old.tar"], _folder["again"]));
    }

    [Fact]
    public void Create_WithoutJobsOrOverAFile_IsRefused()
    {
        Directory.CreateDirectory(_folder["empty/jobs"]);
        Assert.Contains(
            "There is no job",
            Assert.Throws<IOException>(() => ServiceBackup.Create(_folder["empty"], Backup)).Message,
            StringComparison.Ordinal
        );
        ServiceBackup.Create(_folder["hub"], Backup);
        Assert.Contains(
            "exists already",
            Assert.Throws<IOException>(() => ServiceBackup.Create(_folder["hub"], Backup)).Message,
            StringComparison.Ordinal
        );
    }

    private string[] NamesIn(string folder) =>
        [.. Directory.GetFileSystemEntries(_folder[folder]).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    /// <summary>Lists results in job 1's record.</summary>
    private void Finish()
    {
        _folder.Write("hub/jobs/0001/result.txt", "the result");
        var results = new[] { "result.txt", StoredRun.Best, StoredRun.Newest }.Select(n => JobFolder.Describe(_folder["hub/jobs/0001"], n));
        _folder.Write("hub/jobs/0001/job.json", $"{new V1.JobEntry { Number = 1, Results = { results } }}");
    }
}
