using Microsoft.Data.Sqlite;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>Database errors match the error table and reveal nothing of the connection string.</summary>
[Slow]
public sealed class ErrorDatabaseTests(PostgresServer server) : FolderTests, IClassFixture<PostgresServer>
{
    private const string Variable = "DEMOFL_TESTS_PASSWORD";

    [Fact]
    public async Task Describe_LockedFile_SaysSo()
    {
        string database = SqliteFile.Write(Folder, "clinic.db", "CREATE TABLE t (age, sick);");
        await using var writer = new SqliteConnection($"Data Source={database};Pooling=False");
        await writer.OpenAsync();
        await using var command = new SqliteCommand("BEGIN EXCLUSIVE", writer);
        await command.ExecuteNonQueryAsync();
        await AssertRefusedAsync(
            "-- connection: Data Source=clinic.db;Default Timeout=1",
            "SELECT * FROM t",
            "{file}: the database cannot answer now ({reason}); try again later."
        );
    }

    [PostgresFact]
    public async Task Describe_WhatAServerRefuses_SaysWhyAndNoMore()
    {
        const string AuthenticationFailed =
            "{file}: authentication failed; check Username, and the password, which comes from where a line -- password-from says, or else from PGPASSWORD or ~/.pgpass.";
        string connection = $"-- connection: {server.Connection}",
            withPassword = $"{connection}\n-- password-from: {Variable}";
        CommandSetting.Set(Variable, "not the right one");
        await AssertRefusedAsync(withPassword, "SELECT 1", AuthenticationFailed);
        await AssertRefusedAsync(connection, "SELECT 1", AuthenticationFailed);

        CommandSetting.Set(Variable, PostgresServer.Password);
        await AssertRefusedAsync(
            withPassword.Replace("Database=postgres", "Database=study", StringComparison.Ordinal),
            "SELECT 1",
            "{file}: the server has no database of the name in its connection; correct Database."
        );
        await AssertRefusedAsync(withPassword, "SELECT * FROM visits", "{file}: the query fails: {reason}; correct it.");
        await AssertRefusedAsync(
            withPassword,
            "SELECT 1; SELECT 2",
            "{file}: there are several statements; leave the one that returns the table."
        );
        await AssertRefusedAsync(
            withPassword,
            "SET search_path TO study",
            "{file}: the query returns no table; write one that does, as SELECT does."
        );
        await AssertRefusedAsync(
            withPassword,
            "SELECT ARRAY[1, 2] AS scans",
            "{file}: column '{name}' is of the type {type}, which is not read; select it as a number or text."
        );
        await AssertRefusedAsync(
            withPassword.Replace("Database=", "Command Timeout=1;Database=", StringComparison.Ordinal),
            "SELECT 1 FROM pg_sleep(600)",
            "{file}: the query exceeded the Command Timeout of {n} s; raise it, or remove it from the connection."
        );
        await AssertRefusedAsync(
            withPassword.Replace("Database=", "SSL Mode=Require;Database=", StringComparison.Ordinal),
            "SELECT 1",
            "{file}: the TLS connection failed ({reason}); check SSL Mode, Root Certificate and SSL Certificate in its connection."
        );
    }

    private async Task AssertRefusedAsync(string settings, string sql, string message)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("data", "describe", Folder.Write("patients.sql", $"{settings}\n{sql}"));
        ErrorTable.AssertSays(message, exitCode, error);
        Assert.DoesNotContain(PostgresServer.User, error, StringComparison.Ordinal);
        Assert.DoesNotContain(PostgresServer.Password, error, StringComparison.Ordinal);
    }
}
