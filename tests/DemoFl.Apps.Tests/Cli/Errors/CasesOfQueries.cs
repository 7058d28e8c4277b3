namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for database queries, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfQueries
{
    private const string File = "-- connection: Data Source=clinic.db\n";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        [
            "{file} is an SQLite database; write a query into a file such as query.sql, below the line -- connection: Data Source={file}, and name that."
        ] = f => ["data", "describe", Database(f)],
        [
            "{file}: it does not say which database to ask; begin it with the line -- connection: Data Source=clinic.db, or -- connection: Host=db.example;Database=study;Username=reader."
        ] = f => Describe(f, "-- connection: clinic.db\nSELECT 1"),
        ["{file}: there are two lines with '{key}'; leave one of them."] = f => Describe(f, $"{File}-- connection: Host=db\nSELECT 1"),
        ["{file}: it has more than {n} KiB, so it looks like a database dump; load it into a database and query that."] = f =>
            Describe(f, new string(' ', 1 << 21)),
        [
            "{file}: its connection has a password, which would leak with the file; keep it in an environment variable, and name that in a line -- password-from: VARIABLE."
        ] = f => Describe(f, "-- connection: Host=db;Username=reader;Password=secret\nSELECT 1"),
        [
            "{file}: its password is to come from the environment variable '{name}', which is not set; set it, or correct the line -- password-from."
        ] = f => Describe(f, "-- connection: Host=db\n-- password-from: DEMOFL_TESTS_NOWHERE\nSELECT 1"),
        ["{file}: its database is '{text}'; known are sqlite and postgresql."] = f =>
            Describe(f, "-- connection: Server=db\n-- database: mysql\nSELECT 1"),
        [
            "{file}: there is no database where its connection says, or it may not be read; correct Data Source, which begins in the folder of this file."
        ] = f => Describe(f, $"{File}SELECT 1"),
        ["{file}: its connection names a file that is not an SQLite database; correct Data Source."] = f =>
            Describe(f, $"-- connection: Data Source={Path.GetFileName(f.Write("table.csv", new string('1', 1_000)))}\nSELECT * FROM t"),
        ["{file}: the query fails: {reason}; correct it."] = f => Ask(f, "SELECT * FROM visits"),
        ["{file}: there are several statements; leave the one that returns the table."] = f => Ask(f, "SELECT * FROM t; SELECT 1;"),
        ["{file}: the query returns no table; write one that does, as SELECT does."] = f => Ask(f, "-- SELECT * FROM t"),
        ["{file}: column '{name}' is of the type {type}, which is not read; select it as a number or text."] = f =>
            Ask(f, "SELECT x'00' AS scan"),
        ["{file}: no server answers where its connection says ({reason}); check Host and Port, and that the server runs."] = f =>
            Describe(f, $"-- connection: Host={f.Path};Username=reader\nSELECT 1"),
    };

    private static string Database(TemporaryFolder f) =>
        SqliteFile.Write(f, "clinic.db", "CREATE TABLE t (age, sick); INSERT INTO t VALUES (50, 'no'), (60, 'yes');");

    private static string[] Ask(TemporaryFolder f, string sql)
    {
        Database(f);
        return Describe(f, File + sql);
    }

    private static string[] Describe(TemporaryFolder f, string query) => ["data", "describe", f.Write("patients.sql", query)];
}
