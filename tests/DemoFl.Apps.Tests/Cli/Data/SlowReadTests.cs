namespace DemoFl.Cli.Tests.Data;

/// <summary>A real process that reads an endless table.</summary>
[Slow]
public sealed class SlowReadTests : FolderTests
{
    /// <summary>A server handles SIGTERM itself, so nothing but the cancelled read ends it.</summary>
    [UnixFact]
    public async Task Server_EndlessTable_ShowsProgressAndObeysSigterm()
    {
        SqliteFile.Write(Folder, "clinic.db", "CREATE TABLE t (age);");
        string query = Folder.Write(
            "endless.sql",
            """
            -- connection: Data Source=clinic.db
            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i AS age, i % 2 AS sick FROM n WHERE i < 20000
            """
        );
        using var server = new Started(
            Started.Command(
                Started.Host,
                [TestedProgram.Path, "server", "--port", "0", "--folder", Folder["run"], "--set", $"data=csv:{query}"]
            )
        );
        string progress = await server.ErrorLineAsync(line => line.StartsWith($"Reading {query}: ", StringComparison.Ordinal));
        Assert.Matches(@": [\d,]+ rows in \d+ s$", progress);

        // Twice, as timeout(1) sends it. The second may find the process gone.
        await Started.RunAsync(Started.Command("sh", ["-c", $"kill {server.Id}; env true; kill {server.Id}"]));
        Assert.Equal(ExitCode.Interrupted, (await server.EndAsync()).ExitCode);
    }
}
