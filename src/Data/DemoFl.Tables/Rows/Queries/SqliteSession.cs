using System.Data.Common;
using System.Diagnostics;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace DemoFl.Tables;

/// <summary>A query to an SQLite file.</summary>
internal sealed class SqliteSession : QuerySession
{
    private const int InstructionsPerCancellationCheck = 100_000,
        BusyMilliseconds = 100;

    private readonly SqliteConnection _connection;
    private SqliteCommand? _command;

    /// <summary>The file and its modification time, if it is read without locks.</summary>
    private (string Path, DateTime Written)? _unlocked;

    /// <param name="query">The query.</param>
    /// <param name="connection">Its connection.</param>
    /// <param name="folder">Base folder for a relative database path.</param>
    /// <param name="cancellation">Interrupts the query.</param>
    public SqliteSession(QueryFile query, string connection, string folder, CancellationToken cancellation)
        : base(query, cancellation)
    {
        var settings = new SqliteConnectionStringBuilder(connection) { Mode = SqliteOpenMode.ReadOnly, Pooling = false };
        settings.DataSource = settings.DataSource.StartsWith("file:", StringComparison.Ordinal)
            ? settings.DataSource
            : Path.Combine(folder, HomePath.Expand(settings.DataSource));
        _connection = new SqliteConnection(settings.ConnectionString);
    }

    public override void Dispose()
    {
        _command?.Dispose();
        _connection.Dispose();
    }

    protected override DbDataReader Execute()
    {
        _connection.Open();
        string path = _connection.DataSource;
        try
        {
            return Run();
        }
        catch (SqliteException e) when (e.SqliteErrorCode is raw.SQLITE_CANTOPEN or raw.SQLITE_READONLY && File.Exists(path))
        {
            // A reader in WAL mode cannot create its lock files in a read-only folder. Without a log, the file has every commit.
            _unlocked = (path, File.GetLastWriteTimeUtc(path));
            if (File.Exists($"{path}-wal") || File.Exists($"{path}-journal"))
            {
                throw;
            }

            _connection.Close();
            _connection.ConnectionString = new SqliteConnectionStringBuilder(_connection.ConnectionString)
            {
                DataSource = $"file:{Uri.EscapeDataString(path)}?immutable=1",
            }.ConnectionString;
            _connection.Open();
            return Run();
        }
    }

    protected override void RequireConsistent()
    {
        if (_unlocked is { } file && File.GetLastWriteTimeUtc(file.Path) != file.Written)
        {
            throw Busy("somebody is writing to it");
        }
    }

    protected override InvalidDataException Explained(Exception e) =>
        (e as SqliteException)?.SqliteErrorCode switch
        {
            raw.SQLITE_CANTOPEN => Query.Malformed(
                "there is no database where its connection says, or it may not be read; correct Data Source, which begins in the folder of this file"
            ),
            raw.SQLITE_NOTADB => Query.Malformed("its connection names a file that is not an SQLite database; correct Data Source"),
            raw.SQLITE_BUSY => Busy("somebody is writing to it"),
            _ => Failed(SqliteErrors.OwnWords(e.Message)),
        };

    private SqliteDataReader Run()
    {
        var database = _connection.Handle!;
        raw.sqlite3_progress_handler(database, InstructionsPerCancellationCheck, _ => Cancellation.IsCancellationRequested ? 1 : 0, null);
        RequireOneReadingStatement(database);
        _command = _connection.CreateCommand();
        _command.CommandText = Query.Sql;
        return _command.ExecuteReader();
    }

    /// <summary>Checks the query before it runs: a read-only connection protects its own file, but VACUUM INTO writes another.</summary>
    private void RequireOneReadingStatement(sqlite3 database)
    {
        // Compiling reads the schema, which may have to wait for a writer.
        raw.sqlite3_busy_timeout(database, BusyMilliseconds);
        long start = Stopwatch.GetTimestamp();
        int result;
        sqlite3_stmt first;
        string rest;
        while (
            (result = raw.sqlite3_prepare_v2(database, Query.Sql, out first, out rest)) == raw.SQLITE_BUSY
            && (_connection.DefaultTimeout == 0 || Stopwatch.GetElapsedTime(start).TotalSeconds < _connection.DefaultTimeout)
        )
        {
            Cancellation.ThrowIfCancellationRequested();
        }

        SqliteException.ThrowExceptionForRC(result, database);
        using (first)
        {
            bool isAll = raw.sqlite3_prepare_v2(database, rest, out var next) == raw.SQLITE_OK && next.IsInvalid;
            next?.Dispose();
            if (!isAll)
            {
                throw Several();
            }

            if (!first.IsInvalid && raw.sqlite3_stmt_readonly(first) == 0)
            {
                throw Failed("attempt to write a readonly database");
            }

            if (first.IsInvalid || raw.sqlite3_column_count(first) == 0)
            {
                throw NoTable();
            }
        }
    }
}
