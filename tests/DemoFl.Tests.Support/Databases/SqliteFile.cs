using Microsoft.Data.Sqlite;

namespace DemoFl.Tests;

/// <summary>Temporary SQLite databases.</summary>
internal static class SqliteFile
{
    /// <summary>Creates or modifies a database.</summary>
    public static string Write(TemporaryFolder folder, string name, string sql)
    {
        using var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = folder[name], Pooling = false }.ConnectionString
        );
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
        return folder[name];
    }
}
