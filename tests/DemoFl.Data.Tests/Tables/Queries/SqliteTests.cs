namespace DemoFl.Tables.Tests.Queries;

/// <summary>Queries to SQLite files read like any other table.</summary>
public sealed class SqliteTests : FolderTests
{
    private const string Visits = """
        CREATE TABLE visits (id INTEGER PRIMARY KEY, dose REAL, seen DATE, note TEXT, outcome BOOLEAN);
        INSERT INTO visits VALUES (1, 1.234, '2026-01-02', 'a, "b"', 1), (2, NULL, NULL, 'NA', 0), (3, 1e-7, '2026-12-31 08:30:00', '=1+1', NULL);
        """;

    [Fact]
    public void Read_Query_GivesItsNamesAndValuesAsAnyFileWould()
    {
        SqliteFile.Write(Folder, "clinic.db", Visits);
        string path = Query("SELECT dose AS \"Dose (mg)\", seen, note, outcome, id\nFROM visits -- all; of them\nORDER BY id;\n");
        Assert.Equal(
            ["Dose (mg)|seen|note|outcome|id", "1.234|2026-01-02|a, \"b\"|1|1", "|||0|2", "1E-07|2026-12-31 08:30:00|=1+1||3"],
            Cells.Of(path)
        );
    }

    /// <summary>The database path is relative to the query file, since a node may start in any folder.</summary>
    [Fact]
    public void Read_FromWindows_FindsTheDatabaseBesideIt()
    {
        SqliteFile.Write(Folder, "clinic.db", Visits);
        byte[] text =
        [
            0xEF,
            0xBB,
            0xBF,
            .. "-- Of our own\r\n\r\n--CONNECTION:Data Source = \"clinic.db\"\r\nSELECT id, dose FROM visits WHERE id = 1"u8,
        ];
        Assert.Equal(["id|dose", "1|1.234"], Cells.Of(Folder.Write("patients.SQL", text)));
    }

    /// <summary>A folder in the log's place keeps even root from creating it, as a read-only volume does.</summary>
    [Fact]
    public void Read_WalModeWhereNoLogCanBeMade_WorksUnlessTheFileChanges()
    {
        string database = SqliteFile.Write(Folder, "clinic.db", $"PRAGMA journal_mode=WAL; {Visits}");
        File.CreateSymbolicLink(Folder["link.db"], database);
        Directory.CreateDirectory($"{database}-wal");
        string path = Folder.Write("patients.sql", "-- connection: Data Source=link.db\nSELECT id FROM visits");
        Assert.Equal(["id", "1", "2", "3"], Cells.Of(path));

        using var rows = new QueryRows(path, CancellationToken.None);
        File.SetLastWriteTimeUtc(database, DateTime.UnixEpoch);
        var refusal = Assert.Throws<InvalidDataException>(() => Enumerable.Range(0, 5).All(_ => rows.Read(new Row())));
        Assert.Contains("somebody is writing to it", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_ThatWouldWrite_ChangesNothing()
    {
        string database = SqliteFile.Write(Folder, "clinic.db", Visits);
        byte[] before = File.ReadAllBytes(database);
        string message = Assert.Throws<InvalidDataException>(() => Cells.Of(Query("DELETE FROM visits RETURNING id"))).Message;
        Assert.EndsWith("the query fails: attempt to write a readonly database; correct it.", message, StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllBytes(database));
    }

    /// <summary>Each open runs the query again; detecting the order of day and month needs its own pass.</summary>
    [Fact]
    public void Read_DatesThatOnlyALaterRowExplains_AsksTwice()
    {
        SqliteFile.Write(
            Folder,
            "clinic.db",
            "CREATE TABLE t (seen TEXT, sick TEXT); INSERT INTO t VALUES ('02/01/2026', 'no'), ('02/13/2026', 'yes');"
        );
        var schema = new TableSchema(
            [
                new SchemaField("seen", FieldType.Date) { Parts = [DatePart.Day] },
                new SchemaField("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
            ],
            "sick"
        );
        using var rows = SchemaRows.Open(Query("SELECT * FROM t ORDER BY rowid"), schema);
        Assert.True(rows.Read());
        Assert.Equal((new DateTime(2026, 2, 1) - DateTime.UnixEpoch).TotalDays, rows[0]);
        Assert.True(rows.Read());
        Assert.False(rows.Read());
    }

    [Theory]
    [InlineData("VACUUM INTO 'COPY'", "attempt to write")]
    [InlineData("/* SELECT */ ; vacuum main into 'COPY';", "attempt to write")]
    [InlineData("ATTACH 'COPY' AS copy", "returns no table")]
    [InlineData("PRAGMA journal_mode = WAL", "attempt to write")]
    public void Open_StatementThatCouldCreateAFile_IsNotRun(string sql, string expected)
    {
        string database = SqliteFile.Write(Folder, "clinic.db", Visits);
        string path = Query(sql.Replace("COPY", Folder["copy.db"], StringComparison.Ordinal));
        Assert.Contains(expected, Cells.Refusal(path), StringComparison.Ordinal);
        Assert.Equal([database, path], Directory.GetFiles(Folder.Path).Order());
    }

    [Fact]
    public void Open_Cancelled_InterruptsAnEndlessQuery()
    {
        SqliteFile.Write(Folder, "clinic.db", Visits);
        string path = Query("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n");
        Assert.Throws<OperationCanceledException>(() => new QueryRows(path, new CancellationToken(canceled: true)));
    }

    private string Query(string sql) => Folder.Write("patients.sql", $"-- connection: Data Source=clinic.db\n{sql}");
}
