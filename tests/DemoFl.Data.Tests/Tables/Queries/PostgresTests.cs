namespace DemoFl.Tables.Tests.Queries;

/// <summary>Queries to a PostgreSQL server read like any other table.</summary>
[Slow]
public sealed class PostgresTests(PostgresServer server) : FolderTests, IClassFixture<PostgresServer>
{
    private const string Variable = "DEMOFL_TESTS_POSTGRES";

    [PostgresFact]
    public void Read_Query_GivesItsNamesAndValuesAsAnyFileWould()
    {
        string path = Query(
            """
            SELECT * FROM (VALUES
              (1, 1.2340::numeric, 0.1::real, DATE '2026-01-02', TIMESTAMP '2026-01-02 08:30', TIME '08:30', true, 'a; "b"'),
              (2, NULL, NULL, NULL, NULL, NULL, false, 'NA')) t (id, dose, "Small", day, seen, hour, sick, note);
            """
        );
        Assert.Equal(
            ["id|dose|Small|day|seen|hour|sick|note", "1|1.234|0.1|2026-01-02|2026-01-02 08:30:00|30600|True|a; \"b\"", "2||||||False|"],
            Cells.Of(path)
        );
    }

    [PostgresFact]
    public void Read_ThatWouldWrite_IsRefused()
    {
        server.Execute("CREATE TABLE kept AS SELECT 1 AS id");
        string message = Assert.Throws<InvalidDataException>(() => Cells.Of(Query("DELETE FROM kept RETURNING id"))).Message;
        Assert.EndsWith(
            "the query fails: cannot execute DELETE in a read-only transaction; correct it.",
            message,
            StringComparison.Ordinal
        );
        Assert.Equal(["id", "1"], Cells.Of(Query("SELECT id FROM kept")));
    }

    [PostgresFact]
    public void Read_OnlyAsASuperuser_Warns()
    {
        using var warnings = new OwnerWarnings(Folder.Path);
        Cells.Of(Query("SELECT 1 AS id"));
        Assert.False(warnings.Has("superuser"));

        Cells.Of(Query("SELECT 1 AS id", $"Username={PostgresServer.Superuser}"));
        Assert.True(warnings.Has("superuser"));
    }

    /// <summary>Unread rows are not drained; draining these would time out.</summary>
    [PostgresFact]
    public void Open_EndlessAnswer_IsLeftAtOnce()
    {
        using var table = TableReader.Open(Query("SELECT generate_series(1, 1e12::bigint) AS id, 1 AS sick"));
        Assert.True(table.Read());
    }

    [PostgresFact]
    public void Read_ValuesBeyondDotNetTypes_KeepTheirMeaning()
    {
        server.Execute("CREATE DOMAIN dose AS numeric; CREATE TYPE stage AS ENUM ('early')");
        (string Sql, string Cell)[] values =
        [
            ("1 / 3::numeric(500, 400)", "0.3333333333333333"),
            ("1e35::dose", "1E+35"),
            ("-1e-60", "-1E-60"),
            ("'NaN'::numeric", ""),
            ("'-infinity'::numeric", "-Infinity"),
            ("'infinity'::float8", "Infinity"),
            ("'early'::stage", "early"),
            ("1.5::money", "1.5"),
            ("TIME '24:00'", "86400"),
            ("TIMETZ '01:30+05'", "5400"),
            ("INTERVAL '-1 day -0.5 s'", "-86400.5"),
            ("INTERVAL '14 months'", "36741600"),
            ("EXTRACT(EPOCH FROM INTERVAL '14 months')", "36741600"),
            ("TIMESTAMPTZ '2026-07-01 01:00:00.25Z'", "2026-06-30 22:30:00.25"),
            ("TIMESTAMP '0044-03-15 BC'", "0044-03-15 00:00:00 BC"),
        ];
        string sql = $"SELECT {string.Join(", ", values.Select(v => v.Sql))}; -- the end";
        Assert.Equal(
            values.Select(v => v.Cell),
            Cells.Of(Query(sql, "Timezone=America/St_Johns;Options=-c DateStyle=German"))[1].Split('|')
        );
    }

    [PostgresFact]
    public void Read_InfiniteDates_AreNotYears9999And1()
    {
        using var table = TableReader.Open(Query("SELECT DATE 'infinity', TIMESTAMP '-infinity', TIMESTAMPTZ 'infinity'"));
        Assert.True(table.Read());
        Assert.Equal(["infinity", "-infinity", "infinity"], Enumerable.Range(0, 3).Select(table.TextOf));
    }

    [PostgresFact]
    public void Describe_Infinities_AsksWhetherTheyAreMissing()
    {
        var schema = TableDescription.Of(
            Query(
                """
                SELECT CASE WHEN i < 9 THEN 'infinity' ELSE DATE '2026-01-01' + i END AS until,
                       CASE WHEN i < 9 THEN 'infinity' ELSE i / 7.0 END AS dose, i % 2 AS sick FROM generate_series(1, 40) i
                """
            )
        );
        Assert.Equal([FieldType.Date, FieldType.Number], schema.Fields[..2].Select(f => f.Type));
        Assert.All(schema.Fields[..2], f => Assert.Contains("infinity", f.Question, StringComparison.OrdinalIgnoreCase));
    }

    [PostgresFact]
    public void Open_NotASingleQuery_IsNotRun()
    {
        Assert.Contains("several statements", Cells.Refusal(Query("COMMIT; SELECT 1")), StringComparison.Ordinal);
        Assert.Contains("returns no table", Cells.Refusal(Query("COPY (SELECT 1 / 0) TO STDOUT")), StringComparison.Ordinal);
    }

    [PostgresFact]
    public void Open_SlowerThanCommandTimeout_NamesIt() =>
        Assert.Contains(
            "exceeded the Command Timeout of 1 s",
            Cells.Refusal(Query("SELECT 1 FROM pg_sleep(600)", "CommandTimeout=1")),
            StringComparison.Ordinal
        );

    [PostgresFact]
    public void Open_ServerWithoutTls_SaysSo() =>
        Assert.Contains(
            "TLS connection failed (the server does not offer TLS)",
            Cells.Refusal(Query("SELECT 1", "SSL Mode=Require")),
            StringComparison.Ordinal
        );

    [PostgresFact]
    public async Task Open_CancelledWhileTheServerWorks_Throws()
    {
        using var cancellation = new CancellationTokenSource();
        string path = Query("SELECT 1 FROM pg_sleep(600)");
        var opening = Task.Run(() => new QueryRows(path, cancellation.Token));
        server.Execute(
            """
            DO $$ BEGIN
              WHILE NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep') LOOP PERFORM pg_stat_clear_snapshot(); END LOOP;
            END $$
            """
        );
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening);
    }

    private string Query(string sql, string settings = "")
    {
        Environment.SetEnvironmentVariable(Variable, PostgresServer.Password);
        return Folder.Write("patients.sql", $"-- connection: {server.Connection};{settings}\n-- password-from: {Variable}\n{sql}");
    }
}
