using System.Diagnostics;
using DemoFl.Cli.Tests.Python;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>What scripts/publish makes runs by itself, from a folder that has nothing else.</summary>
[Long]
public sealed class PublishTests : FolderTests
{
    private static readonly string[] Job = [.. Small.Job("rounds=1", "leaders=2", "processes=2")];

    [LinuxFact]
    public async Task Publish_BothForms_RunFromAnEmptyFolder()
    {
        bool hasPython = new PythonFactAttribute("tomllib", "pip", "grpc", "google.protobuf", "torch").Skip is null;
        string release = await Published.FolderAsync(Folder, hasPython ? ["--wheel"] : []);
        var files = Directory.EnumerateFileSystemEntries(Path.Combine(release, "linux-x64")).Select(Path.GetFileName);
        Assert.Equal([Published.Notices, "demofl"], files.Order(StringComparer.Ordinal));
        Published.AssertNotices(File.ReadAllText(Path.Combine(release, "linux-x64", Published.Notices)), withRuntime: true);
        Published.AssertNotices(File.ReadAllText(Path.Combine(release, "any", Published.Notices)), withRuntime: false);

        foreach (string[] program in new string[][] { [Path.Combine(release, "linux-x64", "demofl")], ["dotnet", Path.Combine(release, "any", "demofl.dll")] })
        {
            Directory.CreateDirectory(Folder["empty"]);
            Assert.Contains("keys", await SaysAsync(program, "--help"), StringComparison.Ordinal);
            Assert.Contains("alice", await SaysAsync(program, "keys", "node", "--name", "alice", "--out", "keys"), StringComparison.Ordinal);
            await AssertTrainsAndExportsTelemetryAsync(program);
            Directory.Delete(Folder["empty"], recursive: true);
        }

        await AssertReadsSqliteWithoutTemporaryFolderAsync(Path.Combine(release, "linux-x64", "demofl"));
        if (hasPython)
        {
            var environment = new VirtualEnvironment(Folder);
            string wheel = Assert.Single(Directory.GetFiles(Path.Combine(release, "wheels"), "*-manylinux_*_x86_64.whl"));
            Published.AssertNotices(Published.NoticesIn(wheel), withRuntime: true);
            await environment.InstallAsync(wheel);
            Assert.Contains("keys", await environment.ShellAsync("demofl --help").SucceededAsync(), StringComparison.Ordinal);
            await environment.AssertReadmeTrainsAsync();
        }
    }

    private async Task AssertReadsSqliteWithoutTemporaryFolderAsync(string program)
    {
        SqliteFile.Write(Folder, "clinic.db", "CREATE TABLE t (age, sick); INSERT INTO t VALUES (50, 'no'), (60, 'yes');");
        string query = Folder.Write("clinic.sql", "-- connection: Data Source=clinic.db\nSELECT * FROM t");
        string[] describe = [program, "data", "describe", query, "--target", "sick"];
        string output = await Programs.RunAsync(describe, with: start => start.Environment["TMPDIR"] = Folder["missing"]).SucceededAsync();
        Assert.Contains("age", output, StringComparison.Ordinal);
    }

    private async Task AssertTrainsAndExportsTelemetryAsync(string[] program)
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        string output = await Programs.RunAsync([.. program, "run", "--folder", "run", .. Job], with: start =>
        {
            Alone(start);
            foreach (var (name, value) in receiver.Environment("grpc"))
            {
                start.Environment[name] = value;
            }
        }).SucceededAsync();
        Assert.Contains("1 round committed", output, StringComparison.Ordinal);
        Assert.Contains(receiver.Spans, span => span is { Service: "demofl-server", Name: "round" });
        Assert.Contains(receiver.Received, message => message.AsSpan().IndexOf("demofl.round.duration"u8) >= 0);
    }

    private Task<string> SaysAsync(string[] program, params string[] arguments) => Programs.RunAsync([.. program, .. arguments], with: Alone).SucceededAsync();

    private void Alone(ProcessStartInfo start) => start.WorkingDirectory = Folder["empty"];
}
